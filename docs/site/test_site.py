"""Builds small manuals with mistakes. Run build.sh first, which installs DocFX."""

import json
import tempfile
import unittest
from pathlib import Path

from generate import add_manual, run_docfx
from pages import SiteError, write

MANUAL = {"docs/README.md": "# Manual\n\n## Start\n\n- [Jobs](jobs.md)\n", "docs/jobs.md": "# Jobs\n"}


class SiteTests(unittest.TestCase):
    def stage(self, changes: dict[str, str]) -> Path:
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = MANUAL | changes
        for path, text in files.items():
            write(root / path, text)
        add_manual(root, set(files), root / "stage")
        return root / "stage"

    def test_a_link_to_a_missing_file_fails(self) -> None:
        with self.assertRaisesRegex(SiteError, "docs/jobs.md links to docs/gone.md"):
            self.stage({"docs/jobs.md": "# Jobs\n\n[a](gone.md)"})

    def test_a_link_to_a_missing_heading_fails(self) -> None:
        stage = self.stage({"docs/jobs.md": "# Jobs\n\n[a](README.md#gone)"})

        with self.assertRaisesRegex(SiteError, "InvalidBookmark"):
            run_docfx("build", stage / "docfx.json")

    def test_a_page_that_the_navigation_lacks_fails(self) -> None:
        with self.assertRaisesRegex(SiteError, "lacks docs/new.md, docs/other/new.md"):
            self.stage({"docs/new.md": "# New", "docs/other/new.md": "# New"})

    def test_a_page_in_the_folder_of_a_listed_page_appears_below_it(self) -> None:
        stage = self.stage({"docs/jobs/new.md": "# New"})

        _, start = json.loads((stage / "docs/toc.yml").read_bytes())
        self.assertEqual(start["items"][0]["items"], [{"name": "New", "href": "jobs/new.md"}])

    def test_a_page_that_the_contents_name_only_in_a_sentence_stays_outside_the_navigation(self) -> None:
        contents = MANUAL["docs/README.md"] + "\n## Other\n\nSee [old jobs](jobs/old.md).\n"

        stage = self.stage({"docs/README.md": contents, "docs/jobs/old.md": "# Old"})

        _, start = json.loads((stage / "docs/toc.yml").read_bytes())
        self.assertEqual(start["items"], [{"name": "Jobs", "href": "jobs.md"}])
        self.assertTrue((stage / "docs/jobs/old.md").exists())

    def test_a_subheading_of_the_contents_becomes_a_part_within_its_part(self) -> None:
        contents = MANUAL["docs/README.md"] + "\n### Rare\n\n- [New](new.md)\n"

        stage = self.stage({"docs/README.md": contents, "docs/new.md": "# New"})

        _, start = json.loads((stage / "docs/toc.yml").read_bytes())
        self.assertEqual(start["items"][1:], [{"name": "Rare", "items": [{"name": "New", "href": "new.md"}]}])

    def test_a_linked_source_file_becomes_a_page_and_code_stays_unchanged(self) -> None:
        code = "```\na[0](b)\n```\n`c[0](d)` "

        stage = self.stage({"docs/jobs.md": code + "[`A`](../A.cs) [B](../A.cs)", "A.cs": "class A;"})

        links = "[`A`](../source/A.cs.md) [B](../source/A.cs.md)"
        self.assertEqual((stage / "docs/jobs.md").read_text(), code + links)
        self.assertIn("class A;", (stage / "source/A.cs.md").read_text())


if __name__ == "__main__":
    unittest.main()
