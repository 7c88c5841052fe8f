"""The client that openapi-python-client generates from the OpenAPI document."""
import subprocess
import sys

from meerkat_tests.openapi import PATH

# The name that the generator derives from the document's title.
PACKAGE = "meerkat_admin_api_client"


def generate(folder):
    """Writes the package into `folder`. A warning fails, because it means that a part was left out."""
    config = folder / "generator.yml"
    # The default hooks only format the code.
    config.write_text("post_hooks: []")
    command = [sys.executable, "-m", "openapi_python_client", "generate", "--path", PATH, "--config", config,
               "--meta", "none", "--fail-on-warning"]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=300)
    assert done.returncode == 0, done.stdout + done.stderr
