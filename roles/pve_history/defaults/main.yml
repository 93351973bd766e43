---
pve_history_end: true
pve_history_runs: 20
