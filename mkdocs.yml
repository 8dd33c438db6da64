# The manual as a site: "mkdocs build --strict" writes it to site/, and "mkdocs serve" previews it.
site_name: holdfast
site_description: Audit and harden Proxmox VE fleets over SSH
theme:
  # Debian 12's copy of the theme readthedocs lacks scripts that it needs.
  name: mkdocs
  # The theme would load it from another server.
  highlightjs: false
nav:
  - Overview: index.md
  - Guides:
      - guides/install.md
      - Tutorial: guides/tutorial.md
      - guides/one-server.md
      - guides/fleet.md
      - guides/harden.md
      - guides/firewall.md
      - guides/cis.md
      - guides/quorum.md
      - guides/patch-night.md
      - guides/nightly-scans.md
      - guides/team.md
      - guides/pipeline.md
      - guides/sites.md
      - guides/nodes.md
      - guides/access-and-tokens.md
      - guides/vulnerabilities.md
      - guides/audit.md
      - guides/write-a-check.md
      - guides/recover.md
      - guides/troubleshooting.md
      - guides/upgrade.md
      - guides/remove.md
  - Reference:
      - reference/concepts.md
      - Commands: reference/commands.md
      - Checks: reference/checks/README.md
      - reference/policy.md
      - Exit codes: reference/exit-codes.md
      - reference/settings.md
      - reference/inventory.md
      - reference/discovery.md
      - reference/scanning.md
      - reference/baselines.md
      - reference/frameworks.md
      - reference/vulnerabilities.md
      - reference/schedule.md
      - reference/reports.md
      - reference/notifications.md
      - reference/history.md
      - reference/fixes.md
      - reference/on-a-node.md
      - reference/policy-changes.md
      - reference/quorum.md
      - reference/maintenance.md
      - reference/backups.md
      - reference/access.md
      - reference/access-changes.md
      - reference/check-files.md
      - reference/facts.md
      - reference/limits.md
  - changelog.md
  - Internals:
      - internals/architecture.md
      - internals/adr/0001-key-exchange.md
      - internals/adr/0002-unsigned-bouncycastle.md
      - internals/adr/0003-launcher-cache.md
      - internals/adr/0004-migrations.md
      - internals/adr/0005-hand-written-plumbing.md
