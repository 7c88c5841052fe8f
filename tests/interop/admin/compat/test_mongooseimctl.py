"""meerkatctl under the name of MongooseIM's tool, whose output and exit codes are in src/ejabberd_ctl.erl."""
import json
import subprocess

import pytest
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT


@pytest.mark.long
def test_a_link_prints_json_and_exits_with_0_for_a_negative_answer(server, tmp_path):
    link, juliet, nobody = tmp_path / "mongooseimctl", server.account().jid, f"nobody@{DOMAIN}"
    link.symlink_to(MEERKATCTL)

    def run(*words):
        command = [link, "--socket", server.data / "ctl.sock", "account", *words]
        done = subprocess.run(command, capture_output=True, timeout=TIMEOUT)
        output = json.loads(done.stdout)
        return done.returncode, output.get("errors") or output["data"]["account"][words[0]]

    code, result = run("checkUser", "--user", nobody)
    assert (code, result["exist"]) == (0, False)
    code, result = run("checkPassword", "--user", juliet, "--password", "wrong")
    assert (code, result["correct"]) == (0, False)
    assert juliet in run("listUsers", "--domain", DOMAIN)[1]
    assert run("removeUser", "--user", nobody)[0] == 1
    assert server.run_ctl("account", "checkUser", "--user", nobody).returncode == 1
