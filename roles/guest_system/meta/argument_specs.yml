---
argument_specs:
  main:
    short_description: Configure the operating system of a guest
    description:
      - Installs packages, sets the time zone, and shares an address with other guests, in guests with Debian or Ubuntu.
    options:
      guest_system_packages:  # generated
        type: list
        elements: str
        default: []
        description: Packages to install.
      guest_system_timezone:
        type: str
        default: ''
        description: Time zone, such as V(Europe/Vienna). If empty, the current setting is kept.
      guest_system_locale:
        type: str
        default: ''
        description: Default locale, such as V(en_US.UTF-8). If empty, the current setting is kept.
      guest_system_pairs:  # generated
        type: list
        elements: dict
        default: []
        description: Addresses that the guest shares with others. keepalived gives each of them to one guest, and to another
          one if that fails. The module replaces C(/etc/keepalived/keepalived.conf), and waits until each address is in
          use.
        options:
          address:
            type: str
            required: true
            description: The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID.
          guests:
            type: list
            elements: str
            required: true
            description: Addresses of all guests that share the address, in the order in which they take over. All addresses
              must have the same IP version.
          check:
            type: dict
            version_added: 0.3.0
            description: A guest only has the address while all of these succeed in it.
            options:
              service:
                type: str
                description: A systemd unit that has to be active.
              port:
                type: int
                description: A TCP port that has to accept connections.
              command:
                type: str
                description: A shell command that has to succeed within five seconds. It runs as root.
      guest_system_template:  # generated
        type: bool
        default: false
        description: Prepare the guest for cloning, so that each clone gets its own machine ID and SSH host keys.
