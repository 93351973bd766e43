---
# playbooks/upgrade.yml has done it on all nodes
- name: Look for updates
  ansible.builtin.include_tasks: look.yml
  when: __pve_upgrade_found is undefined

- name: Look for guests that keep the node from a reboot
  baremetal.proxmox.node_maintenance:
    guests: "{{ pve_upgrade_guests }}"
    quorum: "{{ pve_upgrade_quorum }}"
    accept: "{{ pve_upgrade_ceph_accept }}"
  check_mode: true
  changed_when: false
  register: __pve_upgrade_kept
  when: >-
    __pve_upgrade_found.packages | length == 0 and __pve_upgrade_found.reboot_required | length > 0
    and pve_upgrade_reboot == 'auto'

- name: Upgrade the node
  when: >-
    __pve_upgrade_found.packages | length > 0 or __pve_upgrade_found.unfinished
    or __pve_upgrade_kept.kept | default(['unknown']) | length == 0
  block:
    - name: Move the guests to other nodes
      baremetal.proxmox.node_maintenance:
        reason: upgrade
        temporary: true
        guests: "{{ pve_upgrade_guests }}"
        quorum: "{{ pve_upgrade_quorum }}"
        accept: "{{ pve_upgrade_ceph_accept }}"
        patience: "{{ pve_upgrade_patience }}"
      register: __pve_upgrade_emptied

    - name: Upgrade all packages
      baremetal.proxmox.node_upgrade:
        release: "{{ __pve_upgrade_release }}"
        accept: "{{ pve_upgrade_accept }}"
      register: __pve_upgrade_done

    # Meanwhile, another node or its OSDs may have failed
    - name: Check again whether the cluster can spare the node
      baremetal.proxmox.node_maintenance:
        reason: upgrade
        temporary: true
        guests: "{{ pve_upgrade_guests }}"
        quorum: "{{ pve_upgrade_quorum }}"
        accept: "{{ pve_upgrade_ceph_accept }}"
        patience: "{{ pve_upgrade_patience }}"
      when: &reboots >-
        pve_upgrade_reboot == 'auto' and __pve_upgrade_emptied.kept | length == 0
        and __pve_upgrade_done.reboot_required | length > 0 and not ansible_check_mode

    - name: Announce the reboot
      baremetal.proxmox.cluster_gate:
        state: entered
        step: reboot
        # The task before has asked quorum and Ceph, as far as pve_upgrade_quorum wants it
        force: true
        timeout: "{{ pve_upgrade_reboot_timeout }}"
      when: *reboots

    # /etc/pve/local is writable only with quorum
    - name: Reboot and wait for quorum
      ansible.builtin.reboot:
        reboot_timeout: "{{ pve_upgrade_reboot_timeout }}"
        test_command: stat -c %A /etc/pve/local | grep -q '^.rw'
      when: *reboots

    - name: Wait until the cluster has the node back
      baremetal.proxmox.cluster_gate:
        state: left
        accept: "{{ pve_upgrade_ceph_accept }}"
        patience: "{{ pve_upgrade_patience }}"
      when: *reboots

# Also after an interrupted run that has left nothing else to do
- name: Bring the guests back
  baremetal.proxmox.node_maintenance:
    state: absent
    reason: upgrade
    temporary: true
    accept: "{{ pve_upgrade_ceph_accept }}"
    patience: "{{ pve_upgrade_patience }}"

- name: Show that a reboot is due
  ansible.builtin.debug:
    msg: >-
      {{ inventory_hostname }} still has to be rebooted: {{ __pve_upgrade_reasons | join('; ') }}
      {{- ' (guests ' ~ __pve_upgrade_staying | join(', ') ~ ' kept running)' if __pve_upgrade_staying else '' }}
  when: __pve_upgrade_reasons | length > 0 and (pve_upgrade_reboot == 'never' or __pve_upgrade_staying | length > 0)
  vars:
    __pve_upgrade_reasons: "{{ __pve_upgrade_done.reboot_required | default(__pve_upgrade_found.reboot_required) }}"
    __pve_upgrade_staying: "{{ __pve_upgrade_emptied.kept | default(__pve_upgrade_kept.kept | default([])) }}"
