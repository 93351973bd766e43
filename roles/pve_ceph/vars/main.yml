---
# Packages that `pveceph install` installs (PVE/CLI/pveceph.pm)
__pve_ceph_packages: [ceph, ceph-common, ceph-fuse, ceph-mds, ceph-volume, gdisk, nvme-cli]
__pve_ceph_node: "{{ __pve_ceph_own.node }}"
__pve_ceph_missing: >-
  {{ __pve_ceph_packages | reject('in', __pve_ceph_own.node.packages | dict2items | selectattr('value') | map(attribute='key'))
     | list }}
# playbooks/host.yml starts the installation in the background
__pve_ceph_background: false
__pve_ceph_install: >-
  {{ __pve_ceph_missing | length > 0 or __pve_ceph_own.node.unfinished.ceph or __pve_ceph_own.node.dpkg_unfinished }}
# [{name: NAME}, …], as the modules expect
__pve_ceph_pools_gone: >-
  {{ dict(pve_ceph_pools_remove | zip(pve_ceph_pools_remove)) | dict2items(key_name='name', value_name='name') }}
__pve_ceph_filesystems_gone: >-
  {{ dict(pve_ceph_filesystems_remove | zip(pve_ceph_filesystems_remove)) | dict2items(key_name='name', value_name='name') }}
__pve_ceph_removed:
  ceph_pool: {config: "{{ __pve_ceph_pools_gone }}", state: deleted, allow_remove: "{{ pve_ceph_pools_remove }}"}
  ceph_fs: {config: "{{ __pve_ceph_filesystems_gone }}", state: deleted, allow_remove: "{{ pve_ceph_filesystems_remove }}"}
# Without conf, which is not an option of the storage module
__pve_ceph_external_storages: >-
  {{ pve_ceph_external | map('dict2items') | map('rejectattr', 'key', 'eq', 'conf') | map('list') | map('items2dict') | list }}
# In the background, only playbooks/compare.yml has read the members
__pve_ceph_release: >-
  {{ (dict(pve_ceph_members | zip(pve_ceph_members | map('extract', hostvars) | map(attribute='__pve_read.node', default={})))
      if __pve_ceph_background else __pve_ceph_nodes)
     | baremetal.proxmox.ceph_release(pve_ceph_release | default(none), pve_ceph_repository_url | default(none)) }}
# URLs: pve-docs, pve-package-repos.adoc
__pve_ceph_url: >-
  {{ pve_ceph_repository_url | default(
     ('https://enterprise' if pve_ceph_repository == 'enterprise' else 'http://download')
     ~ '.proxmox.com/debian/ceph-' ~ __pve_ceph_release.name) }}
# The role pve_host installs the keyring of a mirror
__pve_ceph_keyring: >-
  {{ pve_ceph_keyring | default(
     '/etc/apt/keyrings/pve-host.gpg' if pve_host_keyring_url is defined
     else {'bookworm': '/etc/apt/trusted.gpg.d/proxmox-release-bookworm.gpg'}[__pve_ceph_own.node.debian.release]
     | default('/usr/share/keyrings/proxmox-archive-keyring.gpg')) }}
__pve_ceph_sources:
  config:
    - name: ceph
      uri: "{{ __pve_ceph_url }}"
      suite: "{{ __pve_ceph_node.debian.release }}"
      components: ["{{ pve_ceph_repository }}"]
      signed_by: "{{ __pve_ceph_keyring }}"
  disable: ['/debian/ceph-']
# As the role pve_host has it for nodes
__pve_ceph_satellite: "{{ __pve_ceph_nodes[__pve_ceph_gateway.key].debian.release }}"
__pve_ceph_satellite_source:
  name: ceph
  uri: "{{ __pve_ceph_url }}"
  suite: "{{ __pve_ceph_satellite }}"
  components: ["{{ pve_ceph_repository }}"]
  signed_by: >-
    {{ '/etc/apt/keyrings/pve-host.gpg' if pve_host_keyring_url is defined
       else __pve_host_releases[__pve_ceph_satellite].keyring }}
  keyring_url: "{{ pve_host_keyring_url | default(__pve_host_releases[__pve_ceph_satellite].keyring_url) }}"
  checksum: >-
    {{ pve_host_keyring_checksum | default(__pve_host_releases[__pve_ceph_satellite].keyring_checksum, true) }}
__pve_ceph_resources:
  ceph_crush_rule: {config: "{{ pve_ceph_crush_rules }}"}
  ceph_pool:
    config: "{{ pve_ceph_pools }}"
    state: "{{ pve_ceph_pools_state }}"
    default_size: "{{ pve_ceph_size | default(omit) }}"
    default_min_size: "{{ pve_ceph_min_size | default(omit) }}"
    allow_remove: "{{ pve_ceph_pools_remove }}"
  ceph_fs: {config: "{{ pve_ceph_filesystems }}"}
  ceph_flags: {config: "{{ pve_ceph_flags | dict2items(key_name='name') if pve_ceph_flags is defined else omit }}"}
# Separate, because they need a gateway
__pve_ceph_s3:
  ceph_rgw_user: {config: "{{ pve_ceph_rgw_users }}"}
  ceph_rgw_bucket: {config: "{{ pve_ceph_rgw_buckets }}"}

# Machines outside of the cluster that have, or had, an object gateway
__pve_ceph_satellites: >-
  {{ (pve_ceph_rgw + pve_ceph_rgw_remove) | unique | difference(pve_ceph_members) if ansible_limit is undefined else [] }}
__pve_ceph_outside: "{{ (pve_ceph_members + __pve_ceph_satellites) | difference(ansible_play_hosts) }}"
__pve_ceph_answers: "{{ hostvars[ansible_play_hosts[0]].__pve_ceph_others.results | selectattr('node', 'defined') }}"
# By inventory name, in inventory order; empty for hosts that did not respond
__pve_ceph_nodes: >-
  {{ dict(pve_ceph_members
     | zip(pve_ceph_members | map('extract', hostvars) | map(attribute='__pve_ceph_own.node', default={})))
     | combine(dict(__pve_ceph_answers | map(attribute='item') | zip(__pve_ceph_answers | map(attribute='node')))) }}
# Inventory names by host name
__pve_ceph_names: "{{ dict(__pve_ceph_nodes.values() | map(attribute='hostname', default='') | zip(__pve_ceph_nodes)) }}"
__pve_ceph_clusters: "{{ dict(__pve_ceph_nodes | zip(__pve_ceph_nodes.values() | map(attribute='ceph', default={}))) }}"
__pve_ceph_play: "{{ ansible_play_hosts | map('extract', hostvars) }}"
__pve_ceph_disks: "{{ dict(ansible_play_hosts | zip(__pve_ceph_play | map(attribute='pve_ceph_osds', default=[]))) }}"
__pve_ceph_leaving: >-
  {{ dict(ansible_play_hosts | zip(__pve_ceph_play | map(attribute='pve_ceph_osds_remove', default=[]))) }}
__pve_ceph_plan: >-
  {{ __pve_ceph_nodes | baremetal.proxmox.ceph_plan(ceph=__pve_ceph_clusters, mons=pve_ceph_mons, mgrs=pve_ceph_mgrs,
     mds=pve_ceph_mds, rgw=pve_ceph_rgw, osds=__pve_ceph_disks, osds_remove=__pve_ceph_leaving,
     hosts=ansible_play_hosts + __pve_ceph_satellites, network=pve_ceph_network | default(none),
     cluster_network=pve_ceph_cluster_network | default(none), networks=pve_networks | default({}, true),
     release=pve_ceph_release | default(none), url=pve_ceph_repository_url | default(none),
     repository=pve_ceph_repository, early=ansible_check_mode,
     remove={'mons': pve_ceph_mons_remove, 'mgrs': pve_ceph_mgrs_remove, 'mds': pve_ceph_mds_remove,
             'rgw': pve_ceph_rgw_remove}) }}
# For playbooks/compare.yml: the modules that this role runs, and what else it does
__pve_ceph_steps: >-
  {{ ([] if pve_ceph_mons | length == 0 else [__pve_ceph_step] + (__pve_ceph_drained if pve_ceph_osds_remove else [])
      + (__pve_ceph_removal if __pve_ceph_administers else []))
     + (__pve_ceph_elsewhere if pve_ceph_external | length > 0 and inventory_hostname == pve_ceph_members | first else []) }}
__pve_ceph_drained:
  - step: ceph
    modules:
      ceph_osd: {config: "{{ __pve_ceph_plan.osds_remove[inventory_hostname] }}", state: absent, cleanup: true}
__pve_ceph_removal:
  - {step: ceph, modules: "{{ __pve_ceph_removed }}"}
__pve_ceph_elsewhere:
  - step: ceph
    modules: {storage: {config: "{{ __pve_ceph_external_storages }}"}}
    unknown: >-
      {{ pve_ceph_external | selectattr('conf', 'defined') | map(attribute='storage')
         | map('regex_replace', '^', 'the ceph.conf of ') | list }}
__pve_ceph_administers: "{{ inventory_hostname == __pve_ceph_plan.first }}"
__pve_ceph_step:
  step: ceph
  problems: "{{ __pve_ceph_plan.findings if __pve_ceph_administers else [] }}"
  modules: "{{ __pve_ceph_node_modules | combine(__pve_ceph_cluster_modules if __pve_ceph_administers else {}) }}"
  work: >-
    {{ (['install Ceph'] if __pve_ceph_install else [])
       + (['stop until upgrade.yml has run'] if __pve_ceph_node.ceph_key_rejected | default(false) else [])
       + (['create the monitor'] if inventory_hostname in __pve_ceph_plan.mons else [])
       + (['create the manager'] if inventory_hostname in __pve_ceph_plan.mgrs else [])
       + (['create the metadata server'] if inventory_hostname in __pve_ceph_plan.mds else [])
       + ([{'change': 'remove the metadata server', 'effects': ['destroys']}]
          if inventory_hostname in __pve_ceph_plan.remove.mds else [])
       + ([{'change': 'remove the manager', 'effects': ['destroys']}]
          if inventory_hostname in __pve_ceph_plan.remove.mgrs else [])
       + ([{'change': 'remove the monitor', 'effects': ['destroys']}]
          if inventory_hostname in __pve_ceph_plan.remove.mons else []) }}
  new: "{{ __pve_ceph_plan.new }}"
  # What the run waits for or mentions
  unknown: >-
    {{ [] if not __pve_ceph_administers
       else __pve_ceph_plan.notes
         + (__pve_ceph_satellites | map('regex_replace', '^', 'the object gateway on ') | list)
         + (__pve_ceph_node.ceph.health.checks | default([]) | rejectattr('muted')
         | map(attribute='check') | reject('match', 'AUTH_INSECURE_') | difference(pve_ceph_health_accept)) }}
__pve_ceph_node_modules:
  apt_repositories: "{{ __pve_ceph_sources if pve_ceph_repository != 'manual' else omit }}"
  ceph_osd: >-
    {{ {'config': pve_ceph_osds, 'allow_wipe': ceph_allow_wipe | default(false)} if pve_ceph_osds | length > 0 else omit }}
  ceph_rgw: >-
    {{ __pve_ceph_gateway_options if inventory_hostname in __pve_ceph_plan.rgw
       else {'state': 'absent'} if inventory_hostname in __pve_ceph_plan.remove.rgw else omit }}
__pve_ceph_gateway_options:
  port: "{{ pve_ceph_rgw_port }}"
  memory: "{{ pve_ceph_rgw_memory }}"
  certificate: "{{ pve_ceph_rgw_certificate | default(omit) }}"
  key: "{{ pve_ceph_rgw_key | default(omit) }}"
  address: "{{ pve_ceph_rgw_address | default(omit) }}"
__pve_ceph_cluster_modules: >-
  {{ __pve_ceph_resources | combine({'ceph_init': __pve_ceph_init, 'ceph_config': {'config': pve_ceph_settings}},
       {'ceph_mgr_module': {'config': pve_ceph_mgr_modules}} if pve_ceph_mgr_modules is defined else {},
       __pve_ceph_s3 if pve_ceph_rgw | length > 0 else {}) }}
__pve_ceph_init:
  network: "{{ __pve_ceph_plan.network }}"
  cluster_network: "{{ __pve_ceph_plan.cluster_network | default(omit, true) }}"
  size: "{{ pve_ceph_size | default(omit) }}"
  min_size: "{{ pve_ceph_min_size | default(omit) }}"
