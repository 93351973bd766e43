---
pve:
  hosts:
    pve1.example.org: {ansible_host: 192.0.2.11}
    pve2.example.org: {ansible_host: 192.0.2.12}
    pve3.example.org: {ansible_host: 192.0.2.13}
  vars:
    ansible_user: root
    pve_cluster_name: prod
