"""The OpenAPI document, as the oracle for every response of the HTTP API in these tests."""
import functools
import json
from pathlib import Path

import jsonschema

PATH = Path(__file__).parents[4] / "priv/openapi.json"
DOCUMENT = json.loads(PATH.read_text())
OPERATIONS = {path.removeprefix("/v1/"): item["post"] for path, item in DOCUMENT.get("paths", {}).items() if "post" in item}


def arguments_of(command):
    return OPERATIONS[command]["requestBody"]["content"]["application/json"]["schema"]


def is_stream(command):
    return "application/x-ndjson" in OPERATIONS[command]["responses"]["200"]["content"]


def assert_result_fits(command, result):
    _validator(command).validate(result)


@functools.cache
def _validator(command):
    return validator_of(OPERATIONS[command]["responses"]["200"]["content"]["application/json"]["schema"])


def validator_of(schema):
    return jsonschema.Draft202012Validator({"allOf": [schema], "components": DOCUMENT["components"]})
