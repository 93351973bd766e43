bugfixes:
  - Of a prefix that is a pool in NetBox, a guest gets a usable address. A network address that was reserved for it is released.
  - With ``pve_guest_netbox.vrf``, a prefix that only exists globally can be used. A reservation in another VRF is refused,
    because another device may have that address. Move or delete it in NetBox.
