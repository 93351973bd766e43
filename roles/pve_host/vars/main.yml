---
# URLs, components and checksums: pve-docs, pve-package-repos.adoc
__pve_host_releases:
  trixie:
    keyring: /usr/share/keyrings/proxmox-archive-keyring.gpg
    keyring_url: https://enterprise.proxmox.com/debian/proxmox-archive-keyring-trixie.gpg
    keyring_checksum: sha256:136673be77aba35dcce385b28737689ad64fd785a797e57897589aed08db6e45
    test_component: pve-test
  bookworm:
    keyring: /etc/apt/trusted.gpg.d/proxmox-release-bookworm.gpg
    keyring_url: https://enterprise.proxmox.com/debian/proxmox-release-bookworm.gpg
    keyring_checksum: >-
      sha512:7da6fe34168adc6e479327ba517796d4702fa2f8b4f0a9833f5ea6e6b48f6507a6da403a274fe201595edc86a84463d50383d07f64bdde2e3658108db7d6dc87
    test_component: pvetest
__pve_host_release: "{{ __pve_host_releases[__pve_host.node.debian.release] }}"
__pve_host_urls:
  no-subscription: http://download.proxmox.com/debian/pve
  enterprise: https://enterprise.proxmox.com/debian/pve
  test: http://download.proxmox.com/debian/pve
__pve_host_url: "{{ pve_host_repository_url | default(__pve_host_urls[pve_host_repository] | default('')) }}"
__pve_host_component: >-
  {{ __pve_host_release.test_component if pve_host_repository == 'test' else 'pve-' ~ pve_host_repository }}
# The keyring of a mirror has its own path, because a package owns the official one
__pve_host_keyring: "{{ '/etc/apt/keyrings/pve-host.gpg' if pve_host_keyring_url is defined else __pve_host_release.keyring }}"
__pve_host_keyring_from: "{{ pve_host_keyring_url | default(__pve_host_release.keyring_url) }}"
__pve_host_checksum: "{{ pve_host_keyring_checksum | default(__pve_host_release.keyring_checksum, true) }}"
# Once Proxmox VE is installed, a package owns the official keyring
__pve_host_keyring_due: "{{ pve_host_keyring_url is defined or not __pve_host.node.proxmox.installed }}"
# Disables all other Proxmox VE repositories, including those that pve-manager and the ISO add.
# A node with Ceph keeps the repository that Ceph is updated from.
__pve_host_rivals: >-
  {{ ['\b(pve-enterprise|pve-no-subscription|pve-test|pvetest)\b']
     + (['^https://enterprise\.proxmox\.com/debian/ceph-']
        if pve_host_repository != 'enterprise' and __pve_host.node.packages['ceph-base'] is none else []) }}
__pve_host_node: "{{ __pve_host.node }}"
__pve_host_fqdn: "{{ [pve_host_name, pve_host_domain] | select | join('.') }}"
__pve_host_findings: >-
  {{ __pve_host.node | baremetal.proxmox.host_findings(host=inventory_hostname, name=pve_host_name,
     address=pve_host_address, cluster_name=pve_host_cluster_name, repository_url=__pve_host_url,
     releases=__pve_host_releases | list) }}
__pve_host_misnamed: >-
  {{ __pve_host.node.hostname != pve_host_name or pve_host_address not in __pve_host.node.resolves_to
     or __pve_host.node.resolves_to | select('match', '^(127\\.|::1$)') | length > 0 or not __pve_host.node.localhost }}
__pve_host_python: [proxmoxer, requests]
__pve_host_python_packages: "{{ __pve_host_python | map('regex_replace', '^', 'python3-') | list }}"
# pve-docs, firmware-updates.adoc. VMs use the microcode of their host.
__pve_host_microcodes: {GenuineIntel: intel-microcode, AuthenticAMD: amd64-microcode}
__pve_host_microcode: >-
  {{ pve_host_microcode | baremetal.proxmox.switch('pve_host_microcode')
     and pve_host_repository != 'none' and __pve_host.node.cpu.vendor in __pve_host_microcodes
     and not (__pve_host.node.cpu.virtual or __pve_host.node.container) }}
# For pve_storage_local. Proxmox VE does not depend on them.
__pve_host_disk_tools: {btrfs: btrfs-progs, xfs: xfsprogs, zfs: zfsutils-linux}
# Required by the settings, or read by host_upgrade_due
__pve_host_asked_packages: >-
  {{ ['ceph-base', 'chrony', 'multipath-tools', 'open-iscsi', 'tzdata', 'unattended-upgrades']
     + ['corosync-qnetd', 'libpve-storage-perl', 'proxmox-backup-server']
     + (__pve_host_microcodes.values() | list)
     + (__pve_host_disk_tools.values() | list) }}
__pve_host_extra_packages: >-
  {{ ([__pve_host_microcodes[__pve_host.node.cpu.vendor]] if __pve_host_microcode else [])
     + (['chrony'] if pve_host_ntp_servers is defined else []) + (['tzdata'] if pve_host_timezone is defined else [])
     + (['unattended-upgrades'] if pve_host_unattended_upgrades | default('') == 'security' else [])
     + (['open-iscsi'] if pve_host_iscsi_initiator is defined else [])
     + (['multipath-tools'] if pve_host_multipath_wwids | default([]) | length > 0 else [])
     + (pve_storage_local | default([]) | map(attribute='type') | unique | select('in', __pve_host_disk_tools)
        | map('extract', __pve_host_disk_tools) | list) }}
__pve_host_sources:
  config:
    - name: proxmox
      uri: "{{ __pve_host_url }}"
      suite: "{{ __pve_host_node.debian.release }}"
      components: ["{{ __pve_host_component }}"]
      signed_by: "{{ __pve_host_keyring }}"
      keyring_url: "{{ __pve_host_keyring_from if __pve_host_keyring_due else omit }}"
      checksum: "{{ __pve_host_checksum if __pve_host_keyring_due else omit }}"
  disable: "{{ __pve_host_rivals }}"
  debian: "{{ ['non-free-firmware'] if __pve_host_microcode else [] }}"
  debian_release: "{{ __pve_host_node.debian.release }}"
# Undefined variables leave their settings unchanged
__pve_host_config:
  timezone: "{{ pve_host_timezone | default(omit) }}"
  ntp_servers: "{{ pve_host_ntp_servers | default(omit) }}"
  cmdline: "{{ pve_host_cmdline | default(omit) }}"
  cmdline_absent: "{{ pve_host_cmdline_absent | default(omit) }}"
  modules: "{{ pve_host_modules | default(omit) }}"
  module_options: "{{ pve_host_module_options | default(omit) }}"
  module_blacklist: "{{ pve_host_module_blacklist | default(omit) }}"
  sysctl: "{{ pve_host_sysctl | default(omit) }}"
  swappiness: "{{ pve_host_swappiness | default(omit) }}"
  swap: "{{ pve_host_swap | default(omit) }}"
  zfs_arc_max: "{{ pve_host_zfs_arc_max | default(omit) }}"
  zfs_arc_min: "{{ pve_host_zfs_arc_min | default(omit) }}"
  watchdog: "{{ pve_host_watchdog | default(omit) }}"
  unattended_upgrades: "{{ pve_host_unattended_upgrades | default(omit) }}"
  iscsi_initiator: "{{ pve_host_iscsi_initiator | default(omit) }}"
  multipath_wwids: "{{ pve_host_multipath_wwids | default(omit) }}"
# The default is for new nodes only: existing ones may use another mail server or time service
__pve_host_packages: "{{ pve_host_packages | default(['postfix', 'open-iscsi', 'chrony']) }}"
__pve_host_missing: >-
  {{ (__pve_host.node.python | dict2items | rejectattr('value') | map(attribute='key')
      | map('regex_replace', '^', 'python3-') | list)
     + (pve_host_packages | default([]) | union(__pve_host_extra_packages)
        | reject('in', __pve_host.node.packages | dict2items | selectattr('value') | map(attribute='key')) | list) }}
__pve_host_key_first: "{{ pve_host_repository == 'enterprise' and not __pve_host_unfinished }}"
__pve_host_upgrade_due: >-
  {{ __pve_host.node | baremetal.proxmox.host_upgrade_due(mons=pve_ceph_mons | default([], true),
     external=pve_ceph_external | default([], true) | length) }}
__pve_host_settings_named: >-
  {{ query('ansible.builtin.varnames', '^pve_host_(timezone|ntp_servers|cmdline|cmdline_absent|modules|module_options'
     ~ '|module_blacklist|sysctl|swappiness|swap|zfs_arc_max|zfs_arc_min|watchdog|unattended_upgrades|iscsi_initiator'
     ~ '|multipath_wwids)$') | length > 0 }}
__pve_host_services: [pve-cluster, pvedaemon, pveproxy, pvestatd]
# After an interrupted join, pve-cluster may have to stay stopped. The cluster module handles that.
__pve_host_stopped: >-
  {{ __pve_host_services | select('in', __pve_host.node.services | dict2items
     | selectattr('value', 'in', ['failed', 'inactive']) | map(attribute='key'))
     | difference(['pve-cluster'] if __pve_host.node.cluster.corosync_conf_local else []) }}
# Exists until the node runs the Proxmox kernel
__pve_host_kernel_mark: /var/lib/baremetal-proxmox/kernel
__pve_host_unfinished: "{{ not __pve_host.node.proxmox.installed or __pve_host.node.unfinished.install }}"
__pve_host_kernel_due: "{{ __pve_host_unfinished or __pve_host.node.unfinished.kernel }}"
__pve_host_other_kernel: >-
  {{ not __pve_host.node.container
     and (__pve_host_kernel_due or (pve_host_reboot == 'always' and not __pve_host.node.kernel.proxmox)) }}
__pve_host_may_reboot: >-
  {{ pve_host_reboot == 'always'
     or (pve_host_reboot == 'fresh' and not __pve_host.node.cluster.member and __pve_host.node.guests == 0) }}
__pve_host_get_python: >-
  {{ "echo python3 is missing. A run without --check installs it; false" if ansible_check_mode
     else "export DEBIAN_FRONTEND=noninteractive; dpkg --force-confdef --force-confold --configure -a; "
     ~ "apt-get update -q && apt-get install -yq --fix-broken --no-remove && apt-get install -yq python3"
     ~ " && echo baremetal.proxmox installed python3" }}
# For playbooks/compare.yml: the modules that this role runs, and what else it does
__pve_host_steps:
  - step: host
    problems: "{{ __pve_host_findings }}"
    modules:
      apt_repositories: "{{ __pve_host_sources if pve_host_repository != 'none' else omit }}"
      subscription: "{{ {'key': pve_host_subscription_key} if pve_host_subscription_key is defined else omit }}"
      node_settings: "{{ {'config': __pve_host_config} if __pve_host_settings_named else omit }}"
    work: >-
      {{ (['set the host name and its address'] if __pve_host_misnamed else [])
         + (['finish interrupted package installations'] if __pve_host.node.dpkg_unfinished else [])
         + (['upgrade Debian and install Proxmox VE'] if __pve_host_unfinished
            else ['install ' ~ __pve_host_missing | join(', ')] if __pve_host_missing | length > 0 else [])
         + ([] if __pve_host_unfinished else __pve_host_stopped | map('regex_replace', '^', 'start ') | list)
         + (['remove unattended-upgrades'] if pve_host_unattended_upgrades | default('') == 'absent'
            and __pve_host.node.packages['unattended-upgrades'] is not none else [])
         + (['upgrade all packages'] if __pve_host_upgrade_due else [])
         + ([{'change': 'reboot if the upgrade requires it', 'effects': ['interrupts']}]
            if __pve_host_upgrade_due and __pve_host_may_reboot and not __pve_host.node.container else [])
         + ([{'change': 'reboot into the Proxmox kernel', 'effects': ['interrupts']}]
            if __pve_host_other_kernel and pve_host_reboot != 'never' else []) }}
    reboots: "{{ __pve_host_may_reboot }}"
