---
minor_changes:
  - pve_guest, vm, container - warn about each setting that has no effect, such as an address without a cloud-init drive, SSH keys
    that a snippet replaces, or a different storage for an existing disk. They also warn if two guests share an address.
  - pve_guest, vm, container - ``clone`` accepts the unique name of any template in the cluster.
  - pve_guest - validation suggests a VMID for an entry without one.
bugfixes:
  - pve_guest - ``address``, ``address6`` and ``ssh_keys`` of an entry now apply to a VM with the ``windows-11`` or ``appliance``
    preset if it has a cloud-init drive. The plan shows this change for existing VMs.
  - pve_guest - new clones and imported VMs get ``memory`` and ``disk`` from ``pve_guest_defaults``, and a new VM with options
    for ``scsi0`` gets the default ``disk``. Existing guests stay as they are.
  - pve_guest - a new VM that lists a cloud-init drive gets it on the guest's ``storage``, with the default address and SSH keys.
  - pve_guest - the ``iso`` of a new VM is attached to the slot that ``boot`` refers to.
  - pve_guest - ``efidisk`` and ``tpmstate`` no longer disable Secure Boot and TPM 2.0 in a new ``windows-11`` VM.
  - pve_guest - the ``ostemplate`` of an entry takes precedence over the default ``image``.
  - pve_guest - a new clone with ``disk`` or ``disks`` no longer requires the storage ``local-lvm``, unless it adds a volume there.
  - pve_guest - validation explains that a container takes its host name from ``name``, instead of reporting an unknown key.
  - vm - ``boot`` accepts Proxmox's own form, such as ``order=scsi0;ide2``.
  - vm, container - the volumes of a new full clone are placed on the storages that you specify for them.
  - vm, container - a second cloud-init drive, a missing boot device, a smaller disk or a change to ``unprivileged`` is refused
    before the clone is created.
