# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Entries of pve_guests through their conversion and the modules, on a node with guests that somebody else created."""

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.guest_keys import KINDS
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import FILES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

IMAGE = "local:import/debian-13.qcow2"
NETWORKS = {
    "ops": {"cidr": "192.168.30.0/24", "gateway": "192.168.30.1", "vlan": 30},
    "lan": {"cidr": "192.0.2.0/24"},
}
ERP = {"name": "erp", "kind": "vm", "vmid": 200}
WEB = {"name": "web", "kind": "vm", "vmid": 201}
APP = {"name": "app", "kind": "container", "vmid": 300}
CONFIGS = {
    "qemu-server/200": """\
#Ask accounting
agent: 0,fstrim_cloned_disks=1
bios: ovmf
boot: order=ide0
cores: 4
ide0: tank:vm-200-disk-0,size=80G
ide2: tank:vm-200-disk-1,format=raw,size=8G
memory: 16384
name: erp
net1: e1000=BC:24:11:00:00:01,bridge=vmbr1,tag=7
ostype: win11
protection: 1
startup: order=3,up=60
""",
    "qemu-server/201": """\
ide0: tank:vm-201-cloudinit,media=cdrom
ipconfig0: ip=192.168.30.9/24,gw=192.168.30.1
name: web
net0: virtio=BC:24:11:00:00:02,bridge=vmbr1,tag=30
sata1: local:iso/cloudinit-seed.iso,media=cdrom
scsi0: tank:vm-201-disk-0,size=8G
scsi1: /dev/disk/by-id/ata-DISK,size=3907018584K
""",
    "lxc/300": """\
arch: amd64
features: fuse=1,keyctl=1
hostname: app
memory: 8192
mp0: /srv,mp=/srv
net0: name=lan0,bridge=vmbr1,gw=192.168.30.1,hwaddr=BC:24:11:00:00:03,ip=192.168.30.5/24,tag=30,type=veth
ostype: debian
rootfs: tank:subvol-300-disk-0,size=20G
unprivileged: 1
""",
}


class Node(StandIn):
    def __init__(self, root, monkeypatch):
        super().__init__(root, monkeypatch, "9.2")
        for name, text in {**FILES, "../../var/lib/vz/import/debian-13.qcow2": ""}.items():
            self.write(name, text)
        for name, text in CONFIGS.items():
            self.write(f"nodes/pve1/{name}.conf", text)

    def attempt(self, *entries, defaults=None, **arguments):
        kind = entries[0]["kind"]
        items = stages_of(entries, networks=NETWORKS, defaults=defaults or {}, numbers="vlan_octet").first
        return self.module(KINDS[kind], config=items[kind], **arguments)

    def apply(self, *entries, **arguments):
        """Returns the writes as (end of the path, parameters). Check mode has to agree, and a second run to change nothing."""
        predicted = self.attempt(*entries, check=True, **arguments)
        assert self.writes == []
        result = self.attempt(*entries, **arguments)
        assert not result["failed"], result["msg"]
        assert result["changes"] == predicted["changes"]
        writes = self.writes
        assert self.attempt(*entries, **arguments)["changes"] == []
        return [(path.rpartition("/")[2], {k: v for k, v in form.items() if k != "digest"}) for _, path, form in writes]

    def refusal(self, *entries, **arguments):
        result = self.attempt(*entries, **arguments)
        assert (result["failed"], self.writes) == (True, [])
        return result["msg"]

    def of(self, entry, what, method="GET", **params):
        return self.call(method, f"/nodes/pve1/{KINDS[entry['kind']].kind.type}/{entry['vmid']}/{what}", **params)
