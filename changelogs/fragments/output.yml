---
minor_changes:
  - In AWX, a job ends with its changes, messages and errors, in check mode too. If the project has your own ``ansible.cfg``, add
    ``callbacks_enabled = baremetal.proxmox.summary``. Do not set ``ANSIBLE_STDOUT_CALLBACK`` in AWX, because it breaks project syncs.
  - A warning, note or error that several hosts have in common is shown once, with these hosts.
  - With ``-v``, a step names its module.
  - Preflight reports a slow or broken network once, not for each pair of hosts. More than three names that a host cannot
    resolve are one finding.
bugfixes:
  - Plans and runs name what happens, such as ``start the manager`` for a stopped one, ``remove`` for a file, and the return of an
    HA guest after an upgrade. Approved plans of 0.3.0 still match.
  - The callback ``phases`` shows the value of ``debug`` with ``var``, and the whole output of a crashed module.
