bugfixes:
  - pve_patch - The patch includes manual changes to settings that a guest only gets at its creation, such as the CPU type, the
    boot order, the model of an interface, or ``backup`` of a disk. It lists the differences that it cannot write, and only says
    "The patch is empty" if there are none.
  - pve_patch - If the memory or the disk size of a guest comes from ``pve_guest_defaults``, the patch sets the new size in the
    guest's entry.
  - pve_patch - Values that Proxmox adds itself, such as ``ms-cert`` of an EFI disk or the console mode of an OCI container, are
    no longer taken for manual changes.
  - pve_patch - Removing the last entry of ``networks`` no longer leaves an empty table, which also removed ``net0`` from the entry.
  - pve_patch - New objects on a backup server, such as notification targets, are found even if the inventory has no list of them.
