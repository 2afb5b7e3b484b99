# Runs the parts of .ci/long side by side: each night, on request, and for release.yml.
name: long

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [seeds, mutants, chaos, upgrade, workers, clients, reminders, aspire]
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade builds the commit of the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - name: Allow the network namespaces of the run with cut links
        if: matrix.part == 'chaos'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/long ${{ matrix.part }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: artifacts/long/**/node.log
          if-no-files-found: ignore
          overwrite: true
