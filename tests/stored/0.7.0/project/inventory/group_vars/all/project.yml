# yaml-language-server: $schema=../../../collections/ansible_collections/baremetal/proxmox/schemas/variables.json
---
# Keep settings in other groups: AWX never forgets a variable of the group all.

# This repository, wherever it is checked out. Start the paths of your files with it.
project_dir: "{{ ansible_config_file | dirname }}"

# AWX checks no SSH host keys without this. Put them into files/known_hosts first.
# ansible_host_key_checking: true
