version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      maven-plugins:
        patterns: ['*-plugin']
    ignore:
      # pom.xml says why it is pinned.
      - dependency-name: io.etcd:jetcd-core
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
  - package-ecosystem: pip
    directory: /docs/site
    schedule:
      interval: monthly
    ignore:
      - dependency-name: mkdocs
        update-types: ['version-update:semver-major']
