"""The files of the Compose stack, without starting it."""
import re

from harness import images, stand_ins

from . import check

STACK = images.REPOSITORY / "docker"


@check(is_short=True)
def images_of_the_stack(_lab):
    """Each third-party image of the stack has a stand-in and is not withdrawn. compose.yml and .env.example agree on them."""
    example = dict(re.findall(r"(?m)^(\w+_IMAGE)=(.*)", (STACK / ".env.example").read_text()))
    named = {name for file in STACK.glob("*.yml") for name in re.findall(r"\bimage: *(\S+)", file.read_text())}
    assert named == {f"${{{variable}:-{image}}}" for variable, image in example.items()}, named
    del example["MEERKAT_IMAGE"]
    for image in example.values():
        assert not image.removeprefix("docker.io/").startswith(stand_ins.WITHDRAWN), f"{image} is withdrawn"
        assert image in stand_ins.DIRECTORIES, f"{image} has no stand-in"


@check(is_short=True)
def selinux_labels(_lab):
    """Each bind mount of the stack has the SELinux option `z`, except that of the machine's root directory."""
    mounts = re.findall(r'(?:"|- )((?:\.|/|\$\{DATA_DIR)[^"\n]*:/[^"\n]*)', (STACK / "compose.yml").read_text())
    assert len(mounts) > 10, mounts
    for mount in mounts:
        assert mount.endswith((":z", ",z")) != mount.startswith("/"), mount
