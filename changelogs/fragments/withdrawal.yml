---
breaking_changes:
  - Access - an ACL entry, token, group membership or firewall rule that you edit or delete ends with the next run, and a deleted
    user is disabled. To keep one, list it in ``pve_untracked``. To withdraw a whole list, set it to ``[]`` instead of deleting
    it.
  - Access - forgotten access comes to light. What you deleted from the inventory before this release stays, but fails
    ``verify.yml``. Paste the lines that ``site.yml`` prints, to remove it or to hand it over.
  - Drift - no leftover goes unnoticed, because ``pve_plan_fail`` also reports an object that the inventory no longer declares.
    Set ``state`` to ``absent``, or list it in ``pve_untracked``.
  - Records - an inventory cannot remove the access or the members of a similar one. If you apply one inventory from AWX and from
    a checkout, or from copies outside of Git, set ``pve_inventory_name`` before your next edit.
  - Git - an old checkout cannot undo an applied commit, for example by restoring revoked access. Pull, or pass the
    ``pve_superseded_commits`` that the message prints.
  - pve_security - a key that you delete from ``pve_security_ssh_keys`` stops working for root, even if ``authorized_keys`` has
    it, too. Keep the controller's key in the list.
  - pve_security - a run fails if the rest of sshd's configuration would still accept a revoked key or root's password. Remove or
    move the line that the message names.
  - Validation - a mistyped entry of ``pve_untracked`` cannot get its object withdrawn. Correct the entry that the error names.
  - Resource modules - a setting that an older node would misread is refused while a node is offline. Set it when all are online.
