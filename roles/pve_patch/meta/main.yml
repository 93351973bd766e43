---
galaxy_info:
  author: The baremetal.proxmox authors
  description: Write manual changes as a patch for the inventory
  license: GPL-3.0-or-later
  min_ansible_version: "2.17"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
