"""Divides docs/install/docker.md between the two walkthroughs, so that each block belongs to exactly one."""
from guide import Guide
from harness import images

PAGE = images.REPOSITORY / "docs/install/docker.md"
COMPOSE = {"Compose", "Events", "Monitoring", "Serve a domain with Compose", "Upgrade or stop the stack"}


def compose_sections():
    return sections(lambda title: title in COMPOSE)


def container_sections():
    return sections(lambda title: title not in COMPOSE)


def sections(is_wanted):
    guide = Guide(PAGE)
    guide.blocks = [block for block in guide.blocks if is_wanted(block.section)]
    return guide
