"""What a program offers, as lines "KIND NAME: FACT; FACT". A later one may offer more, but must not demand more."""
import inspect
import json
import re
import subprocess
from collections import defaultdict
from pathlib import Path

import declarations
from agents import BUILD, ROOT, dwcp


class Surface(defaultdict):
    def __init__(self, text=""):
        super().__init__(set)
        for line in text.splitlines():
            name, _, facts = line.partition(": ")
            self[name].update(filter(None, facts.split("; ")))

    def text(self):
        return "".join(
            name + (": " + "; ".join(sorted(facts)) if facts else "") + "\n" for name, facts in sorted(self.items())
        )

    def lost_since(self, then, *kinds):
        """Every name of `kinds` must be here. Other names are compared if they are."""
        for name, facts in then.items():
            if name in self:
                lost, new = sorted(facts - self[name]), sorted(self[name] - facts)
                yield from (f"{name}: lacks '{fact}'" for fact in lost if not fact.startswith("demands "))
                yield from (f"{name}: now {fact}" for fact in new if fact.startswith("demands "))
            elif name.split()[0] in kinds:
                yield f"{name}: is gone"

    def commands(self, *command):
        name, section = " ".join(("command dwcp", *command)), ""
        facts, position = self[name], 0
        for line in dwcp(*command, "--help").splitlines():
            if re.match(r"\S", line):
                section = line.lower()
            if not re.match(r"  \S", line):
                continue
            first, _, rest = line.strip().split("  ")[0].partition(" ")
            if section == "subcommands:":
                self.commands(*command, first.rstrip(","))
            elif section == "positionals:":
                position += 1
                facts.update([f"argument {position}"] + [f"demands argument {position}"] * ("REQUIRED" in rest))
            elif first.startswith("-"):
                flags = re.findall(r"--?\w[\w-]*", first)
                choices = re.search(r":\{(.*?)\}", rest)
                value = " VALUE" if re.match(r"[A-Z]{3}", rest) else ""
                facts.update(flag + value for flag in flags)
                facts.update(
                    f"{flag} {choice}" for flag in flags for choice in (choices[1].split(",") if choices else ())
                )
                facts.update([f"demands {flags[-1]}"] * ("REQUIRED" in rest))

    def schema(self, name, node, required="demands"):
        facts, types = self[name], node.get("type", [])
        facts.update([types] if isinstance(types, str) else types)
        facts.update(f"= {value}" for value in node.get("enum", ()))
        facts.update(f"{required} {key}" for key in node.get("required", ()) if required)
        if "$ref" in node:
            facts.add(node["$ref"].rpartition("/")[2])
        for other in node.get("anyOf", []) + node.get("oneOf", []):
            self.schema(name, other, None)  # a further alternative takes nothing from anybody
        for key, below in {
            **node.get("properties", {}),
            "[]": node.get("items"),
            "*": node.get("additionalProperties"),
        }.items():
            if isinstance(below, dict):
                self.schema(f"{name}.{key}", below, required or "demands")

    def schemas(self):
        self.schema("key scenario", json.loads(dwcp("schema")))
        self.schema("key agent", json.loads(dwcp("schema", "--agent")))
        for metric in re.findall(r"^\| `(\w+\.[\w.<>*]+)` \|", dwcp("schema", "--markdown"), re.M):
            self[f"figure {metric}"]

    def api(self, description):
        for path, methods in description["paths"].items():
            for method, route in methods.items():
                name = f"route {method.upper()} {path}"
                for one in route.get("parameters", ()):
                    self[name].update(
                        [f"{one['in']} {one['name']}"] + [f"demands {one['name']}"] * one.get("required", False)
                    )
                for part, body in {"takes": route.get("requestBody", {}), **route["responses"]}.items():
                    self[name].update([part] * part.isdigit())
                    if content := body.get("content", {}).get("application/json"):
                        self.schema(f"{name} {part}", content["schema"], "always")
        for name, node in description["components"]["schemas"].items():
            self.schema(f"field {name}", node, "demands" if node.get("additionalProperties") is False else "always")

    def metrics(self, text):
        text = re.sub(r".*dwcp_slo_.*", "", text)  # these appear only after some time
        for name, kind in re.findall(r"^# TYPE (\w+) (\w+)", text, re.M):
            self[f"metric {name}"].add(kind)
        # Paths appear only once they are measured.
        for name, labels in re.findall(r"^(?!dwcp_path_)(\w+)\{(.*)\}", text, re.M):
            self[f"metric {name}"].update("label " + label for label in re.findall(r'(\w+)="', labels))

    def printed(self, name, value):
        self[f"json {name}"].update(value)
        return value

    def python(self, kind, place, module, names):
        for name in names:
            thing = getattr(module, name)
            handed_out = kind == "python" and inspect.isclass(thing) and name not in ("Scenario", "Result", "Results")
            # Users do not construct what is handed out.
            self.signature(f"{kind} {place}.{name}", None if handed_out else thing)
            for base in reversed(thing.__mro__) if inspect.isclass(thing) else ():
                if issubclass(base, Exception) and base is not thing and not base.__name__.startswith("_"):
                    self[f"{kind} {place}.{name}"].add(f"is a {base.__name__}")
                members = [*vars(base), *getattr(base, "__annotations__", ())]
                for member in members if base.__module__.startswith("dwcp") else ():
                    if not member.startswith("_") or re.fullmatch(r"__(a?enter|a?iter|len|getitem|await)__", member):
                        self.signature(f"{kind} {place}.{name}.{member}", getattr(thing, member, None))

    def signature(self, name, thing):
        facts = self[name]
        try:
            parameters = inspect.signature(thing).parameters.values()
        except (TypeError, ValueError):  # the extension tells them in its first line
            if callable(thing) and name.startswith("extension"):
                doc = (thing.__init__ if inspect.isclass(thing) else thing).__doc__ or ""
                facts.update(re.findall(r"[( ](\w+): ", doc.partition("\n")[0]))
            return
        for position, one in enumerate(parameters):
            if one.kind in (one.VAR_POSITIONAL, one.VAR_KEYWORD):
                facts.add("*" if one.kind == one.VAR_POSITIONAL else "**")
            elif one.name != "self":
                facts.add(one.name if one.kind == one.KEYWORD_ONLY else f"{position} {one.name}")
                if one.default is one.empty:
                    facts.add(f"demands {one.name}")
                elif isinstance(one.default, (str, int, float, tuple, type(None))):
                    facts.add(f"{one.name}={one.default!r}")

    def module(self):
        import dwcp as module

        self.python("python", "dwcp", module, set(module.__all__) - {"hde", "QemuStream"})

    def extension(self):
        import dwcp as module

        self.python("extension", "dwcp.hde", module.hde, module.hde.__all__)
        self.python("extension", "dwcp", module, ["QemuStream"])

    def installed(self):
        prefix = Path("installed").resolve()
        subprocess.run(
            ["cmake", "--install", BUILD, "--prefix", prefix, "--component", "development"],
            stdout=subprocess.DEVNULL,
            check=True,
        )
        for file in (prefix / "include/dwcp").rglob("*.hpp"):
            self[f"header {file.parent.relative_to(prefix / 'include/dwcp')}"].add(file.name)
        for file in prefix.rglob("dwcpTargets.cmake"):
            self["library dwcp"].update(re.findall(r"^add_library\(dwcp::(\w+)", file.read_text(), re.M))

    def add(self, kind, found):
        for name, facts in found:
            self[f"{kind} {name}"].update(facts)

    def sdks(self):
        for reader in (declarations.go, declarations.rust, declarations.typescript):
            self.add(reader.__name__, reader(ROOT / "bindings" / reader.__name__))

    def public_headers(self, with_includes):
        """A declaration may move to a header that the public ones include."""
        listed = re.findall(r"^[^#\n]+", (ROOT / "cmake/public_headers.txt").read_text(), re.M)
        self.add("cpp", declarations.cpp(ROOT, listed, with_includes))
