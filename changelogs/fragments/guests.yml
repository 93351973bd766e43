---
security_fixes:
  - >-
    vm - the ``cipassword`` of a new VM was stored in clear, in its configuration, its cloud-init drive and its backups. It is now
    hashed, and a run on a node warns of listed VMs that are affected. Give each a new password, run once with
    ``update_password: always``, then stop and start it. Old backups and snapshots keep the old password.
  - >-
    vm - a new clone gets its own ``cipassword`` if its source has one, too. Existing clones still have that of their source, until
    a run with ``update_password: always``.
minor_changes:
  - guest_image - unpacks compressed disk images, and takes a cloud image named ``.img``.
  - vm, container - a template on a local storage can be cloned to any node.
  - >-
    vm - new volumes on file storages are ``qcow2``, so that the VM has snapshots. Set ``format: raw`` on the volume or the storage
    for raw files. An imported VM gets the CPU type and SCSI controller of other new VMs if its source names none.
bugfixes:
  - >-
    pve_guest - the cloud-init drive of a new VM is ``scsi30``, where cloud kernels find it on ``q35``, too. A plan of 0.3.0 that
    creates such a VM has to be approved again.
  - vm, container - a run during a backup no longer fails, or tries to shut down a stopped VM. A change waits for the backup.
  - vm - the sizes of TPM states and EFI disks are not compared, and a size that a storage has rounded up is accepted.
  - New guests, images and migrations avoid a node on which their storage is not active.
  - A move of volumes and a drain name the unused disks that keep a guest on its node.
  - guest_drill - a VM without a guest agent is no longer said not to boot.
