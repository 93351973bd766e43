# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of the role lae.proxmox (docs/lae-proxmox.md). The lists of resources name theirs in C(peers)."""

from __future__ import annotations

COUNTERPARTS = {
    "pve_ceph_enabled": "pve_ceph_mons",
    "pve_ceph_mds_group": "pve_ceph_mds",
    "pve_ceph_mgr_group": "pve_ceph_mgrs",
    "pve_ceph_mon_group": "pve_ceph_mons",
    "pve_ceph_nodes": "pve_ceph_members",
    "pve_ceph_repository_line": "pve_ceph_repository",
    "pve_cluster_addr0": "pve_cluster_links",
    "pve_cluster_addr0_priority": "pve_cluster_links",
    "pve_cluster_addr1": "pve_cluster_links",
    "pve_cluster_addr1_priority": "pve_cluster_links",
    "pve_cluster_clustername": "pve_cluster_name",
    "pve_cluster_enabled": "pve_cluster_name",
    "pve_cluster_ha_groups": "pve_ha_placement",
    "pve_domains_cfg": "pve_access_realms",
    "pve_extra_packages": "pve_host_packages",
    "pve_group": "pve_hosts",
    "pve_iommu_passthrough_mode": "pve_host_cmdline",
    "pve_iommu_unsafe_interrupts": "pve_host_module_options",
    "pve_mediated_devices_enabled": "pve_host_cmdline",
    "pve_pci_device_ids": "pve_host_module_options",
    "pve_pcie_ignore_msrs": "pve_host_module_options",
    "pve_pcie_ovmf_enabled": "pve_host_module_options",
    "pve_pcie_passthrough_enabled": "pve_host_cmdline",
    "pve_pcie_report_msrs": "pve_host_module_options",
    "pve_pools": "pve_access_pools",
    "pve_reboot_on_kernel_update": "pve_host_reboot",
    "pve_repository": "pve_host_repository",
    "pve_repository_line": "pve_host_repository",
    "pve_ssl_certificate": "pve_certificate_pem",
    "pve_ssl_letsencrypt": "pve_certificate_domains",
    "pve_ssl_private_key": "pve_certificate_key",
    "pve_vfio_blacklist_drivers": "pve_host_module_blacklist",
    "pve_watchdog": "pve_host_watchdog",
    "pve_watchdog_ipmi_action": "pve_host_module_options",
    "pve_watchdog_ipmi_timeout": "pve_host_module_options",
    "pve_zfs_create_volumes": "pve_storage_local",
    "pve_zfs_options": "pve_host_module_options",
}
# What holds here instead
WITHOUT_COUNTERPART = {
    "pve_check_for_kernel_update": "`pve_host_reboot` decides whether a new kernel is booted",
    "pve_default_kernel_version": "Pin a kernel with `proxmox-boot-tool kernel pin`",
    "pve_fetch_directory": "No files are fetched",
    "pve_hooks": "Put your own tasks in a playbook of their own",
    "pve_manage_hosts_enabled": "`/etc/hosts` only gets the entry of the node itself",
    "pve_manage_ssh": "The configuration of SSH is not changed",
    "pve_no_log": "Secrets are never logged",
    "pve_reboot_on_kernel_update_delay": "A reboot waits until the node is back",
    "pve_remove_old_kernels": "Kernels of Proxmox VE are not removed",
    "pve_remove_subscription_warning": "It changes files of Proxmox VE, which each update restores",
    "pve_run_proxmox_upgrades": "`upgrade.yml` installs updates",
    "pve_run_system_upgrades": "`upgrade.yml` installs updates",
    "pve_ssh_port": "Set `ansible_port`. The configuration of SSH is not changed",
    "pve_zfs_enabled": "ZFS comes with Proxmox VE, and `pve_storage_local` creates pools",
    "pve_zfs_zed_email": "ZED writes to root, and `pve_datacenter_notification_targets` forwards root's mail",
}
