---
major_changes:
  - With ``pve_gather_project``, ``new.yml`` and ``gather.yml`` write a whole project that runs in a shell, with Molecule and in AWX.
    See ``docs/project.md``.
minor_changes:
  - Molecule no longer needs a clone. The package ``pve-rehearsal`` installs it, and the collection has the playbooks of the scenario.
  - The validation warns of ``group_vars`` and ``host_vars`` beside your playbook, of unknown and invalid variables on
    ``import_playbook``, of a role that a hook will not find, and of playbooks of another version than the installed collection.
  - AWX loses the order of hosts and keys. The validation warns where it matters. State it with ``pve_cluster_first_node``, and by
    writing ``pve_guest_storages`` and ``pve_upgrade_guests`` as lists.
bugfixes:
  - node_maintenance - ``*`` in ``guests`` and ``pve_upgrade_guests`` only applies to guests that no other entry names. AWX sorts it to
    the front, where it let an upgrade interrupt guests with the rule ``migrate`` or ``keep``.
  - Hooks with relative paths are found in jobs of AWX.
  - The playbooks ``new.yml`` and ``gather.yml`` keep a jump host from the command line or from ``ansible_ssh_args``.
  - With our ``ansible.cfg``, certificates and keys in the directory of an inventory no longer fail the run.
  - A workflow of AWX with hooks refuses a commit that was pushed after its plan.
