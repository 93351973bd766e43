---
# An inventory with much that a twin cannot rehearse
pbs:
  hosts:
    pbs1:
      ansible_host: 192.0.2.20
      pbs_server_repository: enterprise
      pbs_server_disks:
        - {name: big, filesystem: zfs, raidlevel: mirror, devices: [/dev/disk/by-id/ata-P1, /dev/disk/by-id/ata-P2]}
      pbs_server_mounts: [{path: /mnt/nas, src: '192.0.2.30:/pbs'}]
      pbs_server_datastores:
        - {name: big, path: /mnt/datastore/big, gc_schedule: daily}
        - {name: nas, path: /mnt/nas, gc_schedule: daily, reuse_datastore: true}
elsewhere:
  hosts:
    offsite: {ansible_host: 198.51.100.20}
pve:
  hosts:
    pve1:
      ansible_host: 192.0.2.11
      pve_storage_local:
        - {name: fast, type: xfs, devices: [/dev/disk/by-id/ata-A]}
        - {name: thin, type: lvmthin, devices: [/dev/disk/by-id/ata-B]}
        - {name: tank, type: zfs, devices: [/dev/disk/by-id/ata-C]}
      pve_storage_allow_import: [tank]
    pve2: {ansible_host: 192.0.2.12}
    pve3: {ansible_host: 192.0.2.13}
  vars:
    pve_cluster_name: other
    pve_cluster_join: password
    pve_cluster_root_password: SECRET-root
    pve_host_repository: none
    pve_host_packages: [chrony, intel-microcode]
    pve_host_modules: [vfio, nvidia]
    pve_host_watchdog: ipmi_watchdog
    pve_networks:
      lan: {cidr: 192.0.2.0/24, gateway: 192.0.2.1, purposes: [management, cluster, ceph_public]}
    pve_ceph_mons: [pve1, pve2, pve3]
    pve_ceph_osds:
      - {device: "/dev/disk/by-id/nvme-{{ inventory_hostname }}", encrypted: true, osds_per_device: 2}
    pve_ceph_crush_rules: [{name: flash, device_class: ssd}]
    pve_ceph_external:
      - {storage: far, type: cephfs, monhost: [198.51.100.1], keyring: AQBSECRETGxlLW9ubHktbm90LWEta2V5LWF0LWFsbA==}
    pve_storage_shared: [{name: san, wwid: 3600a098038303053453f463045727a51}]
    pve_storage_definitions:
      - {storage: smb, type: cifs, server: nas.example.org, share: pve, username: pve, password: SECRET-smb,
         content: [images, iso, snippets]}
      - {storage: target, type: iscsi, portal: 192.0.2.30, target: 'iqn.2026-01.org.example:a', content: [none]}
      - {storage: usb, type: dir, path: /mnt/usb, is_mountpoint: 'yes', content: [backup]}
    pve_backup_storages:
      - {storage: pbs, host: pbs1, server: pbs.example.org, datastore: big, pin: false}
      - {storage: offsite, host: offsite, datastore: store}
    pve_backup_jobs:
      - {id: old, storage: offsite, vmid: [500], schedule: daily}
    pve_backup_files:
      - {name: etc, guests: [web, erp], paths: [/etc], storage: pbs, webhook: 'https://example.org/SECRET'}
      - {name: far, paths: [/etc], storage: offsite}
    pve_guest_netbox: {url: 'https://netbox.example.org', token: SECRET-netbox}
    pve_guest_defaults: {address: netbox, network: lan, packages: [vim]}
    pve_guests:
      - {name: web, kind: container, vmid: 100, image: 'local:vztmpl/debian-12-standard_12.7-1_amd64.tar.zst'}
      - {name: gathered, kind: container, vmid: 101, storage: san, address: dhcp}
      - {name: copy, kind: container, vmid: 102, clone: 900, full: true}
      - {name: erp, kind: vm, vmid: 103, source: 'esxi:ha-datacenter/datastore1/erp/erp.vmx'}
      - {name: win, kind: vm, vmid: 104, iso: 'smb:iso/win.iso', hookscript: 'smb:snippets/hook.sh'}
    pve_guest_containers:
      - {vmid: 105, memory: 512}
    pve_guest_firewalls: [{vmid: 500, enable: true}]
    pve_ha_guests: [{sid: 'ct:100'}, {sid: 'vm:500'}]
    pve_ha_placement: [{name: apart, how: apart, guests: ['ct:100', 'vm:500']}]
    pve_access_pools: [{poolid: all, vms: [100, 500], storage: [far, san]}]
    pve_access_realms:
      - {realm: corp, type: ldap, server1: ldap.example.org, base_dn: 'dc=example', user_attr: uid, check_connection: true}
    pve_datacenter_options: {http_proxy: 'http://user:SECRET@proxy.example.org:3128'}
    pve_datacenter_node_dns: {search: example.org, servers: [192.0.2.53]}
    pve_datacenter_metric_servers:
      - {id: influx, type: influxdb, server: influx.example.org, port: 8086, influxdbproto: https, token: SECRET-influx}
    pve_verify_backup_max_age: 2d
