"""Types and calls for Go, formatted as gofmt would."""

import re
from collections.abc import Iterator

from api_model import Api, Field, Operation, pascal

SCALARS = {"integer": "int64", "number": "float64", "boolean": "bool", "time": "time.Time"}


def exported(name: str) -> str:
    return re.sub("(Id|Uuid|Cpu|Pki|Ca|Rtt|Vm)(?![a-z])", lambda word: word[0].upper(), pascal(name))


def field_type(api: Api, field: Field) -> str:
    name = "string" if field.type == "string" else SCALARS.get(field.type, exported(field.type))
    if field.is_list:
        return "[]" + name
    is_text = field.type == "string" or field.type in api.enums
    return name if is_text or (field.required and not field.nullable) else "*" + name


def call(operation: Operation) -> Iterator[str]:
    name, result = exported(operation.name), exported(operation.result)
    path = re.sub(r"{(\w+)}", r'" + escape(\1) + "', f'"{operation.path}"').removesuffix(' + ""')
    parameters = ["ctx context.Context", *(f"{argument} string" for argument in operation.arguments)]
    request = f'method: "{operation.method}", path: {path}'
    for part, kind in (("query", operation.query), ("body", operation.body)):
        if kind:
            parameters.append(f"{part} {exported(kind)}")
            request += f", {part}: {part}"
    signature = ", ".join([*parameters, "options ...CallOption"])
    yield f"""
// {name} sends {operation.method} {operation.path}. {operation.doc}.
func (c *Client) {name}({signature}) (*{result}, error) {{
\treturn call[{result}](ctx, c, request{{{request}}}, options)
}}"""
    if items := exported(operation.items):
        yield f"""
// All{items} returns the items of all pages of {name}.
func (c *Client) All{items}({signature}) ([]{operation.item_type}, error) {{
\tvar items []{operation.item_type}
\tfor {{
\t\tpage, err := c.{name}(ctx, query, options...)
\t\tif err != nil {{
\t\t\treturn nil, err
\t\t}}
\t\titems = append(items, page.{items}...)
\t\tif query.Cursor = page.Next; page.Next == "" {{
\t\t\treturn items, nil
\t\t}}
\t}}
}}"""


def emit(api: Api) -> Iterator[str]:
    yield 'package dwcp\n\nimport (\n\t"context"\n\t"time"\n)'
    for name, values in api.enums.items():
        name = exported(name)
        yield f"\n// {name} is an enumeration. Newer agents may send other values.\ntype {name} string\n\nconst ("
        width = max(len(exported(value)) for value in values)
        yield from (f'\t{name}{exported(value):{width}} {name} = "{value}"' for value in values)
        yield ")"
    for name, struct in api.structs.items():
        yield f"\n// {exported(name)}: {struct.doc}\ntype {exported(name)} struct {{"
        for field in struct.fields:
            tag = field.name + ("" if field.required else ",omitempty")
            yield f'\t// {field.doc}\n\t{exported(field.name)} {field_type(api, field)} `json:"{tag}"`'
        yield "}"
    yield "\nfunc newEventData(kind string) any {\n\tswitch kind {"
    yield from (f'\tcase "{kind}":\n\t\treturn new({data})' for kind, data in api.events.items())
    yield "\t}\n\treturn nil\n}"
    for operation in api.operations:
        yield from call(operation)
