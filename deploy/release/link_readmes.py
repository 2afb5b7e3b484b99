"""Makes the relative links of each README.md absolute, because a registry shows the file without its repository.

Usage: link_readmes.py DIRECTORY ADDRESS
DIRECTORY has copies of the files at their paths in the repository. They are changed in place.
ADDRESS shows the root of the repository, such as https://github.com/owner/name/blob/v1.2.3.
"""

import re
import sys
from pathlib import Path
from urllib.parse import urljoin

# The first alternative that matches wins, so code stays as it is.
MARKUP = re.compile(r"^ *```(?s:.*?)^ *```|`[^`]+`|\]\((?P<link>[^)\s]+)\)", re.MULTILINE)


def link(text: str, address: str) -> str:
    """Returns the text of the page at an address. Links to its own headings work everywhere, and stay."""

    def rewrite(markup: re.Match[str]) -> str:
        if markup["link"] is None or markup["link"].startswith("#"):
            return markup[0]
        return f"]({urljoin(address, markup['link'])})"

    return MARKUP.sub(rewrite, text)


def main(directory: Path, address: str) -> None:
    for readme in directory.rglob("README.md"):
        page = f"{address}/{readme.relative_to(directory).as_posix()}"
        readme.write_text(link(readme.read_text(encoding="utf-8"), page), encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), sys.argv[2])
