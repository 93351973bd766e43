---
# The image for AWX, with the collection of this clone: ansible-builder build --tag proxmox-ee
version: 3
images:
  base_image: {name: fedora:44}
dependencies:
  python_interpreter: {package_system: python3.15, python_path: /usr/bin/python3.15}
  ansible_core: {package_pip: "ansible-core>=2.22.1"}
  ansible_runner: {package_pip: ansible-runner}
  # It brings its own lists of Python and system packages
  galaxy:
    collections:
      - {name: ./proxmox, type: dir}
additional_build_files:
  - {src: galaxy.yml, dest: proxmox}
  - {src: LICENSE, dest: proxmox}
  - {src: README.md, dest: proxmox}
  - {src: requirements.txt, dest: proxmox}
  - {src: bindep.txt, dest: proxmox}
  - {src: meta, dest: proxmox/meta}
  - {src: playbooks, dest: proxmox/playbooks}
  - {src: plugins, dest: proxmox/plugins}
  - {src: roles, dest: proxmox/roles}
