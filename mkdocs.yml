# The documentation site: `mkdocs serve` previews it, and `mkdocs build` writes it to target/site.
# The site contains only docs/, so pages name other repository files by path instead of linking to them.
site_name: Pando
site_description: A Raft library for Java
site_dir: target/site
use_directory_urls: false # Links also work when the site is opened from disk.
theme:
  name: mkdocs
  highlightjs: false # It would be loaded from a CDN.
nav:
  - Home: README.md
  - Start here:
      - guide/getting-started.md
      - The log:
          - guide/log.md
          - guide/cluster.md
      - A service:
          - guide/tutorial.md
          - guide/tutorial-testing.md
          - guide/tutorial-running.md
          - guide/tables.md
          - guide/serving.md
          - guide/spring-boot.md
          - guide/deploying.md
      - A JDBC URL: guide/jdbc.md
  - Further basics:
      - guide/services.md
      - guide/transactions.md
      - guide/concepts.md
      - guide/errors.md
      - guide/recipes.md
      - guide/sqlite.md
      - guide/sql-libraries.md
      - guide/coming-from.md
  - Advanced:
      - guide/witness.md
      - guide/groups.md
      - guide/testing.md
      - guide/on-heap.md
      - guide/sqlite-on-store.md
      - guide/upgrading-applications.md
      - guide/state-machines.md
      - guide/application-code.md
      - guide/on-disk.md
      - guide/rocksdb.md
      - guide/libraries.md
      - guide/extending.md
  - Operations:
      - operations/running.md
      - operations/options.md
      - operations/deployment.md
      - operations/upgrading.md
      - operations/groups.md
      - operations/security.md
      - operations/monitoring.md
      - operations/backup.md
      - operations/recovery.md
      - operations/fleet-recovery.md
  - Reference:
      - reference/cli.md
      - reference/configuration.md
      - reference/http.md
      - reference/metrics.md
      - reference/access.md
      - reference/launcher.md
      - reference/scripting.md
      - reference/capacity.md
      - reference/members.md
      - reference/clients.md
      - reference/services.md
      - reference/slow-calls.md
      - reference/state-machines.md
      - reference/halts.md
      - reference/divergence.md
      - reference/stores.md
      - reference/tables.md
      - reference/sql.md
      - reference/migrations.md
      - reference/jdbc.md
      - reference/recipes.md
      - reference/spring-boot.md
      - reference/storage-format.md
      - reference/wire-format.md
      - performance.md
  - Internals:
      - internals/architecture.md
      - internals/protocol.md
      - internals/membership.md
      - internals/snapshots.md
      - internals/transactions.md
      - internals/driver.md
      - internals/repair.md
      - internals/witnesses.md
      - internals/hosts.md
      - internals/journal.md
      - internals/fleet.md
      - internals/disasters.md
      - internals/testing.md
      - internals/decisions.md
      - Releasing and protocol levels: releasing.md
