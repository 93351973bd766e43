---
# The image for AWX: ansible-builder build --tag proxmox-ee
# It has no collections. They come from collections/requirements.yml, as in a shell.
version: 3
images:
  base_image: {name: "fedora:44"}
dependencies:
  python_interpreter: {package_system: python3.15, python_path: /usr/bin/python3.15}
  ansible_core: {package_pip: "ansible-core==2.22.1"}
  ansible_runner: {package_pip: ansible-runner}
  python: requirements.txt
  system:
    - openssh-clients [platform:rpm]
    - openssh-client [platform:dpkg]
    - xorriso
    - zstd
