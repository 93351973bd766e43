---
# Guests of the virtual rack (see pve_rehearsal.rack.inventory). The containers are machines, the VM is only configuration.
pve_guest_defaults:
  storage: guests
  memory: 256
  disk: 2G
  ssh_keys: ["{{ lookup('ansible.builtin.file', ansible_ssh_private_key_file ~ '.pub') }}"]
pve_guests:
  - {name: dns1, kind: container, vmid: 120, node: pve1, address: 10.99.0.120, image: "{{ rack_template }}", packages: [unbound]}
  - {name: dns2, kind: container, vmid: 121, address: 10.99.0.121, image: "{{ rack_template }}", packages: [unbound]}
  - {name: proxy, kind: container, vmid: 122, address: 10.99.0.122, image: "{{ rack_template }}"}
  - {name: git, kind: container, vmid: 123, address: 10.99.0.123, image: "{{ rack_template }}"}
  - {name: wiki, kind: container, vmid: 124, address: 10.99.0.124, clone: golden, full: true}
  - {name: metrics, kind: container, vmid: 125, address: 10.99.0.125, image: "{{ rack_template }}"}
  - name: golden
    kind: container
    vmid: 900
    address: 10.99.0.130
    image: "{{ rack_template }}"
    packages: [tree]
    template: true
  - {name: build, kind: vm, vmid: 130, cores: 2, memory: 1G, disk: 8G, tags: [build], onboot: false, running: false}
pve_guest_pairs:
  - {name: dns, address: 10.99.0.110, guests: [dns1, dns2]}
rack_template: local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst
