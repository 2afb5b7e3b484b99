"""Writes docs/fields.md from the OpenAPI document. With --check, it only compares."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pages import write
from references import OPENAPI

PAGE = "docs/fields.md"
INTRODUCTION = """# Fields

<!-- docs/site/fields.py writes this page from the OpenAPI document. Change the comments in Api/Endpoints instead. -->

These are the fields of jobs and routes in [REST](rest.md), TypeScript, Python and the files of `tm`. They keep
their [names for programs](glossary.md#names-for-programs), such as `meta` for a job's data.
For example, this job is due in a minute:

```json
{"id":"order-42","delay_ms":60000,"route":"hook","meta":{"order":42}}
```

Each node describes all other requests and responses at `/swagger`.
"""

# Each section has a heading, a schema, and a sentence.
SECTIONS = [
    ("A new job", "JobSpec", "The body of a request that [creates a job](jobs.md#create)."),
    ("Lane", "LaneSpec", "The field `lane` of a job. [Flow control](flow.md#rules-of-a-lane) has the rules."),
    ("A stored job", "Job", "A job that you [read](jobs.md#read) also has the fields of a new job, but no `delay_ms`."),
    ("Attempt", "Attempt", "An item of a job's `attempts`, or its [`last_attempt`](jobs.md#the-last-attempt)."),
    ("Route", "RouteSpec", "The body of a request that [writes a route](routes.md#create-or-replace)."),
    ("Hours", "HoursSpec", "The [opening hours](routes.md#opening-hours) of a route."),
    ("Range of hours", "OpeningRangeSpec", "An item of `open`."),
    ("Giving up", "GivingUp", "The read-only field [`gives_up`](failures.md#how-a-retry-plan-is-computed) of a route."),
]

# A table leaves out the fields that an earlier one describes.
REPEATS = {"Job": "JobSpec"}

# A higher maximum is 100 years in milliseconds, or the end of a type. Its digits would tell a reader nothing.
SHOWN_MAX = 100_000_000


def page_of_fields(root: Path) -> str:
    schemas = json.loads((root / OPENAPI).read_bytes())["components"]["schemas"]
    lines = [INTRODUCTION]
    for heading, name, sentence in SECTIONS:
        lines += [f"## {heading}", "", sentence, "", "| Field | Meaning |", "| --- | --- |"]
        lines += [*rows_of(schemas, name), ""]
    return "\n".join(lines)


def rows_of(schemas: dict[str, Any], name: str) -> Iterator[str]:
    repeated = schemas[REPEATS[name]]["properties"] if name in REPEATS else {}
    for field, schema in schemas[name]["properties"].items():
        if field not in repeated:
            meaning = " ".join([*schema["description"].split(), *values_of(schema)])
            yield f"| `{field}` | {meaning} |"


def values_of(schema: dict[str, Any]) -> Iterator[str]:
    """Returns the sentences about allowed values that the description lacks."""
    choices = [f"`{value}`" for value in schema.get("enum", []) if value is not None]
    if not all(choice in schema["description"] for choice in choices):
        yield f"One of {', '.join(choices)}."
    if "minimum" in schema and schema.get("maximum", SHOWN_MAX) < SHOWN_MAX:
        yield f"Range: {schema['minimum']:,} to {schema['maximum']:,}."


if __name__ == "__main__":
    repository = Path(__file__).resolve().parent.parent.parent
    page = page_of_fields(repository)
    if sys.argv[1:] != ["--check"]:
        write(repository / PAGE, page)
    elif page != (repository / PAGE).read_text(encoding="utf-8"):
        sys.exit(f"{PAGE} is out of date. Run python3 docs/site/fields.py.")
