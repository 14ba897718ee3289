version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # These versions are those of the compared libraries.
    exclude-paths: ['bench/others/**']
    groups:
      patches:
        update-types: [patch]
    # docs/internals/dependencies.md has the reasons.
    ignore:
      - dependency-name: org.rocksdb:*
        update-types: ['version-update:semver-major']
      - dependency-name: com.google.protobuf:*
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
