"""`meerkatctl doctor` behind a load balancer. tests/integration/meerkatctl/long/doctor_features.rs covers a single server."""
import lab
from checks import long
from checks.browsers import WEB_CLIENT, nginx
from servers import meerkats


@long
async def doctor_recognizes_another_node_behind_a_proxy():
    name, address = lab.new_host("chat")
    asking, answering = await meerkats(2, f'{WEB_CLIENT}general.http_url = "https://{name}"\n'
                                          f'modules.upload.base_url = "https://{name}"\n'
                                          f'storage.disk.path = "{lab.FOLDER / name}-uploads"')
    await nginx(name, address, [answering])
    asking.environment = {"SSL_CERT_FILE": str(lab.CA)}
    await asking.stop()
    await asking.start()
    findings = (await asking.data("server doctor"))["findings"]
    for feature in ("uploads", "invitations", "web client", "rooms", "federation"):
        (finding,) = [finding for finding in findings if finding["check"] == f"{feature} {asking.domain}"]
        assert finding["level"] == "ok" and "reaches this server" in finding["seen"], finding
