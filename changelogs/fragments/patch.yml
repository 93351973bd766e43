---
minor_changes:
  - The new ``patch.yml`` playbook generates a patch that brings your inventory in line with manual changes to the cluster.
  - Validation warns if the collection has not been reinstalled after its pin in ``collections/requirements.yml`` changed.
bugfixes:
  - pve_gather - nothing is written if the gathered files would hide files of an existing inventory, or make it invalid.
  - >-
    pve_gather - a new project no longer overrides ``-u`` and ``--private-key``, and does not refer to an SSH key in the home
    directory of the user who generated it. In an existing project, remove ``ansible_user`` and ``ansible_ssh_private_key_file``
    from the inventory to get the same result.
