"""Extracts the code blocks of a manual page, so that a test runs them as written.

    guide = Guide(root / "docs/install/docker.md")
    for block in guide.take("Run"):
        run(block.script)
    guide.assert_covered()

A block that a test neither takes nor skips fails `assert_covered`, so a new example cannot stay untested.
"""
import re
import textwrap
from dataclasses import dataclass
from pathlib import Path

FENCE = re.compile(r"^(?P<indent> *)```(?P<language>\S*)\s*$")
HEADING = re.compile(r"^#+ (?P<title>.+?)\s*$")
CONTINUATIONS = ("\\", "|", "&&")


@dataclass(frozen=True)
class Block:
    page: str
    line: int
    section: str
    language: str
    text: str

    @property
    def place(self):
        return f"{self.page}:{self.line}"

    @property
    def commands(self):
        """The commands of a transcript: lines that start with `$ `, with their continuation lines."""
        commands, continues = [], False
        for line in self.text.splitlines():
            if continues:
                commands[-1] += "\n" + line
            elif line.startswith("$ "):
                commands.append(line[2:])
            else:
                continue
            continues = line.rstrip().endswith(CONTINUATIONS)
        return commands

    @property
    def script(self):
        """The input for a shell: the commands of a transcript, or else the whole block."""
        return "\n".join(self.commands) + "\n" if self.commands else self.text


class Guide:
    def __init__(self, path):
        self.path = Path(path)
        self.blocks = list(parse(self.path))
        self._covered = set()

    def take(self, section, language=None):
        """Returns the blocks directly below a heading, in order. The caller must run or check each of them."""
        found = [block for block in self.blocks if block.section == section and language in (None, block.language)]
        if not found:
            raise AssertionError(f"{self.path.name} has no {language or 'code'} block in the section {section!r}")
        self._covered.update(found)
        return found

    def skip(self, section, reason, language=None):
        """Excludes blocks that cannot run in a test, and reports them."""
        for block in self.take(section, language):
            print(f"not run: {block.place}: {reason}", flush=True)

    def assert_covered(self):
        missed = [block.place for block in self.blocks if block not in self._covered]
        if missed:
            raise AssertionError(f"no test runs the code blocks at {', '.join(missed)}")


def parse(path):
    section, opening, lines = "", None, []
    for number, line in enumerate(path.read_text().splitlines(), 1):
        fence = FENCE.match(line)
        if opening and fence:
            text = textwrap.dedent("".join(f"{line}\n" for line in lines))
            yield Block(path.name, opening[0], section, opening[1], text)
            opening, lines = None, []
        elif opening:
            lines.append(line)
        elif fence:
            opening = (number, fence["language"])
        elif heading := HEADING.match(line):
            section = heading["title"]
    if opening:
        raise AssertionError(f"{path.name}:{opening[0]}: the code block is not closed")
