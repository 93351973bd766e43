---
pve_patch_file: inventory.patch
pve_patch_adopt: []
