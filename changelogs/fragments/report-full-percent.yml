---
bugfixes:
  - The HTML report shows a storage or datastore as full above ``pve_alerts_full_percent``, instead of always above 85 percent.
