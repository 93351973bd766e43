---
galaxy_info:
  author: The baremetal.proxmox authors
  description: Manage users, permissions and API tokens
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
dependencies: []
