"""The catalogs in priv/console/texts translate exactly the texts that the pages ask for."""
import json
import re

import pytest
from support.console import SOURCE

LITERAL = r'"((?:[^"\\]|\\.)*)"'
SINGLE = re.compile(rf"\bt\({LITERAL}[,)]")
PLURAL = re.compile(rf'\bplural\([^"]+{LITERAL}, {LITERAL}\)')


def requested_texts():
    """Returns each English text with the number of its forms."""
    texts = {}
    for file in sorted(set(SOURCE.rglob("*.js")) - {SOURCE / "lib/texts.js"}):
        source = file.read_text()
        singles, plurals = SINGLE.findall(source), PLURAL.findall(source)
        assert len(singles) + len(plurals) == len(re.findall(r"\b(?:t|plural)\(", source)), f"{file.name}: a text is no literal"
        texts |= dict.fromkeys(singles, 1) | {other: 2 for _, other in plurals}
    return texts


def placeholders(text):
    return sorted(re.findall(r"\{\w+\}", text))


@pytest.mark.parametrize("language", ["de", "es", "fr"])
def test_catalog_is_complete(language):
    catalog = json.loads((SOURCE / f"texts/{language}.json").read_text())
    assert catalog.pop("_origin") and catalog.pop("_note")
    texts = requested_texts()
    assert catalog.keys() == texts.keys()
    for english, translation in catalog.items():
        forms = [translation] if isinstance(translation, str) else translation
        assert [placeholders(form) for form in forms if form] == [placeholders(english)] * texts[english], english
