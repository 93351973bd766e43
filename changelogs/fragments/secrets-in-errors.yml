security_fixes:
  - A token for NetBox or for Proxmox's API that had a line end was printed in the error, as was a login in the URL of NetBox or of a
    keyring. The line end is now dropped. Replace secrets that are in the logs of such failed runs.
