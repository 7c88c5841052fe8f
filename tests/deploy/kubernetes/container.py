"""A container: a process with namespaces and a root folder of its own."""
import contextlib
import os
import shlex
import signal
import subprocess
import time
from pathlib import Path

from images import image

# What a container of Debian's has, and a copy of this machine's files for what its programs load.
ROOT = """set -eu
mount -t tmpfs tmpfs /mnt/container && cd /mnt/container && mkdir upper work root
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
mount --rbind /dev root/dev && mount -t tmpfs -o mode=1777 tmpfs root/dev/shm
mount -t proc proc root/proc
"""


class Container:
    def __init__(self, pod, specification, environment, volumes, link, log):
        """`volumes`: folders of this machine by the volumes' names. `log`: a file for all that it prints."""
        stands_in = image(specification["image"])
        security = {**pod["spec"].get("securityContext", {}), **specification.get("securityContext", {})}
        user = security.get("runAsUser", stands_in.user[1])
        groups = security.get("fsGroup", user)
        self._stop, self._programs = stands_in.stop, stands_in.programs
        self._user = ["setpriv", f"--reuid={user}", f"--regid={security.get('runAsGroup', user)}", f"--groups={groups}",
                      "--no-new-privs", "--bounding-set=-all", "--inh-caps=-all", "--"]
        home = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/"}
        self._environment = {**home, **stands_in.environment, "HOSTNAME": pod["metadata"]["name"], **environment}
        command = [*specification.get("command", stands_in.entrypoint),
                   *specification.get("args", () if "command" in specification else stands_in.arguments)]
        script = ROOT + "".join(f"{line}\n" for line in [
            stands_in.change, *_names(pod, link, stands_in), *_mounts(specification, volumes, stands_in),
            "mount -o remount,bind,ro root" if security.get("readOnlyRootFilesystem") else "",
            # The soft limit that containerd 2 gives a container.
            "ulimit -Sn 1024",
            f"exec chroot root {shlex.join([*self._user, *command])}",
        ])
        self._process = subprocess.Popen(
            ["nsenter", f"--net={link.namespace}", "unshare", "--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child",
             "sh", "-c", script],
            env=self._environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def ended(self):
        """Its exit code, or `None` while it runs."""
        return self._process.poll()

    def wait(self, seconds):
        try:
            return self._process.wait(max(0, seconds))
        except subprocess.TimeoutExpired:
            return None

    def run(self, command, seconds):
        """A command within it, as a probe or a hook runs it. Raises `subprocess.TimeoutExpired`."""
        return self._enter(command, stdin=subprocess.DEVNULL, text=True, timeout=seconds)

    def execute(self, command, given, seconds):
        """The same for `kubectl exec`: input and output are bytes, and only the image's programs exist."""
        if self._programs and command[0] not in self._programs:
            return subprocess.CompletedProcess(command, 127, b"", f"{command[0]}: executable file not found in $PATH\n".encode())
        return self._enter(command, input=given, timeout=seconds)

    def _enter(self, command, **options):
        within = ["nsenter", f"--target={self._first()}", "--mount", "--uts", "--ipc", "--net", "--pid", "--root", "--wd"]
        return subprocess.run([*within, *self._user, *command], env=self._environment, capture_output=True, **options)

    def stop(self):
        """Asks it to end."""
        self._signal(self._stop)

    def kill(self):
        """Ends it at once, if it has not ended."""
        # Its other processes end with the first one.
        self._signal(signal.SIGKILL)
        self._process.wait()

    def _signal(self, number):
        if first := self._first():
            with contextlib.suppress(ProcessLookupError):
                os.kill(first, number)

    def _first(self):
        """The container's first process, as soon as it has its root folder: `unshare` only waits for it. `None`: it has ended."""
        while self._process.poll() is None:
            with contextlib.suppress(OSError):
                children = Path(f"/proc/{self._process.pid}/task/{self._process.pid}/children").read_text()
                if children and os.readlink(f"/proc/{int(children)}/root") != "/":
                    return int(children)
            time.sleep(0.01)
        return None


def _names(pod, link, stands_in):
    """Host name, and the files by which names are found."""
    name, namespace = pod["spec"].get("hostname", pod["metadata"]["name"]), pod["metadata"]["namespace"]
    domain = "cluster.local"
    full = f"{name}.{pod['spec']['subdomain']}.{namespace}.svc.{domain}" if "subdomain" in pod["spec"] else ""
    user, number = stands_in.user
    yield f"hostname {name}"
    for file, text in {
        "hostname": name,
        "hosts": f"127.0.0.1 localhost\n::1 localhost\n{link.address} {full} {name}",
        "resolv.conf": f"nameserver 10.77.0.1\nsearch {namespace}.svc.{domain} svc.{domain} {domain}\noptions ndots:5",
        "passwd": f"root:x:0:0::/root:/bin/sh\n{user}:x:{number}:{number}::/:/bin/sh",
        "group": f"root:x:0:\n{user}:x:{number}:",
    }.items():
        # A link leads out of the container.
        yield f"rm -f root/etc/{file} && echo {shlex.quote(text)} > root/etc/{file}"


def _mounts(specification, volumes, stands_in):
    for path, program in stands_in.files.items():
        yield f"mkdir -p root{Path(path).parent} && touch root{path}"
        yield f"mount --bind {shlex.quote(str(program))} root{path}"
    # An outer folder comes before what is within it.
    for mount in sorted(specification.get("volumeMounts", ()), key=lambda mount: mount["mountPath"]):
        source = volumes[mount["name"]] / mount.get("subPath", "")
        # A link, as /var/run, is followed within the container.
        yield f"path=root$(chroot root realpath -m {mount['mountPath']})"
        yield "[ -e $path ] || mkdir -p $path"
        yield f"mount --bind {source} $path"
        if mount.get("readOnly"):
            yield "mount -o remount,bind,ro $path"
