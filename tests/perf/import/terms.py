"""Erlang's text and external term formats. Starting a real runtime for them would dominate the generation."""
import textwrap

from moving.mongooseim.erlang import Atom

LINE_WIDTH = 80


def text(term, indent=0):
    """Approximates `~p`. An `Atom` is written as it is, so it can also hold a formatted term."""
    match term:
        case Atom():
            return term
        case int():
            return str(term).lower()
        case str() if term.isascii():
            return f'<<"{term}">>' if term else "<<>>"
        case str():
            lines = textwrap.wrap(", ".join(map(str, term.encode())), LINE_WIDTH - indent)
            return "<<" + ("\n" + " " * (indent + 2)).join(line.replace(" ", "") for line in lines) + ">>"
    parts = [text(part, indent + 2) for part in term]
    separator = "," if indent + sum(map(len, parts)) < LINE_WIDTH else ",\n" + " " * (indent + 2)
    return ("[%s]" if isinstance(term, list) else "{%s}") % separator.join(parts)


def external(term):
    """Returns the result of `term_to_binary` without its version byte."""
    match term:
        case Atom():
            return bytes([119, len(term)]) + term.encode()
        case str():
            return b"m" + len(term.encode()).to_bytes(4) + term.encode()
        case dict():
            return b"t" + len(term).to_bytes(4) + b"".join(external(key) + external(value) for key, value in term.items())
        case tuple():
            return bytes([104, len(term)]) + b"".join(map(external, term))
    return b"l" + len(term).to_bytes(4) + b"".join(map(external, term)) + b"j" if term else b"j"
