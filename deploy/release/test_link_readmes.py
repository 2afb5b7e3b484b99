import tempfile
import unittest
from pathlib import Path

import link_readmes

ADDRESS = "https://example.org/owner/name/blob/v1.2.3"


def linked(text: str) -> str:
    with tempfile.TemporaryDirectory() as directory:
        readme = Path(directory, "Api/Client/README.md")
        readme.parent.mkdir(parents=True)
        readme.write_text(text)
        link_readmes.main(Path(directory), ADDRESS)
        return readme.read_text()


class LinkTests(unittest.TestCase):
    def test_a_relative_link_leads_to_the_repository(self) -> None:
        text = linked("[a](../../docs/a.md#b) [`C.cs`](C.cs)")

        self.assertEqual(text, f"[a]({ADDRESS}/docs/a.md#b) [`C.cs`]({ADDRESS}/Api/Client/C.cs)")

    def test_code_headings_and_other_sites_stay_unchanged(self) -> None:
        text = "```\na[0](b)\n```\n`c[0](d)` [e](#f) [g](https://example.com/h)"

        self.assertEqual(linked(text), text)


if __name__ == "__main__":
    unittest.main()
