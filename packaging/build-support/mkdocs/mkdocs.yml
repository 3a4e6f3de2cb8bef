# packaging/build-support/site builds this site. hooks.py derives the navigation from docs/index.md.
site_name: Pleach
docs_dir: ../../../target/docs-source
site_dir: ../../../target/docs-site
use_directory_urls: false
hooks: [hooks.py]
not_in_nav: "*"
validation:
  anchors: warn
theme:
  name: material
  font: false
  features: [content.code.copy]
markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}
