"""The client of Proxmox Backup Server. Its package has only this directory, so it imports nothing else of the stand-in."""
