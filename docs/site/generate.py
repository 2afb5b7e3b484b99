"""Generates the site in artifacts/site/html. Run it through build.sh, which installs the tools."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

from navigation import Entry, navigation_of
from pages import Pages, SiteError, write
from references import add_rest, dotnet_settings
from search import improve_index, simplify_queries

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TOP_BAR = [
    Entry(name="Manual", href="docs/"),
    Entry(name=".NET reference", href="reference/dotnet/", topicHref="reference/dotnet/TimeMachine.Client.yml"),
    Entry(name="REST reference", href="reference/rest/index.md"),
]


def files_of(root: Path) -> set[str]:
    """Includes new files that are not yet committed."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=root, encoding="utf-8").split("\0")
    return {name for name in names if (root / name).is_file()}


def add_manual(root: Path, files: set[str], stage: Path) -> None:
    # JSON is valid YAML.
    write(stage / "docs/toc.yml", json.dumps(navigation_of(root, files)))
    Pages(root, files, stage).copy_all()
    shutil.copytree(HERE / "template", stage / "template")
    shutil.copy(HERE / "docfx.json", stage)
    shutil.copy(ROOT / "Api/Console/wwwroot/icon.svg", stage)


def run_docfx(verb: str, settings: Path) -> None:
    """DocFX reports a broken link as a warning."""
    command = ["dotnet", "docfx", verb, str(settings), "--warningsAsErrors", "--logLevel", "warning"]
    result = subprocess.run(command, cwd=HERE, capture_output=True, encoding="utf-8", check=False)
    if result.returncode != 0:
        raise SiteError(f"docfx {verb}\n{result.stdout}{result.stderr}")


def main() -> None:
    site = ROOT / "artifacts/site"
    stage = site / "stage"
    if site.exists():
        shutil.rmtree(site)
    add_manual(ROOT, files_of(ROOT), stage)
    add_rest(ROOT, stage)
    write(stage / "toc.yml", json.dumps(TOP_BAR))
    write(stage / "metadata.json", json.dumps({"metadata": [dotnet_settings(ROOT)]}))
    run_docfx("metadata", stage / "metadata.json")
    run_docfx("build", stage / "docfx.json")
    improve_index(site / "html/index.json", stage)
    simplify_queries(site / "html/public/search-worker.min.js")
    print(f"{len(list(site.glob('html/**/*.html')))} pages are in {site / 'html'}")


if __name__ == "__main__":
    try:
        main()
    except SiteError as error:
        sys.exit(f"FAILED: {error}")
