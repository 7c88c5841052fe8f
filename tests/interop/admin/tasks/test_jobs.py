"""`meerkatctl server jobs`."""
from meerkat_tests.waiting import eventually
from ports import free_port

SECRET = "whsec_" + "A" * 32


def test_jobs_are_listed_with_their_last_run_and_last_error(start_server):
    webhook = {"name": "crm", "url": f"http://127.0.0.1:{free_port()}/hook", "secret": SECRET, "events": ["account"]}
    server = start_server({"webhook": [webhook]})

    def jobs():
        return {job["name"]: job for job in server.call("server/jobs")}

    before = jobs()
    assert before["retention"]["state"] == "active"
    assert before["events"]["lastError"] is None
    server.account()
    error = eventually(lambda: jobs()["events"]["lastError"], "the webhook's error")
    assert error.startswith("webhook crm: ")
    writer = jobs()["SQLite writer"]
    assert writer["lastRun"] > before["SQLite writer"]["lastRun"]
    assert writer["lastError"] is None
    [line] = [line for line in server.ctl("server", "jobs").splitlines() if line.startswith("events ")]
    assert "active, last run " in line and line.endswith(error)
