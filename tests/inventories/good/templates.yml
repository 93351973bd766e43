---
# Values that are made of other values: of other hosts, of groups, of lookups, and some that nobody needs.
all:
  vars:
    site: {prefix: "192.0.2", domain: example.org}
    addresses: {pve1: 11, pve2: 12, pve3: 13}
  children:
    pve:
      hosts: {pve1: {}, pve2: {}, pve3: {}}
      vars:
        ansible_host: "{{ site.prefix }}.{{ addresses[inventory_hostname] }}"
        first: "{{ groups['pve'] | first }}"
        pve_cluster_name: "{{ lookup('ansible.builtin.env', 'NO_SUCH_NAME') | default('made', true) }}"
        pve_host_domain: "{{ site.domain }}"
        pve_cluster_links: "{{ [{'number': 0, 'address': ansible_host}] }}"
        pve_ceph_mons: "{{ groups['pve'][:3] }}"
        pve_ceph_network: "{{ site.prefix }}.0/24"
        pve_ceph_osds: [{device: "{{ '/dev/disk/by-id/' ~ disk }}"}]
        disk: wwn-0x5000c500a1b2c3{{ addresses[inventory_hostname] }}
        pve_storage_definitions:
          - {storage: nas, type: nfs, server: "{{ hostvars[first].ansible_host }}", export: /export, prune-backups: keep-last=3}
        unused: "{{ no_such_variable }}"
