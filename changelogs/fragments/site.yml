minor_changes:
  - pve_base - Sets an APT proxy and the site's CA certificates before the first package is installed.
  - pve_security - Manages the administrators' SSH keys and an optional hardening profile. A change that locks the controller out is
    rolled back.
  - pve_host_kernel, pbs_server_kernel - Pin a kernel. With any pin, ``upgrade.yml`` no longer reboots for a newer one.
  - pve_report - Lists administrators without a second factor, tokens without an expiry, and undeclared users and ACL entries.
