# Build the site with .ci/site, which builds the Javadoc first.
site_name: Distributed locks for Spring Boot
site_dir: target/site
copyright: Apache License 2.0
use_directory_urls: false # the pages also work without a web server

theme:
  name: material
  font: false
  icon:
    logo: material/lock
  features: [content.code.copy, navigation.footer, navigation.sections, search.highlight]
  palette:
    - { media: '(prefers-color-scheme: light)', scheme: default }
    - { media: '(prefers-color-scheme: dark)', scheme: slate }
extra_css: [site/extra.css]
plugins:
  - search:
      separator: '[\s\-.,:=()@#]+' # finds "lease-time" in lock.lease-time=30s
hooks: [docs/site/hooks.py]

exclude_docs: |
  /model/*
  !/model/README.md
  /site/*
  !/site/extra.css
not_in_nav: |
  /adr/0*.md
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - tables
  - toc: { permalink: true }
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - { name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format '' }

nav:
  - Home: README.md
  - Start:
      - getting-started.md
      - efficiency-or-correctness.md
      - backends.md
      - sample.md
  - Locking:
      - names.md
      - waiting.md
      - holding.md
      - transactions.md
      - fencing.md
      - asynchronous-methods.md
      - locks-in-code.md
  - Jobs:
      - scheduled-jobs.md
      - leader-election.md
  - How to:
      - recipes.md
      - testing.md
      - migration.md
      - troubleshooting.md
  - Operate:
      - operations.md
      - stacks.md
      - operations/redis.md
      - operations/redis-quorum.md
      - operations/zookeeper.md
      - operations/etcd.md
      - operations/mongodb.md
      - operations/database.md
      - Other SQL databases: operations/other-databases.md
  - Reference:
      - annotations.md
      - what-the-annotation-changes.md
      - configuration.md
      - Javadoc: api/index.html
      - Dependencies: dependencies.md
      - limits.md
      - versions.md
      - glossary.md
  - Background:
      - Comparison: comparison.md
      - reliability.md
      - performance/README.md
      - how-it-works.md
      - new-backend.md
      - adr/README.md
      - model/README.md
