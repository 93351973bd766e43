---
bugfixes:
  - >-
    Boolean variables from ``-e``, INI inventories and surveys mean the same as in YAML. The text ``false`` counted as true, so
    ``-e pve_allow_reinstall=false`` could install over a running machine, and ``-e pve_certificate_absent=false`` removed the
    certificate with ansible-core 2.17.
  - "The validation also detects a firewall lockout if the firewall is enabled with ``enable: 1`` or a text."
