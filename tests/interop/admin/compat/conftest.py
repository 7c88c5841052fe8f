"""The fixture that compares Meerkat with Debian's ejabberd."""
import pytest
from meerkat_tests import http
from meerkat_tests.ejabberd import Ejabberd
from support.ejabberd_api import Peer


@pytest.fixture(scope="module", params=["meerkat", pytest.param("ejabberd", marks=pytest.mark.long)])
def api(request, tmp_path_factory):
    if request.param == "meerkat":
        server = request.getfixturevalue("server")
        yield Peer(server, server.ports["ejabberd"], http.bearer(server.token))
    else:
        with Ejabberd(tmp_path_factory.mktemp("ejabberd"), {"modules": {"mod_vcard": {}}}) as ejabberd:
            yield Peer(ejabberd, ejabberd.port, ejabberd.headers)
