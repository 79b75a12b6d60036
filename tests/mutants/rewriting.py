"""Finds the places of a C++ source where a bug can be planted, and writes the source with a switch at each (switch.hpp).

It reads tokens, not a syntax tree, and relies on clang-format: `a < b` compares, `f<T>` does not. No line moves."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

TOKEN = re.compile(
    r"""(?P<skipped>\s+|//[^\n]*|/\*.*?\*/|\#(?:\\\n|[^\n])*)
      | R"(?P<fence>\w*)\(.*?\)(?P=fence)" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | \d[\w.']* | \w+
      | <=> | <<= | :: | -> | \+\+ | -- | && | \|\| | << | [-+*/%&|^!=<>]= | .""",
    re.VERBOSE | re.DOTALL,
)
CLOSING = {"(": ")", "[": "]", "{": "}"}
ASSIGNING = {"=", "+=", "-=", "*=", "/=", "|=", "&=", "^=", "<<="}
NO_EXPRESSION = {"return", "co_return", "throw", "break", "continue", "using", "static_assert", "assert", "else", "do",
                 "case", "default", "for", "while", "if", "switch", "try", "goto", "template", "struct", "class", "enum"}  # fmt: skip


@dataclass(frozen=True)
class Mutant:
    path: str
    number: int
    line: int
    change: str  # in words
    name: str  # stays when lines above come and go


@dataclass(frozen=True)
class Token:
    text: str
    start: int
    end: int


class Rewriting:
    """`mutants` of one source, numbered from `first` on, and its `text()` with all of them."""

    def __init__(self, path: str, source: str, first: int) -> None:
        self.mutants: list[Mutant] = []
        self._path, self._source, self._first = path, source, first
        self._tokens = [Token(m.group(), m.start(), m.end()) for m in TOKEN.finditer(source) if not m.group("skipped")]
        self._words = [token.text for token in self._tokens]
        self._edits: list[tuple[int, int, int, str]] = []  # where, order among those there, characters to drop, text
        # Without its call of one of these a function that must not return would not compile.
        self._noreturn = {"exit", "_exit", "_Exit", *re.findall(r"\[\[noreturn]] void (\w+)", source)}
        self._names: Counter[str] = Counter()
        self._partner: dict[int, int] = {}
        self._within: list[int] = []  # the bracket that is open around each token, or -1
        self._pair_brackets()
        for at in range(1, len(self._words) - 1):
            self._look_at(at)

    def text(self) -> str:
        parts, done = [], 0
        for position, _, dropped, text in sorted(self._edits):
            parts += [self._source[done:position], text]
            done = position + dropped
        return "".join([*parts, self._source[done:]])

    def _pair_brackets(self) -> None:
        opened = [-1]
        for at, word in enumerate(self._words):
            if word in CLOSING.values():
                self._partner[at], self._partner[opened[-1]] = opened[-1], at
                opened.pop()
            self._within.append(opened[-1])
            if word in CLOSING:
                opened.append(at)

    def _outermost(self, begin: int, end: int) -> Iterator[int]:
        while begin < end:
            yield begin
            begin = (self._partner[begin] if self._words[begin] in CLOSING else begin) + 1

    def _is_spaced(self, at: int) -> bool:
        return self._source[self._tokens[at].start - 1].isspace() and self._source[self._tokens[at].end].isspace()

    def _add(self, kind: str, begin: int, end: int) -> int:
        start = self._tokens[begin].start
        code = " ".join(self._source[start : self._tokens[end - 1].end].split())
        change = f"{kind}: {code if len(code) <= 80 else code[:79] + '…'}"
        self._names[change] += 1
        number = self._first + len(self.mutants)
        line = self._source.count("\n", 0, start) + 1
        self.mutants.append(Mutant(self._path, number, line, change, f"{self._path} {change} #{self._names[change]}"))
        return number

    def _force(self, kind: str, begin: int, end: int) -> None:
        number = self._add(kind, begin, end)
        self._edits.append((self._tokens[begin].start, number, 0, f"::mutant::{kind}({number}, static_cast<bool>("))
        self._edits.append((self._tokens[end - 1].end, -number, 0, "))"))

    def _look_at(self, at: int) -> None:
        word, before, after = self._words[at], self._words[at - 1], self._words[at + 1]
        if word == "(" and before in ("if", "while"):
            end = self._partner[at]
            begin = max([at, *(i for i in self._outermost(at + 1, end) if self._words[i] == ";")]) + 1
            self._condition(begin, end, loop=before == "while")
        elif word == "?":
            self._condition(self._operand_before(at), at)
        elif word in ("min", "max") and self._words[at - 2 : at] == ["std", "::"]:
            self._bound(at)
        elif word in ("return", "co_return") or (word == "=" and self._words[at - 2] == "bool"):
            end = self._end_of_statement(at + 1)
            if end and after != "{" and self._operators(at + 1, end) & {"&&", "||"}:
                self._condition(at + 1, end)
        end = self._end_of_statement(at) if self._begins_statement(at) else 0
        if end and self._is_expression(at, end) and not self._noreturn & set(self._words[at : at + 3]):
            number = self._add("left out", at, end)
            self._edits.append((self._tokens[at].start, number, 0, f"if (::mutant::strikes({number})) {{}} else "))

    def _operators(self, begin: int, end: int) -> set[str]:
        return {self._words[i] for i in self._outermost(begin, end) if self._is_spaced(i)}

    def _end_of_statement(self, begin: int) -> int:
        """0 where there is none, as in a list of values."""
        end = self._partner.get(self._within[begin], len(self._words))
        return next((i for i in self._outermost(begin, end) if self._words[i] == ";"), 0)

    def _operand_before(self, at: int) -> int:
        stops, angles = {*CLOSING, *ASSIGNING, ",", ";", "?", ":", "return", "co_return", "else"}, 0
        while angles or self._words[at - 1] not in stops:
            at -= 1
            if self._words[at] in CLOSING.values():
                if self._words[self._partner[at] - 1] in ("if", "for", "while"):
                    return at + 1
                at = self._partner[at]
            elif self._words[at] in "<>" and not self._is_spaced(at):
                angles += 1 if self._words[at] == ">" else -1
        return at

    def _condition(self, begin: int, end: int, loop: bool = False) -> None:
        """Never so, always so; and of `a && b` or `a || b`, each part as if it were not there."""
        operators = self._operators(begin, end)
        if operators & {"=", "?"} or self._words[begin] == "true":
            return
        joint = "||" if "||" in operators else "&&" if "&&" in operators else None
        if joint and "co_await" in self._words[begin:end]:
            return  # g++ 12 would wait for it also where the other part decides
        if joint != "||":
            self._force("never", begin, end)
        if joint != "&&" and not loop:
            self._force("always", begin, end)
        if joint:
            cuts = [i for i in self._outermost(begin, end) if self._words[i] == joint and self._is_spaced(i)]
            for left, right in zip([begin - 1, *cuts], [*cuts, end]):
                self._force("never" if joint == "||" else "always", left + 1, right)

    def _bound(self, at: int) -> None:
        bracket = self._words.index("(", at)
        end = self._partner[bracket]
        if self._words[bracket + 1] == "{" or [self._words[i] for i in self._outermost(bracket + 1, end)].count(",") != 1:
            return
        number = self._add("only the first", at - 2, end + 1)
        self._add("only the second", at - 2, end + 1)
        self._edits.append((self._tokens[at - 2].start, number, len("std"), "::mutant"))
        self._edits.append((self._tokens[bracket].end, 0, 0, f"{number}, "))

    def _is_code(self, brace: int) -> bool:
        """Whether statements stand within it, and not members or declarations."""
        if brace < 0 or self._words[brace] != "{":
            return False
        at = brace
        while at > 0 and self._words[at - 1] not in (";", "{", "}", "("):
            at = self._partner[at - 1] if self._words[at - 1] in (")", "]") else at - 1
        head = {self._words[i] for i in self._outermost(at, brace)}
        return "(" in head or not head & {"namespace", "struct", "class", "enum", "union", "extern"}

    def _begins_statement(self, at: int) -> bool:
        before = self._words[at - 1]
        if not self._is_code(self._within[at]) or self._words[at] in (*"{}),.;:?[", "->"):
            return False
        if before == ")":
            return self._words[self._partner[at - 1] - 1] in ("if", "for", "while")
        if before == "}":
            return "\n" in self._source[self._tokens[at - 1].end : self._tokens[at].start] and not self._is_spaced_sign(at)
        return before in (";", "{", "else")

    def _is_spaced_sign(self, at: int) -> bool:
        return not self._words[at].isidentifier() and self._is_spaced(at)

    def _is_expression(self, begin: int, end: int) -> bool:
        """A declaration has a blank before its name; an expression has none before its first operator."""
        if self._words[begin] in NO_EXPRESSION or self._words[begin] == "catch":
            return False
        if self._words[begin] == "co_await":
            return True
        for at in list(self._outermost(begin, end))[1:]:
            if self._source[self._tokens[at].start - 1].isspace() and self._words[at] not in (".", "->"):
                return self._words[at] in (*ASSIGNING, "<<")
        return True
