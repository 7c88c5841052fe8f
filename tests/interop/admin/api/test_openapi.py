"""The OpenAPI document."""
import pytest
from meerkat_tests import http
from meerkat_tests.openapi import DOCUMENT, OPERATIONS
from openapi_spec_validator import OpenAPIV31SpecValidator


def test_document_is_served_and_has_every_command(server):
    assert http.request(server.ports["api"], "GET", "/v1/openapi.json").json == DOCUMENT
    caller = http.request(server.ports["api"], "GET", "/v1/caller", headers=http.bearer(server.token)).json
    assert caller["commands"] == sorted(OPERATIONS)


@pytest.mark.long
def test_document_is_valid():
    OpenAPIV31SpecValidator(DOCUMENT).validate()
