# .ci/site builds this site. docs_dir has only the Javadoc; hooks.py adds the pages from the source tree.
site_name: Jangada
docs_dir: ../../target/site-input
site_dir: ../../target/site
use_directory_urls: false
hooks: [hooks.py]
extra_css: [assets/site.css]
extra: {polyfills: [search/offline.js]}

# A folder stands for its pages, in the order in which its README.md links to them.
# If that page has a table of tasks, each row becomes a section of the menu.
nav:
  - Overview: [README.md, docs/concepts.md, docs/trust.md, SECURITY.md, docs/performance.md, docs/upgrading.md,
               CHANGELOG.md, examples/README.md, docs/README.md]
  - Library: docs/library/
  - Server: docs/server/
  - Labs: testing/labs/
  - Contributing: [CONTRIBUTING.md, ARCHITECTURE.md, docs/internals/]
  - Javadoc: javadoc/index.html

not_in_nav: javadoc/
validation: {omitted_files: warn, absolute_links: warn, unrecognized_links: warn, anchors: warn}

plugins:
  - search:
      fields: {title: {boost: 20}}  # By default, one word in a title outweighs all words of a query in the text.

theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.indexes, content.code.copy]

markdown_extensions:
  - sane_lists
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # GitHub's anchors
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ''}
