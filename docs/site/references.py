"""Prepares the REST reference from the OpenAPI document, and the .NET reference from the built assemblies."""

import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

from pages import SiteError, write

OPENAPI = "Api/Documents/openapi.golden.json"
SWAGGER_FILES = ("swagger-ui.css", "swagger-ui-bundle.js", "swagger-ui-bundle.js.LICENSE.txt", "LICENSE", "NOTICE")
REST_INTRODUCTION = """# REST reference

Each operation links to its parameters, fields and responses. [REST interface](../../docs/rest.md) has the rules that
apply to all of them. To generate a client, download the [OpenAPI document](swagger/openapi.json).
"""


def add_rest(root: Path, stage: Path) -> None:
    """Swagger UI shows the details. The site's search finds the operations through a page that lists them."""
    swagger = stage / "reference/rest/swagger"
    swagger.mkdir(parents=True)
    shutil.copyfile(root / OPENAPI, swagger / "openapi.json")
    shutil.copyfile(root / "docs/site/swagger.html", swagger / "index.html")
    for name in SWAGGER_FILES:
        shutil.copyfile(root / "docs/site/node_modules/swagger-ui-dist" / name, swagger / name)
    write(swagger.parent / "index.md", REST_INTRODUCTION + "\n".join(lines_of_operations(root / OPENAPI)))


def lines_of_operations(openapi: Path) -> Iterator[str]:
    document = json.loads(openapi.read_bytes())
    for tag in document["tags"]:
        yield f"\n## {tag['name']}\n\n{tag['description']}\n\n| Operation | Request |\n| --- | --- |"
        for path, methods in document["paths"].items():
            for method, operation in methods.items():
                if tag["name"] in operation["tags"]:
                    link = f"swagger/index.html#/{quote(tag['name'])}/{operation['operationId']}"
                    yield f"| [{operation['summary']}]({link}) | `{method.upper()} {path}` |"


def dotnet_settings(root: Path) -> dict[str, object]:
    """Returns the settings of `docfx metadata` for the clients and the Orleans contract."""
    projects = sorted([*root.glob("Api/Clients/*/*.csproj"), *root.glob("Grains.Interfaces/*.csproj")])
    assemblies = [root / f"artifacts/bin/{project.stem}/release/{project.stem}.dll" for project in projects]
    for assembly in assemblies:
        if not assembly.exists():
            raise SiteError(f"{assembly.name} is not built. Leave out --no-build.")
    return {
        "src": [mapping_of(assembly) for assembly in assemblies],
        "output": "reference/dotnet",
        "filter": str(root / "docs/site/filter.yml"),
        "disableGitFeatures": True,
    }


def mapping_of(file: Path) -> dict[str, object]:
    return {"src": str(file.parent), "files": [file.name]}
