---
- name: Configure the Ceph repository
  baremetal.proxmox.apt_repositories:
    config: "{{ __pve_ceph_sources.config }}"
    disable: "{{ __pve_ceph_sources.disable }}"
  register: __pve_ceph_repository_result
  when:
    - pve_ceph_repository != 'manual'
    - not __pve_ceph_background or __pve_ceph_release.certain

# Without recommended packages, like `pveceph install`. The API loads Ceph's library only after a reload.
- name: Install Ceph
  baremetal.proxmox.packages:
    name: "{{ __pve_ceph_packages if __pve_ceph_install else [] }}"
    update: "{{ __pve_ceph_repository_result is changed }}"
    recommends: false
    reload: [pvedaemon, pveproxy]
    record: ceph
    ceph: true
    background: "{{ __pve_ceph_background }}"
  when:
    - not __pve_ceph_background or __pve_ceph_release.certain
    - >-
      __pve_ceph_install or __pve_ceph_repository_result is changed or __pve_ceph_planned.new | default(false)
      or __pve_ceph_node.ceph_key_rejected | default(false)
