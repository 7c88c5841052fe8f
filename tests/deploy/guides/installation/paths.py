"""Places in the checkout."""
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[4]
PAGE = CHECKOUT / "docs/install/debian.md"
FAMILY_PAGE = CHECKOUT / "docs/getting-started/family.md"
NETWORK_PAGE = CHECKOUT / "docs/install/network.md"
# The section whose last block makes the release under test.
BUILD = "Build the package"
