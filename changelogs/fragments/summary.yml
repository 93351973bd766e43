---
release_summary: |
  Some fixes ask you to act. The sections below have the details.

  - **Before you update**, move keys and other files of yours out of the directory ``playbooks`` of the installed collection. An update
    deletes it. This concerns paths with ``playbook_dir``.
  - Give VMs that were created with ``cipassword`` a new password. It was stored in clear, and clones kept that of their source.
  - Replace tokens and logins that a failed run has printed: those with a line end, and those in the URL of NetBox or of a keyring.
  - If sshd has ``Match`` blocks, or you have revoked several keys on one line, check them and run ``security.yml``.
  - If you have copied the two backup jobs of the example, give them one retention. They prune each other's backups.
  - If your syslog server expects plain lines over TLS, set ``framing: newline``.
  - In a gathered inventory, remove ``bridge_vids`` and ``bond_miimon`` from interfaces that should stay without them.
  - In AWX, copy templates to which you have added questions or variables. Then update the image, and run ``awx.yml`` again.

  Run ``validate.yml`` and ``plan.yml`` before ``site.yml``.

  The collection now writes a whole project for a shell, Molecule and AWX, installs machines over the network, and warns of settings
  that defeat each other. ``verify.yml``, the watch and the report share their checks, and ``accept.yml`` fails more bad hardware.
