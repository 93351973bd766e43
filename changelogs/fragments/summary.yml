---
release_summary: >-
  Adds guests, installation through BMCs, rolling upgrades, plans with approval, and reports. Released names keep working.
  Before you upgrade, read the porting guide below. Then run ``validate.yml`` and ``plan.yml`` before ``site.yml``.
