namespace: baremetal
name: proxmox
version: 0.7.0
readme: README.md
authors:
  - The baremetal.proxmox authors
description: Turns a rack of bare machines into a verified Proxmox VE cluster and repairs drift.
license_file: LICENSE
tags: [proxmox, virtualization, cluster, ceph, infrastructure]
dependencies: {}
# A placeholder: Galaxy requires the key, and the project has no public address
repository: https://example.org/baremetal.proxmox
# Files that only developers need, and the package that pip installs
build_ignore:
  - .ansible
  - .ansible-lint
  - .ansible-lint-ignore
  - .ci
  - .git
  - .github
  - .gitignore
  - .hypothesis
  - .python-version
  - .rack
  - .yamllint
  - '*.tar.gz'
  - '*_cache'
  - Makefile
  - changelogs/.plugin-cache.yaml
  - context
  - examples
  - execution-environment.yml
  - inventories/rack
  - molecule/default
  - molecule/eight
  - molecule/metal
  - molecule/shared
  - pyproject.toml
  - rehearsal
  - tests
  - tools
