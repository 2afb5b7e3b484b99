"""Adapts the search that DocFX has generated."""

import json
import re
from pathlib import Path

from pages import write

# All error pages have the same headings, and pages for users should come before those for developers.
WITHOUT_KEYWORDS = ("docs/errors/", "docs/develop/")
HEADING = re.compile(r"^#+ (.+)", re.MULTILINE)
JOINT = re.compile(r"(?<=\w:)(?=[A-Za-z])|(?<=\w)(?=<)")


def improve_index(index: Path, stage: Path) -> None:
    """Ranks the words of headings higher, and splits names such as Node:VNodes and CancelAsync<T> into words."""
    pages = json.loads(index.read_bytes())
    for path, page in pages.items():
        page["summary"] = JOINT.sub(" ", page["summary"])
        markdown = (stage / path).with_suffix(".md")
        if markdown.exists() and not path.startswith(WITHOUT_KEYWORDS):
            page["keywords"] = " ".join(HEADING.findall(markdown.read_text(encoding="utf-8")))
    write(index, json.dumps(pages))


def simplify_queries(worker: Path) -> None:
    write(worker, "import './plain-query.js';" + worker.read_text(encoding="utf-8"))
