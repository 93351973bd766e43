# yaml-language-server: $schema=../../../collections/ansible_collections/baremetal/proxmox/schemas/variables.json
---
# Encrypt each value, not this file: AWX cannot read an inventory with an encrypted file. See README.md.
