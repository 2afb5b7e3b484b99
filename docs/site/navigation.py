"""Derives the site's navigation from the headings and lists of the manual's table of contents."""

import posixpath
import re
from pathlib import Path
from typing import TypedDict

from pages import SiteError, page_of, resolve

CONTENTS = "docs/README.md"
ENTRY = re.compile(r"^- \[([^\]]+)\]\(([^)#]+\.md)\)", re.MULTILINE)


class Entry(TypedDict, total=False):
    name: str
    href: str
    topicHref: str
    items: list["Entry"]


def navigation_of(root: Path, files: set[str]) -> list[Entry]:
    listed: dict[str, Entry] = {CONTENTS: entry_of("Contents", CONTENTS)}
    parts = [listed[CONTENTS]]
    for section in (root / CONTENTS).read_text(encoding="utf-8").split("\n## ")[1:]:
        part = Entry(name=section.partition("\n")[0], items=[])
        parts.append(part)
        for name, link in ENTRY.findall(section):
            page = resolve(CONTENTS, link)
            listed[page] = entry_of(name, page)
            part["items"].append(listed[page])

    unlisted = sorted(file for file in files - listed.keys() if file.endswith(".md"))
    if missing := [page for page in unlisted if parent_of(page, listed) is None]:
        raise SiteError(f"The navigation lacks {', '.join(missing)}. Add a line for each page to {CONTENTS}.")
    for page in unlisted:
        if parent := parent_of(page, listed):
            title = (root / page).read_text(encoding="utf-8").partition("\n")[0].removeprefix("# ")
            parent.setdefault("items", []).append(entry_of(title, page))
    return parts


def parent_of(page: str, listed: dict[str, Entry]) -> Entry | None:
    """A page in docs/NAME belongs to docs/NAME/README.md or to docs/NAME.md."""
    folder = posixpath.dirname(page)
    if not folder.startswith("docs/"):
        return None
    return listed.get(f"{folder}/README.md") or listed.get(f"{folder}.md")


def entry_of(name: str, page: str) -> Entry:
    return Entry(name=name.replace("`", ""), href=posixpath.relpath(page_of(page), posixpath.dirname(CONTENTS)))
