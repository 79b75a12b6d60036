"""Calls for TypeScript, on the types that openapi-typescript generates."""

import json
import re
from collections.abc import Iterator

from api_model import Api, Operation, pascal


def call(api: Api, operation: Operation) -> Iterator[str]:
    parameters = [f"{argument}: string" for argument in operation.arguments]
    request = f'method: "{operation.method}", path: '
    request += re.sub(r"{(\w+)}", r"${encodeURIComponent(\1)}", f"`{operation.path}`")
    needs_query = operation.query and any(field.required for field in api.structs[operation.query].fields)
    for part, kind, default in (("body", operation.body, ""),
                                ("query", operation.query, "" if needs_query else " = {}")):
        if kind:
            parameters.append(f"{part}: {kind}{default}")
            request += f", {part}"
    signature = ", ".join([*parameters, "options?: CallOptions"])
    yield f"""
  /** {operation.doc}: `{operation.method} {operation.path}`. */
  {operation.name}({signature}): Promise<{operation.result}> {{
    return this.call({{ {request} }}, options);
  }}"""
    if operation.items:
        yield f"""
  /** The items of all pages of {{@link {operation.name}}}. */
  async *all{pascal(operation.items)}({signature}): AsyncGenerator<{operation.item_type}> {{
    do {{
      const page = await this.{operation.name}(query, options);
      yield* page.{operation.items};
      query = {{ ...query, cursor: page.next }};
    }} while (query.cursor);
  }}"""


def emit(api: Api) -> Iterator[str]:
    yield 'import type { components } from "./schema.js";'
    yield 'import { type CallOptions, Transport } from "./transport.js";\n'
    yield from (f'export type {name} = components["schemas"]["{name}"];' for name in ("Event", *api.structs))
    yield f"\nexport const eventKinds = {json.dumps(list(api.events))};"
    yield "\nexport class Operations extends Transport {"
    for operation in api.operations:
        yield from call(api, operation)
    yield "}"
