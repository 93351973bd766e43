---
argument_specs:
  main:
    short_description: Configure the system of a guest
    description:
      - Installs packages, sets the time zone, and shares an address with other guests, in guests with Debian or Ubuntu.
    options:
      guest_system_packages:
        type: list
        elements: str
        default: []
        description: Packages to install.
      guest_system_timezone:
        type: str
        default: ''
        description: Time zone, such as V(Europe/Vienna). If empty, the current one is kept.
      guest_system_locale:
        type: str
        default: ''
        description: Default locale, such as V(en_US.UTF-8). If empty, the current one is kept.
      guest_system_pairs:
        type: list
        elements: dict
        default: []
        description: Addresses that the guest shares with others. One of them has the address, another one takes over if it fails.
        options:
          address:
            type: str
            required: true
            description: The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID.
          guests:
            type: list
            elements: str
            required: true
            description: Addresses of all guests that share it, of the same IP version and in the order in which they take over.
      guest_system_template:
        type: bool
        default: false
        description: Prepare the guest for clones, which get a machine ID and SSH host keys of their own.
