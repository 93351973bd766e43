---
bugfixes:
  - A running virtual rack that goes from Proxmox VE 9.2 to 9.3 is offered the new packages, whichever were built first.
