---
pve_mapping_state: merged
