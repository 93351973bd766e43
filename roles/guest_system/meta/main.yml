---
galaxy_info:
  author: The baremetal.proxmox authors
  description: Configure the operating system of a guest
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
dependencies: []
