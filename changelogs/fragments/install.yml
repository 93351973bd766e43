---
minor_changes:
  - install.yml - ``pve_install_method`` installs machines over the network or from a stick, also without a BMC.
  - install_answer - supports check mode, in which it checks the answer against the image.
bugfixes:
  - >-
    install.yml - refuses before a machine is turned on what the installer would stop at: a NIC with a name of your own and
    without ``match``, a first-boot program that the image lacks, and options that its release does not know. It also refuses
    the image of another product, and a second image for the same product in one run, which replaced the first.
  - install.yml - the answer server also listens on IPv6, and no longer serves the answers that a killed run has left.
  - install.yml - finds a NIC by a PCI address in capitals, and by an alternative name.
  - install.yml - asks the other nodes whether they know a silent machine also with ``--limit``, or if they have no BMC.
