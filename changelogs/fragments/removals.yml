bugfixes:
  - token - Removing a token also removes its ``secret_file``, if the file still holds the secret of that token.
  - vm, container - If a confirmation in ``allow_remove`` or ``allow_rebuild`` names a guest whose VMID another guest has taken,
    the error advises deleting the old lines. It no longer offers the line that would destroy the other guest.
