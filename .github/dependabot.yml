# docs/develop/releases.md says what an update needs besides its pull request.
version: 2

updates:
  - package-ecosystem: nuget
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      nuget:
        update-types: [minor, patch]
        # The job stores depend on its file format, so its updates come alone.
        exclude-patterns: [ZoneTree]
    ignore:
      # MassTransit 9 needs a paid licence.
      - dependency-name: MassTransit*
        update-types: ["version-update:semver-major"]

  - package-ecosystem: npm
    directories: [/, /.ci/linters, /Api/Clients/TypeScript, /Api/Console, /docs/site, /tests/**/*]
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    versioning-strategy: increase-if-necessary
    groups:
      npm:
        update-types: [minor, patch]
    ignore:
      # The types are those of the oldest Node that the client supports.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: pip
    directories: [/.ci/linters, /Api/Clients/Python]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    versioning-strategy: increase-if-necessary

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions:
        patterns: ["*"]
