"""Copies the repository's Markdown for DocFX. Each source file or folder that a page links to gets a page too."""

import posixpath
import re
import shutil
from pathlib import Path

IMAGES = (".png", ".svg")
LANGUAGES = {".conf": "nginx", ".csproj": "xml", ".props": "xml", ".service": "ini"}

# The first alternative that matches wins, so code blocks and the labels of links stay as they are.
MARKUP = re.compile(
    r"^ *```(?s:.*?)^ *```"
    r"|\[(?P<label>(?:[^\[\]`]|`[^`]*`)*)\]\((?P<link>[^)\s]+)\)"
    r"|`[^`]+`",
    re.MULTILINE)


class SiteError(Exception):
    """A mistake in the manual. The message names the page."""


def page_of(path: str) -> str:
    """Returns the path of the Markdown file that shows a file or a folder of the repository."""
    if posixpath.basename(path) == "README.md":
        return path.removesuffix("README.md") + "index.md"
    return path if path.endswith(".md") else f"source/{path.lstrip('.')}.md"


def resolve(page: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, encoding="utf-8")


class Pages:
    def __init__(self, root: Path, files: set[str], stage: Path) -> None:
        self._root = root
        self._files = files
        self._stage = stage
        self._added: set[str] = set()

    def copy_all(self) -> None:
        for page in sorted(self._files):
            if page.endswith(".md"):
                self._copy(page)

    def _copy(self, page: str) -> None:
        text = (self._root / page).read_text(encoding="utf-8")
        write(self._stage / page_of(page), MARKUP.sub(lambda markup: self._rewrite(page, markup), text))

    def _rewrite(self, page: str, markup: re.Match[str]) -> str:
        path, separator, anchor = (markup["link"] or "").partition("#")
        if not path or ":" in path:
            return markup[0]
        return f"[{markup['label']}]({self._link(page, resolve(page, path))}{separator}{anchor})"

    def _link(self, page: str, target: str) -> str:
        if target not in self._files and not self._names_in(target):
            raise SiteError(f"{page} links to {target}, which is not in the repository.")
        return posixpath.relpath(self._add(target), posixpath.dirname(page_of(page)) or ".")

    def _add(self, path: str) -> str:
        """Adds the target of a link, unless it is Markdown. Returns its path in the site."""
        if path.endswith(IMAGES):
            (self._stage / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(self._root / path, self._stage / path)
            return path
        if f"{path}/README.md" in self._files:
            path += "/README.md"
        if path not in self._added and not path.endswith(".md"):
            self._added.add(path)
            body = self._code_of(path) if path in self._files else self._listing_of(path)
            write(self._stage / page_of(path), f"# {path}\n\n{body}\n")
        return page_of(path)

    def _names_in(self, folder: str) -> list[str]:
        below = (file.removeprefix(f"{folder}/") for file in self._files if file.startswith(f"{folder}/"))
        return sorted({file.partition("/")[0] for file in below} - {"packages.lock.json"})

    def _code_of(self, path: str) -> str:
        file = self._root / path
        language = LANGUAGES.get(file.suffix, file.suffix.removeprefix("."))
        return f"``````{language}\n{file.read_text(encoding='utf-8').rstrip()}\n``````"

    def _listing_of(self, folder: str) -> str:
        names = self._names_in(folder)
        if folder.startswith("docs/samples/"):
            return "\n".join(f"- [{name}]({self._link(folder, f'{folder}/{name}')})" for name in names)
        return "This folder of the repository contains:\n\n" + "\n".join(f"- `{name}`" for name in names)
