# Publishes a release when a tag such as v0.1.0 is pushed. docs/releases.md lists the secrets that it needs.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - run: sudo apt-get update && pip install build setuptools wheel
      - run: .ci/run
      - run: deploy/release/release.sh "${GITHUB_REF_NAME#v}" && mv "artifacts/release/${GITHUB_REF_NAME#v}" release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: release

  publish:
    needs: build
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: write
      packages: write
    env:
      IS_PREVIEW: ${{ contains(github.ref_name, '-') }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 22
          registry-url: https://registry.npmjs.org
      - run: sha256sum --check SHA256SUMS
      - name: NuGet
        run: dotnet nuget push "nuget/*.nupkg" --source https://api.nuget.org/v3/index.json --api-key "$KEY" --skip-duplicate
        env:
          KEY: ${{ secrets.NUGET_API_KEY }}
      - name: npm
        run: npm publish ./npm/*.tgz --tag "$([ "$IS_PREVIEW" = true ] && echo next || echo latest)"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
      - name: PyPI
        run: pipx run twine upload --skip-existing python/*
        env:
          TWINE_USERNAME: __token__
          TWINE_PASSWORD: ${{ secrets.PYPI_TOKEN }}
      - name: Container image
        run: |
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          skopeo copy "oci-archive:$(echo oci/*.oci.tar)" "docker://ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Archives
        run: gh release create "$GITHUB_REF_NAME" archives/* SHA256SUMS --generate-notes --prerelease="$IS_PREVIEW"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
