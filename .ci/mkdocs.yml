# The documentation as a web site; see .ci/site.
site_name: dolc and enr
docs_dir: ../docs
site_dir: ../build-site/site
theme:
  name: mkdocs
  highlightjs: false # it would be loaded from another host
nav:
  - Home: README.md
  - Install: install.md
  - DOL: dol/README.md
  - Playground: playground/index.html
  - Standard library: stdlib/index.html
  - enr: enr/README.md
  - Glossary: glossary.md
