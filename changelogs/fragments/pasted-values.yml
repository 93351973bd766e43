---
bugfixes:
  - The validation refuses passwords and serial numbers that an INI inventory changes, such as ``12E45`` or ``1234#abc``.
  - The validation warns of keys in ``pve_guest_defaults`` that have no effect, such as ``preset``.
  - pve_install - an empty ``pve_install_known_hosts`` is refused, because a node that is off would count as a bare machine.
