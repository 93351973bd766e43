---
breaking_changes:
  - Secrets - a password, token or keyring that you change in the inventory is applied, so a leaked one stops working. Check that
    the vault is current before the first run, or set ``update_password`` to ``on_create`` in an item that should keep its own.
  - Secrets - a changed password of a ``pam`` user is refused in a cluster, because the old one would keep working on all other
    nodes. Set it with ``passwd`` on each node first.
  - Secrets - no run replaces a secret with a random one. Give a password that is drawn anew each time, or a hash without a fixed
    salt, ``update_password`` with ``on_create``.
  - Realms - passwords do not reach an unverified directory server. A new realm gets ``ldaps`` and ``verify``, and an existing one
    without them fails ``verify.yml`` and is not changed. Set both, or set ``mode`` to ``ldap`` or ``verify`` to ``false``.
  - Resource modules - a successful run means that the given value is in effect. It fails if Proxmox has stored another one. Write
    the value as ``gathered`` shows it.
minor_changes:
  - Validation - warns about an API token that has no role.
