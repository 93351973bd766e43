---
- name: Install the Python libraries that setting the subscription key requires
  baremetal.proxmox.packages:
    name: "{{ __pve_host_python_packages }}"
    subscribed: false
  when: pve_host_subscription_key is defined and __pve_host_key_first and __pve_host_node.python.values() | list is not all

# The enterprise repository requires a subscription
- name: Set the subscription key before the repositories
  ansible.builtin.include_tasks: subscription.yml
  when: pve_host_subscription_key is defined and __pve_host_key_first

# This may add repositories, so it runs before they are configured
- name: Finish interrupted package installations
  baremetal.proxmox.packages:
  when: __pve_host_node.dpkg_unfinished or __pve_host_node.unfinished.install

- name: Enable the selected repository and disable the others
  baremetal.proxmox.apt_repositories: &repositories
    config: "{{ __pve_host_sources.config }}"
    disable: "{{ __pve_host_sources.disable }}"
    debian: "{{ __pve_host_sources.debian }}"
    debian_release: "{{ __pve_host_sources.debian_release }}"
  register: __pve_host_repositories_result
  when: pve_host_repository != 'none'

- name: Record that the Debian kernel has to be replaced
  ansible.builtin.command:
    argv: [install, -D, -m, '600', /dev/null, "{{ __pve_host_kernel_mark }}"]
    creates: "{{ __pve_host_kernel_mark }}"
  when: __pve_host_unfinished and not __pve_host_node.container

- name: Install Proxmox VE
  baremetal.proxmox.packages:
    name: "{{ ['proxmox-ve'] + __pve_host_packages | union(__pve_host_python_packages + __pve_host_extra_packages) }}"
    upgrade: true
    answers: [postfix postfix/main_mailer_type select Local only]
    record: install
  when: __pve_host_unfinished

# pve-manager adds the enterprise repository
- name: Disable the repositories that Proxmox VE has added
  baremetal.proxmox.apt_repositories: *repositories
  vars:
    __pve_host_keyring_due: false
  when: __pve_host_unfinished and pve_host_repository != 'none' and not ansible_check_mode

# A new repository is tried at once
- name: Install missing packages
  baremetal.proxmox.packages:
    name: "{{ __pve_host_missing }}"
    update: true
  when: not __pve_host_unfinished and (__pve_host_missing | length > 0 or __pve_host_repositories_result is changed)
