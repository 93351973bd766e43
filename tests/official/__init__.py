"""`make official`: from Proxmox's ISO image to a tested cluster on three QEMU machines (docs/official.md)."""
