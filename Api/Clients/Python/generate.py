"""Writes time_machine_client/api.py from the OpenAPI document. With --check, it only compares."""
import json
import keyword
import re
import sys
import textwrap
from pathlib import Path

HOME = Path(__file__).resolve().parent
DOCUMENT = HOME.parents[2] / "Api/Documents/openapi.golden.json"
TARGET = HOME / "time_machine_client/api.py"
SCALARS = {"string": "str", "integer": "int", "number": "float", "boolean": "bool", "object": "dict[str, Any]"}
HEAD = '''"""The types and operations of the REST interface. Written by generate.py: do not edit."""
from collections.abc import Callable
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict, cast
'''


def type_of(schema):
    if "$ref" in schema:
        return schema["$ref"].rsplit("/", 1)[1]
    if parts := schema.get("allOf") or schema.get("oneOf"):
        names = [name for part in parts for name in type_of(part).split(" | ")]
    elif "enum" in schema:
        names = [f"Literal[{', '.join(json.dumps(value) for value in schema['enum'] if value is not None)}]"]
    elif schema.get("type") == "array":
        names = [f"list[{type_of(schema['items'])}]"]
    else:
        names = [SCALARS[schema["type"]] if "type" in schema else "Any"]
    return " | ".join(dict.fromkeys(names + ["None"] * schema.get("nullable", False)))


def docstring(text, indent):
    text = " ".join(text.replace("\\", "\\\\").replace('"', "'").split())
    return textwrap.wrap(f'"""{text}"""', 116, initial_indent=indent, subsequent_indent=indent) if text else []


def definition_of(name, schema):
    if "properties" not in schema:
        return [f"{name}: TypeAlias = {type_of(schema)}"]
    if any(keyword.iskeyword(field) for field in schema["properties"]):
        # A class cannot have a field such as "from".
        fields = (f"    {field!r}: {annotation_of(schema, field)}," for field in schema["properties"])
        return [f"{name} = TypedDict({name!r}, {{", *fields, "})"]
    lines = [f"class {name}(TypedDict):", *docstring(schema.get("description", ""), "    ")]
    for field, value in schema["properties"].items():
        lines.append(f"    {field}: {annotation_of(schema, field)}")
        lines += docstring(value.get("description", ""), "    ")
    return lines


def annotation_of(schema, field):
    annotation = repr(type_of(schema["properties"][field]))
    return annotation if field in schema.get("required", []) else f"NotRequired[{annotation}]"


def identifier_of(name):
    snake = re.sub("(?<=[a-z])(?=[A-Z])", "_", name).replace("-", "_").lower()
    return snake + "_" * keyword.iskeyword(snake)


def method_of(path, verb, operation):
    places = {place: [p for p in operation.get("parameters", []) if p["in"] == place]
              for place in ("path", "query", "header")}
    body = operation.get("requestBody", {}).get("content", {}).get("application/json")
    optional = [f"{identifier_of(p['name'])}: {type_of(p['schema'])} | None = None"
                for p in places["query"] + places["header"]]
    arguments = ["self", *(f"{p['name']}: str" for p in places["path"]),
                 *([f"body: {type_of(body['schema'])}"] if body else []), *(["*"] if optional else []), *optional]
    success = next(response for status, response in operation["responses"].items() if status.startswith("2"))
    result = type_of(success["content"]["application/json"]["schema"])
    values = ["{" + ", ".join(f'"{p["name"]}": {identifier_of(p["name"])}' for p in places[place]) + "}"
              for place in places]
    return ["", f"    def {identifier_of(operation['operationId'])}(", *(f"        {a}," for a in arguments),
            f"    ) -> {result}:", *docstring(operation["summary"], " " * 8),
            f'        return cast("{result}", self._send(', f'            "{verb.upper()}", "{path}",',
            *(f"            {value}," for value in values), f"            {'body' if body else None}))"]


def fields_of(schema: dict, schemas: dict) -> list[str]:
    if "$ref" in schema:
        return fields_of(schemas[type_of(schema)], schemas)
    parts = schema.get("allOf", []) + schema.get("oneOf", [])
    return [*schema.get("properties", {}), *(field for part in parts for field in fields_of(part, schemas))]


def marks_of(operation: dict, schemas: dict) -> list[str]:
    """Many services respond with "status" or "id", so these count only if the response has no other field."""
    success = next(response for status, response in operation["responses"].items() if status.startswith("2"))
    fields = set(fields_of(success["content"]["application/json"]["schema"], schemas))
    return sorted(fields - {"status", "id"} or fields - {"status"} or fields)


def generate(document):
    lines = [HEAD.rstrip()]
    # Aliases come last, because they refer to classes.
    for name, schema in sorted(document["components"]["schemas"].items(), key=lambda item: "properties" not in item[1]):
        lines += ["", "", *definition_of(name, schema)]
    lines += ["", "", "class Api:", '    """One method for each operation."""', "",
              "    def __init__(self, send: Callable[..., Any]) -> None:", "        self._send = send"]
    for path, operations in document["paths"].items():
        for verb, operation in operations.items():
            lines += method_of(path, verb, operation)
    lines += ["", "", "RESPONSE_MARKS: dict[str, list[str]] = {"]
    for path, operations in document["paths"].items():
        for verb, operation in operations.items():
            marks = marks_of(operation, document["components"]["schemas"])
            lines.append(f'    "{verb.upper()} {path}": {json.dumps(marks)},')
    lines += ["}", '"""A successful response of a node has at least one of the fields of its operation."""']
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    code = generate(json.loads(DOCUMENT.read_text("utf-8")))
    if sys.argv[1:] != ["--check"]:
        TARGET.write_text(code, "utf-8", newline="\n")
    elif TARGET.read_text("utf-8") != code:
        sys.exit(f"{TARGET} is out of date. Run generate.py.")
