"""Derives the site's navigation from the headings and lists of the manual's table of contents."""

import posixpath
import re
from pathlib import Path
from typing import TypedDict

from pages import SiteError, page_of, resolve

CONTENTS = "docs/README.md"
ENTRY = re.compile(r"^- \[([^\]]+)\]\(([^)#]+\.md)\)", re.MULTILINE)
LINK = re.compile(r"\]\(([^)#]+\.md)\)")


class Entry(TypedDict, total=False):
    name: str
    href: str
    topicHref: str
    items: list["Entry"]


def navigation_of(root: Path, files: set[str]) -> list[Entry]:
    contents = (root / CONTENTS).read_text(encoding="utf-8")
    listed: dict[str, Entry] = {CONTENTS: entry_of("Contents", CONTENTS)}
    parts = [listed[CONTENTS], *parts_of(contents, "## ", listed)]

    # A page that the contents name only within a sentence stays outside the navigation.
    named = {resolve(CONTENTS, link) for link in LINK.findall(contents)}
    unlisted = sorted(file for file in files - listed.keys() - named if file.endswith(".md"))
    if missing := [page for page in unlisted if parent_of(page, listed) is None]:
        raise SiteError(f"The navigation lacks {', '.join(missing)}. Add a line for each page to {CONTENTS}.")
    for page in unlisted:
        if parent := parent_of(page, listed):
            title = (root / page).read_text(encoding="utf-8").partition("\n")[0].removeprefix("# ")
            parent.setdefault("items", []).append(entry_of(title, page))
    return parts


def parts_of(text: str, heading: str, listed: dict[str, Entry]) -> list[Entry]:
    """Returns a part for each heading of one level that has entries, and adds these to `listed`."""
    parts = []
    for section in text.split(f"\n{heading}")[1:]:
        items = []
        for name, link in ENTRY.findall(section.partition(f"\n#{heading}")[0]):
            page = resolve(CONTENTS, link)
            listed[page] = entry_of(name, page)
            items.append(listed[page])
        items += parts_of(section, f"#{heading}", listed)
        if items:
            parts.append(Entry(name=section.partition("\n")[0], items=items))
    return parts


def parent_of(page: str, listed: dict[str, Entry]) -> Entry | None:
    """A page in docs/NAME belongs to docs/NAME/README.md or to docs/NAME.md."""
    folder = posixpath.dirname(page)
    if not folder.startswith("docs/"):
        return None
    return listed.get(f"{folder}/README.md") or listed.get(f"{folder}.md")


def entry_of(name: str, page: str) -> Entry:
    return Entry(name=name.replace("`", ""), href=posixpath.relpath(page_of(page), posixpath.dirname(CONTENTS)))
