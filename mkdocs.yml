# The manual as a site: `mkdocs build --strict` writes it to build/site. It has no public address, so site_url and
# repo_url are not set. docs/internals/testing.md, "Links and the site", says how it is checked.
site_name: troupe
site_description: A replicated key-value store whose search finds what you have just written
site_dir: build/site
use_directory_urls: false # so that the pages can also be read without a web server

theme:
  name: material
  font: false # the theme's own come from another host
  logo: repository/console/public/icon.svg
  favicon: repository/console/public/icon.svg
  features: [navigation.sections, navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: white
      accent: indigo
      toggle: {icon: material/weather-night, name: Switch to dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: black
      accent: indigo
      toggle: {icon: material/weather-sunny, name: Switch to light colours}
extra_css: [site/style.css]

plugins:
  - search:
      separator: '[ \n,:;=/.()"-]+' # finds `ttl` in `ttl=5s`; a name with underscores stays whole

hooks:
  - docs/site/linked_files.py
  - docs/site/rendering.py

markdown_extensions:
  - toc: {permalink: true, toc_depth: 4}
  - pymdownx.highlight
  - pymdownx.superfences

# repository/ stands for the root of the repository (docs/site/linked_files.py).
nav:
  - Overview: index.md
  - Start:
      - start/tutorial.md
      - start/concepts.md
      - start/comparison.md
  - Guides:
      - guides/keys.md
      - guides/coordination.md
      - guides/search.md
      - guides/semantic-search.md
      - guides/retrieval.md
      - guides/agents.md
      - guides/collections.md
      - guides/tuning-search.md
      - guides/tenants.md
      - guides/import.md
      - guides/postgres.md
      - guides/console.md
      - guides/etcd.md
      - guides/kubernetes.md
  - Operating:
      - operate/checklist.md
      - operate/install.md
      - operate/sizing.md
      - operate/values-on-disk.md
      - operate/read-replicas.md
      - operate/security.md
      - operate/monitoring.md
      - operate/members.md
      - operate/backups.md
      - operate/recovery.md
      - operate/upgrade.md
      - operate/troubleshooting.md
  - Reference:
      - reference/guarantees.md
      - reference/http.md
      - reference/cli.md
      - reference/queries.md
      - reference/configuration.md
      - reference/limits.md
      - reference/metrics.md
      - reference/etcd.md
      - reference/clients.md
      - The Python client: repository/client/python/README.md
      - The JavaScript client: repository/client/js/README.md
      - reference/cpp.md
      - reference/benchmarks.md
      - repository/CHANGELOG.md
      - Security policy: repository/SECURITY.md
  - Internals:
      - repository/CONTRIBUTING.md
      - internals/architecture.md
      - internals/queues.md
      - internals/ranking.md
      - internals/formats.md
      - internals/testing.md
      - internals/glossary.md
      - internals/decisions/README.md
