"""The OpenAPI document."""
import json

import pytest
from jsonschema import Draft202012Validator
from meerkat_tests import http
from meerkat_tests.openapi import DOCUMENT, OPERATIONS, PATH, validator_of
from openapi_spec_validator import OpenAPIV31SpecValidator


def test_document_is_served_and_has_every_command(server):
    assert http.request(server.ports["api"], "GET", "/v1/openapi.json").json == DOCUMENT
    caller = http.request(server.ports["api"], "GET", "/v1/caller", headers=http.bearer(server.token)).json
    assert caller["commands"] == sorted(OPERATIONS)


@pytest.mark.long
def test_examples_fit_their_schemas():
    for command, operation in OPERATIONS.items():
        parts = [operation["requestBody"]] + ([] if operation["x-meerkat-stream"] else [operation["responses"]["200"]])
        for media in (part["content"]["application/json"] for part in parts):
            assert [error.message for error in validator_of(media["schema"]).iter_errors(media["example"])] == [], command


def test_webhook_has_an_example_of_every_event():
    media = DOCUMENT["webhooks"]["events"]["post"]["requestBody"]["content"]["application/json"]
    events = json.loads(PATH.with_name("events.schema.json").read_text())
    assert media["examples"].keys() == {event["properties"]["event"]["const"] for event in events["oneOf"]}
    for example in media["examples"].values():
        validator_of(media["schema"]).validate(example["value"])
        Draft202012Validator(events).validate(example["value"]["events"][0])


@pytest.mark.long
def test_document_is_valid():
    OpenAPIV31SpecValidator(DOCUMENT).validate()
