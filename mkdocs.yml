# The documentation site. `dev/doc-tests/references site` copies docs/, adds the generated lists, and builds target/site.
# The site contains only docs/, so pages name other repository files by path instead of linking to them.
site_name: Pando
site_description: A Raft library for Java
docs_dir: target/site-source/docs
site_dir: target/site
use_directory_urls: false # Links also work when the site is opened from disk.
validation:
  anchors: warn
theme:
  name: mkdocs
  highlightjs: false # It would be loaded from a CDN.
nav:
  - Home: README.md
  - Start here:
      - guide/log.md
      - guide/tutorial.md
      - guide/jdbc.md
  - Guides:
      - guide/concepts.md
      - guide/cluster.md
      - guide/archive.md
      - guide/testing.md
      - guide/upgrading-applications.md
      - guide/libraries.md
      - guide/services.md
      - guide/tables.md
      - guide/sqlite.md
      - guide/serving.md
      - guide/spring-boot.md
      - guide/recipes.md
      - guide/state-machines.md
      - guide/on-disk.md
      - guide/groups.md
      - guide/coming-from.md
      - performance.md
  - Operations:
      - operations/deployment.md
      - operations/security.md
      - operations/groups.md
      - operations/running.md
      - operations/monitoring.md
      - operations/options.md
      - operations/upgrading.md
      - operations/backup.md
      - operations/recovery.md
      - operations/fleet-recovery.md
  - Reference:
      - reference/cli.md
      - reference/configuration.md
      - reference/http.md
      - reference/metrics.md
      - reference/access.md
      - reference/spring-boot.md
      - reference/members.md
      - reference/services.md
      - reference/sql.md
      - reference/jdbc.md
      - reference/state-machines.md
      - reference/storage-format.md
      - reference/wire-format.md
  - Internals:
      - internals/architecture.md
      - internals/protocol.md
      - internals/fleets.md
      - internals/testing.md
      - internals/decisions.md
      - releasing.md
