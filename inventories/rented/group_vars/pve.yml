---
ansible_user: root

# playbooks/preflight.yml lists the network cards of your server
uplink: eno1

# Providers accept only the MAC address of the server, so guests are on bridges without ports, and the server is their router.
pve_networks:
  # An additional subnet that the provider routes to the server. Without one, remove it, vmbr0 and the guest web.
  public: {cidr: 203.0.113.16/28, gateway: 203.0.113.17, purposes: [guests]}
  # Behind NAT
  private: {cidr: 10.10.10.0/24, gateway: 10.10.10.1, purposes: [guests]}

pve_network_interfaces:
  # The gateway of a /32 lies outside of it
  - {name: "{{ uplink }}", type: eth, addresses: ["{{ ansible_host }}/32"], gateway: 192.0.2.1}
  - name: vmbr0
    type: bridge
    addresses: [203.0.113.17/28]
    post_up: ["{{ forwarding }}"]
  - name: vmbr1
    type: bridge
    addresses: [10.10.10.1/24]
    # Every reload runs the commands again, so -C looks for the rule first
    post_up:
      - "{{ forwarding }}"
      - iptables -t nat -C {{ masquerade }} || iptables -t nat -A {{ masquerade }}
      - iptables -t raw -C {{ conntrack_zone }} || iptables -t raw -I {{ conntrack_zone }}
    post_down: ["iptables -t nat -D {{ masquerade }}"]
forwarding: echo 1 > /proc/sys/net/ipv4/ip_forward
masquerade: POSTROUTING -s {{ pve_networks.private.cidr }} -o {{ uplink }} -j MASQUERADE
# Without this rule, NAT does not work for guests that have a firewall
conntrack_zone: PREROUTING -i fwbr+ -j CT --zone 1

pve_storage_definitions:
  - {storage: local, type: dir, path: /var/lib/vz, content: [iso, vztmpl, images, rootdir, backup]}
pve_guest_images:
  - {name: debian-13-standard_13.1-2_amd64.tar.zst, storage: local}
pve_guest_defaults:
  storage: local
  image: debian-13
pve_guests:
  - {name: web, kind: container, vmid: 110, network: public, bridge: vmbr0, address: 203.0.113.18/28}
  - {name: database, kind: container, vmid: 111, network: private, bridge: vmbr1, address: 10.10.10.11/24}

# There is no other node for the guests, so playbooks/upgrade.yml may stop them until the server is back
pve_upgrade_guests: {'*': interrupt}
