"""Exported names of the SDKs and of the public C++ headers, read from their sources so that no compiler is needed.

Each reader yields (name, facts). A function has one fact for each list of parameter types that it accepts.
"""
import re


def without_comments(text):
    return re.sub(r'("(?:\\.|[^"\\\n])*")|//[^\n]*|/\*.*?\*/', lambda found: found[1] or "", text, flags=re.S)


def squeezed(text):
    return re.sub(r" ?([<>(),&*\[\]]) ?", r"\1", " ".join(text.replace(";", ",").split()))


def split(text):
    """At the commas outside brackets."""
    parts, depth = [""], 0
    for token in re.findall(r"[-=]>|.", text, re.S):
        depth += (token in "([{<") - (token in ")]}>")
        if token == "," and depth == 0:
            parts.append("")
        else:
            parts[-1] += token
    return [part.strip() for part in parts if part.strip()]


def bracketed(text, start):
    """What the bracket at `start` encloses, and the position after its end."""
    depth = 0
    for found in re.compile(r"[(){}]").finditer(text, start):
        depth += 1 if found[0] in "({" else -1
        if depth == 0:
            return text[start + 1:found.start()], found.end()
    return text[start + 1:], len(text)


def calls(types, required, result):
    return [
        squeezed(f"({', '.join(types[:count])})") + f" {squeezed(result)}".rstrip()
        for count in range(required, len(types) + 1)
    ]


def go(folder):
    text = without_comments(
        "".join(file.read_text() for file in sorted(folder.glob("*.go")) if not file.stem.endswith("_test"))
    )
    yield "module", re.findall(r"^module (\S+)", (folder / "go.mod").read_text(), re.M)
    for name, kind, body in re.findall(r"^type ([A-Z]\w*) (?:(struct|interface) \{$(.*?)^\})", text, re.M | re.S):
        yield name, [kind, *map(squeezed, re.findall(r"^\t([A-Z][^`\n]*)", body, re.M))]
    for name, kind in re.findall(r"^type ([A-Z]\w*) ([^{\n]+)$", text, re.M):
        yield name, [squeezed(kind)]
    blocks = re.findall(r"^(?:const|var) \($(.*?)^\)", text, re.M | re.S) + re.findall(
        r"^(?:const|var)( \w.*)", text, re.M
    )
    for name, kind, value in re.findall(r'^\s([A-Z]\w*) *(\w*) *= ("[^"]*")?', "\n".join(blocks), re.M):
        yield name, filter(None, [kind, value])
    for found in re.finditer(r"^func (?:\(\w+ \*?([A-Z]\w*)\) )?([A-Z]\w*)(?:\[.*?\])?\(", text, re.M):
        parameters, end = bracketed(text, found.end() - 1)
        types = [part.partition(" ")[2] for part in split(parameters)]
        types = [next(filter(None, types[position:]), "") for position in range(len(types))]  # a, b string
        required = len(types) - any(one.startswith("...") for one in types)
        yield ".".join(filter(None, found.groups())), calls(types, required, text[end:text.index("{", end)])


def rust(folder):
    root = (folder / "src/lib.rs").read_text()
    exported = set(re.findall(r"\w+", " ".join(re.findall(r"^pub use \w+::([^;]*);", root, re.M))))
    whole = re.findall(r"^pub (?:use|mod) (\w+)(?:::\*)?;", root, re.M)
    texts = {file.stem: without_comments(file.read_text()) for file in sorted((folder / "src").glob("*.rs"))}
    exported.update(name for module in whole for name in re.findall(r"^pub \w+ (\w+)", texts[module], re.M))
    text = "".join(texts.values())
    yield "crate", re.findall(r'^name = "(.*)"', (folder / "Cargo.toml").read_text(), re.M)[:1]
    for attributes, kind, name, body in re.findall(
        r"^((?:#\[[^\n]*\n)*)pub (struct|enum|type) (\w+)(?:[^\n]*\{$(.*?)^\})?", text, re.M | re.S
    ):
        derived = [f"is {trait}" for traits in re.findall(r"derive\((.*?)\)", attributes) for trait in split(traits)]
        members = re.findall(r"^    pub (\S+: .*),$" if kind == "struct" else r"^    ([A-Z].*),$", body, re.M)
        if name in exported:
            yield name, [kind, *derived, *map(squeezed, members)]
    for trait, name, body in re.findall(r"^impl (?:(\S+) for )?(\w+) \{(?:\}|$(.*?)^\})", text, re.M | re.S):
        if name in exported and trait:
            yield name, [f"is {trait}"]
        for found in re.finditer(r"^    pub fn (\w+)(?:<.*?>)?\(", body if name in exported else "", re.M):
            parameters, end = bracketed(body, found.end() - 1)
            types = [part.split(": ", 1)[-1] for part in split(parameters)]
            yield f"{name}.{found[1]}", calls(types, len(types), body[end:body.index("{", end)])


def typescript(folder):
    texts = {file.stem: without_comments(file.read_text()) for file in sorted((folder / "src").glob("*.ts"))}
    exported = set()
    for names, module in re.findall(r'^export (?:type )?(\*|\{.*?\}) from "./(\w+).js"', texts["index"], re.M | re.S):
        exported.update(
            re.findall(r"^export \w+ (\w+)", texts[module], re.M) if names == "*" else re.findall(r"\w+", names)
        )
    yield "package", re.findall(r'"name": "(.*?)"', (folder / "package.json").read_text())[:1]
    schemas = texts["schema"].partition("export interface components")[2].partition("\n    };")[0]
    fields = dict(re.findall(r"^ {8}(\w+): \{$(.*?)^ {8}\}", schemas, re.M | re.S))
    text = "".join(texts.values())
    for kind, name, rest, body in re.findall(
        r"^export (type|interface|class) (\w+)([^\n]*?)(?:\{$(.*?)^\}|$)", text, re.M | re.S
    ):
        if name not in exported:
            continue
        yield name, [kind, *(f"is a {base}" for base in re.findall(r"extends (\w+)", rest))]
        if schema := re.search(r'components\["schemas"\]\["(\w+)"\]', rest):
            body = re.sub(r"^ {10}", "", fields.get(schema[1], ""), flags=re.M)
        pattern = (
            r"^ +(?:override )?readonly (\w+)(\??)(?:: ([^=;,]+))?"
            if kind == "class"
            else r'^  "?(\w+)"?(\??): ([^;{\n]+)'
        )
        for field, optional, types in re.findall(pattern, body, re.M):
            yield f"{name}.{field}", [squeezed(one) for one in types.split(" | ") if one.strip()]
            yield name, [] if optional or kind != "interface" else [f"demands {field}"]
        for found in re.finditer(
            r"^  (?:async )?\*?(?!constructor)(\w+)(?:<.*?>)?\(", body if kind == "class" else "", re.M
        ):
            parameters, end = bracketed(body, found.end() - 1)
            parts = split(parameters)
            required = sum(not re.search(r"^\w+\?| = ", part) for part in parts)
            types = [part.split(": ", 1)[-1].partition(" = ")[0] for part in parts]
            yield f"{name}.{found[1]}", calls(types, required, body[end:body.index("{", end)].lstrip(":"))


SPECIFIERS = re.compile(r"\[\[\w+\]\]|\b(?:virtual|inline|static|constexpr|explicit|extern|mutable)\b")
BUILT_IN = {"const", "unsigned", "int", "long", "char", "double", "bool"}


def cpp_statements(text):
    """Yields (head, body) for each statement at the top level of `text`. The body is None without braces."""
    start = position = 0
    while found := re.compile(r"[;({]|\b(public|protected|private):").search(text, position):
        head, body, position = text[start:found.start()], None, found.end()
        if found[0] in "({":
            body, position = bracketed(text, found.start())
            is_scope = re.match(r"\s*(template.*>\s*)?(namespace|struct|class|enum)\b", head, re.S)
            is_function = re.search(r"([)}]|\)\s*(const|noexcept|override|final|&|\s)+|\)\s*->.*)\s*$", head, re.S)
            if found[0] == "(" or not (is_scope or is_function):
                continue
        yield " ".join((found[1] or head).split()), body
        start = position


def cpp_parameter_type(parameter):
    kind = re.split(r"\s*=", parameter)[0]
    words = re.fullmatch(r"(.*[\s&*>])(\w+)", kind, re.S)
    return words[1] if words and words[2] not in BUILT_IN and words[1].strip() != "const" else kind


def cpp_scope(text, scope, public=True):
    members = 0
    for head, body in cpp_statements(text):
        if head in ("public", "protected", "private"):
            public = head != "private"
            continue
        head = SPECIFIERS.sub("", re.sub(r"^template ?<(?:[^<>]|<[^<>]*>)*>", "", declared := head)).strip()
        if not public or re.match(r"$|friend|static_assert|requires|~|.*\boperator\b|.*= delete$", head):
            continue
        outside = re.sub(r"<(?:[^<>]|<(?:[^<>]|<[^<>]*>)*>)*>", lambda found: " " * len(found[0]), head)
        if found := re.match(r"(namespace|struct|class|enum class|enum) ([\w:]+)", head):
            name = f"{scope}::{found[2]}".lstrip(":")
            if body is not None and found[1].startswith("enum"):
                yield name, [one.split()[0] for one in split(body)]
            elif body is not None and found[2].rpartition(":")[2] != "detail":
                yield from [(name, [])] * (found[1] != "namespace")
                yield from cpp_scope(body, name, found[1] != "class")
        elif found := re.match(r"(?:using|concept) (\w+) =", head):
            yield f"{scope}::{found[1]}", []
        elif found := re.match(r"([^=({]*?)(\w+)\(", outside):
            parts = split(bracketed(head, found.end() - 1)[0])
            required, result = sum("=" not in part for part in parts), head[: found.start(2)]
            if re.search(r"\b(constexpr|const)\b", declared[: declared.index("(")]) and re.fullmatch(
                r"[\d'.]+", "".join(parts)
            ):
                yield f"{scope}::{found[2]}", []  # a constant
                continue
            yield f"{scope}::{found[2]}", calls([cpp_parameter_type(part) for part in parts], required, result)
            if head.endswith("= 0"):
                yield scope, [f"demands {found[2]}"]
        elif not head.startswith("using"):
            for part in split(head):
                name = re.findall(r"\w+", re.split(r"[={\[]", part)[0])[-1]
                if re.search(r"\b(static|constexpr|inline|extern)\b", declared):
                    yield f"{scope}::{name}", []
                else:
                    yield scope, [f"{members} {name}"]  # aggregates are initialised by position
                    members += 1


def cpp(root, headers, with_includes):
    """A header that only forwards always stands for those that it includes."""
    waiting, seen = list(headers), set(headers)
    for header in waiting:
        source = without_comments((root / header).read_text()) if (root / header).exists() else ""
        text = re.sub(r"^#(?:.*\\\n)*.*", "", source, flags=re.M)
        text = re.sub(r""""(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\])'""", '""', text)
        yield from cpp_scope(text, "")
        if with_includes or not text.strip():
            more = set(re.findall(r'^#include "(.*)"', source, re.M)) - seen
            seen |= more
            waiting += sorted(more)
