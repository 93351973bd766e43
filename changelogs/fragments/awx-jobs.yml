---
bugfixes:
  - >-
    pve_backup - no encryption key is generated if it could not be kept, as in AWX or with an empty key file. If AWX has set up
    your backups, the only copy of the key is ``/etc/pve/priv/storage/ID.enc``. Save it now.
  - AWX surveys have no defaults, because they overrode the inventory. Run ``awx.yml`` again to update the job templates.
  - >-
    pve_install - in an execution environment, which forgets ``known_hosts``, a machine that is off is only installed with
    ``pve_install_reinstall`` and ``pve_allow_reinstall``.
  - The guide to recovering a lost cluster restores the guests before ``site.yml`` creates empty ones.
minor_changes:
  - pve_backup - key files may be encrypted with Ansible Vault.
  - The validation warns if a job in AWX does not check SSH host keys.
deprecated_features:
  - backup_definitions - the option ``tokens`` works again, but is deprecated. Use ``accounts``.
