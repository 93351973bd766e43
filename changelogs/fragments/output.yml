---
minor_changes:
  - In AWX, a job ends with its changes, messages and errors, in check mode too. If the project has your own ``ansible.cfg``, add
    ``callbacks_enabled = baremetal.proxmox.summary``. Do not set ``ANSIBLE_STDOUT_CALLBACK`` in AWX, because it breaks project syncs.
  - A warning, note or error that several hosts have in common is shown once, with these hosts.
  - With ``-v``, a step names its module.
bugfixes:
  - The callback ``phases`` shows the value of ``debug`` with ``var``, and the whole output of a crashed module.
