# Runs the parts of .ci/long side by side: each night, on request, and for release.yml.
name: long

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      release:
        description: Give each run its full length
        type: boolean
        default: false
  workflow_call:
    inputs:
      release:
        description: Give each run its full length
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [seeds, mutants, chaos, routines, delivery, resources, soak, manual, decade, storage, timers, native,
          upgrade, workers, reminders, console, issuers, aspire, suite, guards, installations, site]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The upgrade builds the commit of the last release.
          fetch-depth: 0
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
      - name: Install setuptools, which this Python lacks
        run: pip install setuptools
      - name: Allow the network namespaces of the run with cut links
        if: matrix.part == 'chaos'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/long ${{ matrix.part }} ${{ inputs.release && '--release' || '' }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: logs-${{ matrix.part }}
          path: artifacts/long/**/*.log
          if-no-files-found: ignore
          overwrite: true

  # Its recipes depend on the versions of Wine and of the C++ library in Debian 12.
  platforms:
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates curl git libicu72 procps
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: .ci/long platforms

  # The outbox on SQL Server. The server exists only for this job, so its password is no secret.
  sqlserver:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    services:
      sqlserver:
        image: mcr.microsoft.com/mssql/server:2022-latest
        env:
          ACCEPT_EULA: "Y"
          MSSQL_SA_PASSWORD: Only-for-tests-1
        ports:
          - 1433:1433
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -U sa -P Only-for-tests-1 -Q 'SELECT 1'"
          --health-interval 5s --health-retries 60
    env:
      OUTBOX_SQL_SERVER: Server=127.0.0.1;User Id=sa;Password=Only-for-tests-1;TrustServerCertificate=true
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: .ci/long sqlserver

  # It needs root and cgroup v1, and GitHub's runners have only v2. The variable names the label of your own runner.
  deployment:
    if: vars.DEPLOYMENT_RUNNER != ''
    runs-on: ${{ vars.DEPLOYMENT_RUNNER }}
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The upgrade builds the commit of the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: .ci/long deployment
