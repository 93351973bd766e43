---
ansible_user: root

# playbooks/preflight.yml lists the network cards of your servers
nics: {lan: eno1, next: ens1f0, previous: ens1f1}
mesh_mtu: 9000

pve_networks:
  lan: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, purposes: [management, cluster]}
  mesh: {cidr: 198.51.100.0/24, mtu: "{{ mesh_mtu }}", purposes: [ceph_public, ceph_cluster]}

# Both mesh ports have the same address, and a route to the node at the other end. Use `replace`, because every reload runs
# the commands again. If a cable fails, its two nodes cannot reach each other: the third one does not forward their traffic.
pve_network_interfaces:
  - {name: "{{ nics.lan }}", type: eth}
  - {name: vmbr0, type: bridge, bridge_ports: ["{{ nics.lan }}"], addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1}
  - name: "{{ nics.next }}"
    type: eth
    mtu: "{{ mesh_mtu }}"
    addresses: ["{{ mesh.own }}/24"]
    post_up: ["ip route replace {{ mesh.next }}/32 dev {{ nics.next }}"]
  - name: "{{ nics.previous }}"
    type: eth
    mtu: "{{ mesh_mtu }}"
    addresses: ["{{ mesh.own }}/24"]
    post_up: ["ip route replace {{ mesh.previous }}/32 dev {{ nics.previous }}"]

# With the mesh as its second link, the cluster keeps its quorum while the switch is down
pve_cluster_name: mesh
pve_cluster_links:
  - {number: 0, address: "{{ ansible_host }}"}
  - {number: 1, address: "{{ mesh.own }}"}

pve_ceph_mons: [pve1.example.org, pve2.example.org, pve3.example.org]
pve_ceph_pools:
  - {name: vms, size: 3, min_size: 2, pg_num: 32, pg_autoscale_mode: 'on', add_storages: true}
