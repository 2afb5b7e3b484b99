# Publishes a release when a tag such as v0.1.0 is pushed. docs/develop/releases.md describes the setup.
# A start by hand is a rehearsal: it builds and tests the same files, and publishes nothing.
# Each step of publishing skips what is already public, so a failed job can be run again.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

concurrency: release-${{ github.ref }}

jobs:
  version:
    runs-on: ubuntu-24.04
    outputs:
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # A rehearsal takes the version of the source. release.sh accepts no suffix -dev.
      - id: version
        run: |
          tag=$GITHUB_REF_NAME
          if [ "$GITHUB_EVENT_NAME" != push ]; then
            tag=$(sed -n 's|.*<Version>\(.*\)</Version>.*|v\1|p' Directory.Build.props)
            tag=${tag/%-dev/-alpha.0}
          fi
          deploy/release/check-tag.sh "$tag"
          echo "version=${tag#v}" >> "$GITHUB_OUTPUT"

  # These Linux runners have the oldest available glibc. NativePlatform.cs names the version that the program needs.
  native:
    needs: version
    strategy:
      matrix:
        include:
          - { platform: linux-x64, runner: ubuntu-22.04 }
          - { platform: linux-arm64, runner: ubuntu-22.04-arm }
          - { platform: win-x64, runner: windows-2025 }
          - { platform: osx-arm64, runner: macos-15 }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: deploy/release/native-node.sh "$TARGET" "native/$TARGET" "-p:Version=$RELEASE"
        shell: bash
        # MSBuild would take a variable PLATFORM for its property Platform.
        env:
          TARGET: ${{ matrix.platform }}
          RELEASE: ${{ needs.version.outputs.version }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: native-${{ matrix.platform }}
          path: native
          overwrite: true

  build:
    needs: [version, native]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.12"
      - uses: anchore/sbom-action/download-syft@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
        id: syft
      - run: sudo apt-get update && pip install build setuptools wheel
      - name: Allow the network namespaces of the delivery tests
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: native-*
          path: artifacts/native
          merge-multiple: true
      - run: deploy/release/release.sh "$RELEASE" && mv "artifacts/release/$RELEASE" release
        env:
          RELEASE: ${{ needs.version.outputs.version }}
          NATIVE_NODES: artifacts/native
          SYFT: ${{ steps.syft.outputs.cmd }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: release
          overwrite: true

  windows:
    uses: ./.github/workflows/windows.yml

  # A rehearsal skips these tests, which take hours. long.yml can be started separately.
  long:
    if: github.event_name == 'push'
    uses: ./.github/workflows/long.yml
    with:
      release: true

  audit:
    uses: ./.github/workflows/audit.yml

  publish:
    if: github.event_name == 'push'
    needs: [build, windows, long, audit]
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: write
      packages: write
      id-token: write
    env:
      IS_PREVIEW: ${{ contains(github.ref_name, '-') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: source
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: sha256sum --check SHA256SUMS && echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - name: Sign in to NuGet
        id: nuget
        uses: NuGet/login@8d196754b4036150537f80ac539e15c2f1028841 # v1.2.0
        with:
          user: ${{ vars.NUGET_USER }}
      - name: npm
        run: |
          [ "$(npm view "time-machine-client@$VERSION" version)" = "$VERSION" ] ||
            npm publish ./npm/*.tgz --tag "$([ "$IS_PREVIEW" = true ] && echo next || echo latest)"
      - name: PyPI
        uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: python
          skip-existing: true
      - name: NuGet
        run: dotnet nuget push "nuget/*.nupkg" --source https://api.nuget.org/v3/index.json --api-key "$KEY" --skip-duplicate
        env:
          KEY: ${{ steps.nuget.outputs.NUGET_API_KEY }}
      - name: Container image
        run: |
          image=docker://ghcr.io/${GITHUB_REPOSITORY,,}:$VERSION
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          skopeo inspect --raw "$image" || skopeo copy "oci-archive:$(echo oci/*.oci.tar)" "$image"
          skopeo inspect --raw "$image"
        env:
          GH_TOKEN: ${{ github.token }}
      # NuGet validates a package before it lists it, so this waits for up to an hour.
      - name: Check that each package has arrived
        run: >-
          source/deploy/release/check-published.sh . "$VERSION"
          https://api.nuget.org/v3-flatcontainer https://registry.npmjs.org https://pypi.org/simple 3600
      # The release stays a draft until everything else is public.
      - name: Archives, chart and bills of materials
        run: |
          # Downloads have no folders, so they need their own list of checksums.
          mkdir downloads
          cp archives/* helm/* sbom/* downloads
          (cd downloads && sha256sum -- *) > SHA256SUMS
          tag=$GITHUB_REF_NAME
          gh release view "$tag" || gh release create "$tag" --draft --verify-tag --generate-notes --prerelease="$IS_PREVIEW"
          is_draft=$(gh release view "$tag" --json isDraft --jq .isDraft)
          if [ "$is_draft" = true ]; then
            gh release upload "$tag" downloads/* SHA256SUMS --clobber
            gh release edit "$tag" --draft=false
          fi
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
