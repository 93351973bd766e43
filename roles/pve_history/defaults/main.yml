---
pve_history_runs: 20
