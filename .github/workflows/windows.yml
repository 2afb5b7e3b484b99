# The only tests on Windows itself, for ci.yml and release.yml.
name: windows

on:
  workflow_call:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  clients:
    runs-on: windows-2025
    timeout-minutes: 45
    env:
      RunAnalyzers: "false"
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
      - name: The .NET clients
        run: dotnet test -c Release --project tests/Clients.Tests
      - name: The local node
        if: ${{ !cancelled() }}
        run: >-
          dotnet test -c Release --project tests/Silo.Tests --fail-skips on
          --filter-class '*.LocalRestartTests' '*.LocalRefusalTests'
      - name: The TypeScript client
        if: ${{ !cancelled() }}
        working-directory: Api/Clients/TypeScript
        run: npm ci && npm test
      - name: The Python client
        if: ${{ !cancelled() }}
        working-directory: Api/Clients/Python
        run: python -m unittest

  first-job:
    runs-on: windows-2025
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - name: The README's commands, a backup and a repair
        run: tests/Platforms/rehearse.sh
