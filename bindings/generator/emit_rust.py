"""Types and calls for Rust."""

import re
from collections.abc import Iterator

from api_model import Api, Field, Operation, pascal

SCALARS = {"string": "String", "integer": "u64", "number": "f64", "boolean": "bool", "time": "String"}
DERIVES = "Clone, Debug, Default, PartialEq, Serialize, Deserialize"


def member(field: Field) -> Iterator[str]:
    kind = SCALARS.get(field.type, field.type)
    kind = f"Vec<{kind}>" if field.is_list else kind
    yield "    /// " + field.doc.replace("<", "&lt;")
    if not field.required:
        yield '    #[serde(skip_serializing_if = "Option::is_none")]'
    kind = f"Option<{kind}>" if field.nullable or not field.required else kind
    yield f"    pub {'r#type' if field.name == 'type' else field.name}: {kind},"


def call(operation: Operation) -> Iterator[str]:
    name = re.sub("[A-Z]", r"_\g<0>", operation.name).lower()
    parameters = ["&self", *(f"{argument}: &str" for argument in operation.arguments)]
    parts = {"query": operation.query, "body": operation.body}
    parameters += [f"{part}: &{kind}" for part, kind in parts.items() if kind]
    path = '"' + re.sub(r"{\w+}", "{}", operation.path) + '"'
    if operation.arguments:
        path = f"&format!({path}, {', '.join(f'escape({argument})' for argument in operation.arguments)})"
    yield f"""
    /// {operation.doc}: `{operation.method} {operation.path}`.
    pub fn {name}({', '.join(parameters)}) -> Result<{operation.result}> {{
        self.call("{operation.method}", {path}, {', '.join(part if kind else '&()' for part, kind in parts.items())})
    }}"""
    if operation.items:
        yield f"""
    /// The items of all pages of [`Client::{name}`].
    pub fn all_{operation.items}({', '.join(parameters)}) -> Result<Vec<{operation.item_type}>> {{
        let (mut query, mut items) = (query.clone(), Vec::new());
        loop {{
            let page = self.{name}(&query)?;
            items.extend(page.{operation.items});
            query.cursor = page.next;
            if query.cursor.is_none() {{
                return Ok(items);
            }}
        }}
    }}"""


def emit(api: Api) -> Iterator[str]:
    yield "#![allow(clippy::derive_partial_eq_without_eq)]\n"
    yield "use crate::{client::escape, Client, Result};\nuse serde::{Deserialize, Serialize};"
    for name, values in api.enums.items():
        yield f"\n#[derive(Copy, Eq, {DERIVES})]\n#[non_exhaustive]\npub enum {name} {{"
        yield from (f'    #[serde(rename = "{value}")]\n    {pascal(value)},' for value in values)
        yield "    /// A value of a newer agent.\n    #[default]\n    #[serde(other)]\n    Unrecognized,\n}"
    for name, struct in api.structs.items():
        yield f"\n/// {struct.doc}\n#[derive({DERIVES})]\n#[serde(default)]\npub struct {name} {{"
        for field in struct.fields:
            yield from member(field)
        yield "}"
    yield "\n/// A change in the cluster.\n#[derive(Clone, Debug, PartialEq)]\n#[non_exhaustive]\npub enum Event {"
    yield from (f"    {pascal(kind)}(Box<{data}>)," for kind, data in api.events.items())
    yield "}\n\npub(crate) fn parse_event(kind: &str, data: &str) -> Result<Option<Event>> {\n    Ok(match kind {"
    yield from (f'        "{kind}" => Some(Event::{pascal(kind)}(serde_json::from_str(data)?)),' for kind in api.events)
    yield "        _ => None,\n    })\n}\n\nimpl Client {"
    for operation in api.operations:
        yield from call(operation)
    yield "}"
