---
minor_changes:
  - The plan says which settings of a running guest only take effect after a restart, and between which rules a firewall rule
    goes.
  - The plan no longer says that removing mere settings destroys, such as an ACL entry, an empty group, an unused role or a VNet.
    Such a removal still needs an approval. Removing a realm, a group with members or a role in use interrupts, and so does
    disabling a user.
  - The plan says where a signing key or a container template comes from, why a certificate is replaced, which way a sync job
    copies, and which interface takes over an address or a gateway.
bugfixes:
  - A refusal advises adding to a list of consents, such as ``pve_guest_remove``, instead of overwriting it.
  - Warnings no longer hide the ID of a token that is in a variable with a name such as ``team_tokens``.
