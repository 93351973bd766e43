---
# Runs all phases in order. To run a single phase, use playbooks/PHASE.yml or --tags PHASE.
- name: Validate
  ansible.builtin.import_playbook: validate.yml

- name: Compare
  ansible.builtin.import_playbook: compare.yml

- name: Preflight
  ansible.builtin.import_playbook: preflight.yml
  # The phases follow the plan, and do not validate again
  vars: &site {__pve_site: true}

- name: Proxy and CA certificates
  ansible.builtin.import_playbook: base.yml
  vars: *site

- name: Network
  ansible.builtin.import_playbook: network.yml
  vars: *site

- name: Packages of the backup servers
  ansible.builtin.import_playbook: packages.yml
  vars: *site

- name: Host
  ansible.builtin.import_playbook: host.yml
  vars: *site

- name: Cluster
  ansible.builtin.import_playbook: cluster.yml
  vars: *site

- name: Certificates
  ansible.builtin.import_playbook: certificate.yml
  vars: *site

- name: Ceph
  ansible.builtin.import_playbook: ceph.yml
  vars: *site

- name: Guests that are backup servers
  ansible.builtin.import_playbook: backup_server_guest.yml
  vars: *site

- name: Backup servers
  ansible.builtin.import_playbook: backup_server.yml
  vars: *site

- name: QDevice
  ansible.builtin.import_playbook: qdevice.yml
  vars: *site

- name: Mappings, storages, guests, access, datacenter, SDN, firewall and backups
  ansible.builtin.import_playbook: resources.yml
  vars: *site

- name: HA
  ansible.builtin.import_playbook: ha.yml
  vars: *site

- name: Alerts
  ansible.builtin.import_playbook: alerts.yml
  vars: *site

- name: SSH keys and hardening
  ansible.builtin.import_playbook: security.yml
  vars: *site

- name: Verify
  ansible.builtin.import_playbook: verify.yml
  vars: *site

# Late, because a play in which all guests fail ends the run
- name: Systems of the guests
  ansible.builtin.import_playbook: guest_system.yml
  vars: *site

- name: Templates with packages, and their clones
  ansible.builtin.import_playbook: guest_template.yml
  vars: *site

# Only if pve_report_files names a file
- name: Report
  ansible.builtin.import_playbook: report.yml
  vars: *site

- name: Result
  ansible.builtin.import_playbook: result.yml
  vars: *site
