# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The modules of guests in the contract of all resource modules."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract import Case

TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"
FILES = {
    "storage.cfg": (
        "dir: local\n\tpath /var/lib/vz\n\tcontent backup,import,iso,vztmpl\n\n"
        "zfspool: tank\n\tpool tank\n\tcontent images,rootdir\n\n"
    ),
    "mapping/usb.cfg": "licence\n\tmap id=0529:0001,node=pve1\n",
    # below /etc/pve/../..
    f"../../var/lib/vz/template/cache/{TEMPLATE.rpartition('/')[2]}": "",
}

ISO = "local:iso/debian-13.iso"
FILES[f"../../var/lib/vz/template/iso/{ISO.rpartition('/')[2]}"] = ""

CASES = {
    "vm": Case(
        items=[
            {
                "vmid": "110",
                "name": "web",
                "cores": 4,
                "memory": 8192,
                "balloon": 2048,
                "disks": {
                    "scsi0": {"storage": "tank", "size": "8G", "discard": "on", "iothread": True},
                    "ide2": {"storage": "tank", "media": "cloudinit"},
                    "ide0": {"media": "cdrom", "file": ISO},
                },
                "bios": "ovmf",
                "efidisk": {"storage": "tank", "efitype": "4m", "pre_enrolled_keys": True},
                "tpmstate": {"storage": "tank", "version": "v2.0"},
                "networks": {"net0": {"bridge": "vmbr0", "tag": 30, "firewall": True}},
                "ipconfig": {"ipconfig0": {"ip": "192.0.2.10/24", "gw": "192.0.2.1"}},
                "ciuser": "admin",
                "cipassword": "s3cr3t-cloud",
                "sshkeys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x admin+one@example.org"],
                "agent": {"enabled": True},
                "usb": {"usb0": {"mapping": "licence"}},
                "serial0": "socket",
                "boot": ["scsi0", "net0"],
                "description": "Web: the first",
                "tags": ["prod"],
                "onboot": True,
                "running": True,
            },
            {"vmid": "111", "name": "db", "disks": {"scsi0": {"storage": "tank", "size": "4G"}}},
        ],
        changed={"vmid": "110", "memory": 4096, "balloon": None, "ciuser": "root"},
        dropped=[
            "cores",
            "memory",
            "balloon",
            "ciuser",
            "sshkeys",
            "agent",
            "serial0",
            "description",
            "tags",
            "onboot",
        ],
        identity=["vmid"],
        files=FILES,
        secrets=["s3cr3t-cloud"],
        arguments={"allow_remove": ["110 web", "111 db"]},
        filled=["networks", "efidisk", "tpmstate"],
    ),
    "container": Case(
        items=[
            {
                "vmid": "120",
                "hostname": "dns",
                "ostemplate": TEMPLATE,
                "rootfs": {"storage": "tank", "size": "8G"},
                "mounts": {"mp0": {"mp": "/srv", "storage": "tank", "size": "512M", "backup": True}},
                "networks": {
                    "net0": {"name": "eth0", "bridge": "vmbr0", "tag": 30, "ip": "192.0.2.53/24", "gw": "192.0.2.1"}
                },
                "cores": 2,
                "memory": 1024,
                "features": {"nesting": True},
                "nameserver": ["192.0.2.2", "192.0.2.1"],
                "onboot": True,
                "startup": {"order": 1, "up": 30},
                "description": "DNS: the first\nof two",
                "tags": ["prod", "dns"],
                "password": "s3cr3t-container",
                "running": True,
            },
            {"vmid": "121", "hostname": "web", "ostemplate": TEMPLATE, "rootfs": {"storage": "tank", "size": "4G"}},
        ],
        changed={"vmid": "120", "memory": 2048, "cores": None, "tags": ["prod"]},
        dropped=["cores", "memory", "features", "nameserver", "onboot", "startup", "description", "tags"],
        identity=["vmid"],
        files=FILES,
        secrets=["s3cr3t-container"],
        arguments={"allow_remove": ["120 dns", "121 web"]},
        filled=["networks"],
    ),
}
