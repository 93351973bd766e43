---
- name: Install Proxmox Backup Server and its dependencies
  ansible.builtin.include_tasks: install.yml

- name: Start stopped services
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
  loop: "{{ __pbs_server_stopped }}"

- name: Prepare file systems for datastores
  ansible.builtin.include_tasks: places.yml
  when: pbs_server_disks | length > 0 or pbs_server_mounts | length > 0

- name: Configure datastores, jobs, users and permissions
  baremetal.proxmox.resources:
    config: "{{ __pbs_server_resources }}"
  register: pbs_server_result
  # Without secret_file, the result contains the secrets. Since ansible-core 2.17.6, the module hides them itself.
  no_log: >-
    {{ ansible_version.full is version('2.17.6', '<')
       and pbs_server_tokens | default([]) | rejectattr('secret_file', 'defined') | length > 0 }}

- name: Set the deprecated result pbs_server_tokens_made
  ansible.builtin.set_fact:
    pbs_server_tokens_made: "{{ pbs_server_result.modules.pbs_token | default({'changed': false, 'changes': []}) }}"
  no_log: true
