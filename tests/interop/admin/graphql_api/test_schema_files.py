"""The schema files have the names and types of MongooseIM's admin schema. These tests need no server."""
from pathlib import Path

import graphql
import pytest
from support import graphql_shapes

FOLDER = Path(__file__).parents[4] / "priv" / "graphql"
EXPECTED = graphql_shapes.read(Path(__file__).with_name("mongooseim_admin_shapes.txt"))


@pytest.fixture(scope="module")
def schema():
    files = [FOLDER / "common.graphql", *sorted(FOLDER.glob("shared/*.graphql")), *sorted(FOLDER.glob("admin/*.graphql"))]
    return graphql.build_schema("\n".join(file.read_text() for file in files))


def test_the_schema_is_valid_and_adds_no_category(schema):
    assert graphql.validate_schema(schema) == []
    assert graphql_shapes.shapes(schema).keys() <= EXPECTED.keys()


@pytest.mark.parametrize("category", EXPECTED)
def test_a_category_has_mongooseims_shapes(schema, category):
    assert graphql_shapes.shapes(schema).get(category) == EXPECTED[category]
