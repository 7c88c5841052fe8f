"""Converts Python values to Erlang terms, which a real Erlang runtime then encodes."""
import subprocess
from pathlib import Path
from xml.dom import minidom


class Atom(str):
    """An atom. Other strings become binaries."""


def proplist(options):
    return [(Atom(name), value) for name, value in options.items()]


def xmlel(xml, is_old=False):
    """Returns an element as MongooseIM holds it since 6.3.2, or before."""
    def convert(node):
        if node.nodeType == node.TEXT_NODE:
            return (Atom("xmlcdata"), [node.data]) if is_old else (Atom("xmlcdata"), node.data, Atom("escaped"))
        attributes = (list if is_old else dict)(node.attributes.items())
        return Atom("xmlel"), node.tagName, attributes, [convert(child) for child in node.childNodes]

    return convert(minidom.parseString(xml).documentElement)


def encode(terms):
    """Applies `term_to_binary` to each pair of a term and its options."""
    return [bytes.fromhex(line) for line in _run("encode", terms).split()]


def dump(path, tables):
    """Writes a Mnesia dump. Each table is a list of its field names, followed by its rows."""
    _run("dump", str(path), [(Atom(name), [*map(Atom, fields.split())], rows) for name, (fields, *rows) in tables.items()])
    return path


def _run(command, *arguments):
    request = f"{_source((Atom(command), *arguments))}.\n"
    return subprocess.check_output(["escript", Path(__file__).with_suffix(".escript")], input=request, text=True, timeout=60)


def _source(value):
    match value:
        case Atom():
            return f"'{value}'"
        case str():
            return _source(value.encode())
        case bytes():
            return f"<<{','.join(map(str, value))}>>"
        case int():
            return str(value).lower()
        case dict():
            return "#{" + ",".join(f"{_source(key)} => {_source(item)}" for key, item in value.items()) + "}"
    return ("[{}]" if isinstance(value, list) else "{{{}}}").format(",".join(map(_source, value)))
