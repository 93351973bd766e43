# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Entries of pve_guests as the role applies them, with all that the user is told."""

from dataclasses import dataclass

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.all_entries import describe
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.guest_keys import KINDS, ignored_defaults
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster

STORAGES = "dir: local\n\tpath /var/lib/vz\n\tcontent import,iso,vztmpl,snippets\n\n" + "".join(
    f"zfspool: {name}\n\tpool {name}\n\tcontent images,rootdir\n\n" for name in ("local-lvm", "tank")
)
FILES = ["import/{}.qcow2", "import/{}.ova", "template/iso/{}.iso", "template/cache/{}.tar.zst", "snippets/{}.yml"]
NETWORKS = {"ops": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1", "vlan": 30}}
IMAGES = [{"name": "virtio-win.iso", "storage": "local"}]
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x admin"
_VM = "memory: 1024\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0\ntemplate: 1\n"
TEMPLATES = {
    "qemu-server/900": f"name: cloud\n{_VM}scsi0: local-lvm:base-900-disk-0,size=4G\n"
    "ide2: local-lvm:vm-900-cloudinit,media=cdrom\nipconfig0: ip=198.51.100.9/24\n",
    "qemu-server/901": f"name: plain\n{_VM}virtio0: local-lvm:base-901-disk-0,size=4G\nballoon: 768\n",
    "lxc/902": "hostname: base\nmemory: 1024\nostype: debian\ntemplate: 1\nunprivileged: 1\n"
    "rootfs: local-lvm:basevol-902-disk-0,size=4G\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:02,type=veth\n",
}


@dataclass
class Outcome:
    refused: bool
    said: str
    changes: tuple = ()


class Estate(Cluster):
    def __init__(self, base, monkeypatch):
        super().__init__(base, monkeypatch, STORAGES, nodes=("pve1", "pve2"))
        names = [one.format(name) for one in FILES for name in ("one", "two")] + ["template/iso/virtio-win.iso"]
        for node in self.nodes:
            for name in names:
                file = base / node / "var/lib/vz" / name
                file.parent.mkdir(parents=True, exist_ok=True)
                file.touch(0o755)
        for name, text in TEMPLATES.items():
            self.write(f"nodes/pve1/{name}.conf", text)

    def send(self, method, path, params, timeout):
        if not path.endswith("/import-metadata"):
            return super().send(method, path, params, timeout)
        return {
            "create-args": {"name": "old", "cores": 2, "memory": 1024, "ostype": "l26", "boot": "order=scsi0"},
            "disks": {"scsi0": {"volid": f"local:{params['volume']}/disk1.vmdk"}},
            "net": {"net0": {"model": "vmxnet3"}},
        }

    def play(self, *entries, defaults=None, check=False):
        self.writes = []
        self.described = found = describe(entries, Site(NETWORKS, IMAGES, defaults or {}))
        said = [*found.findings, *found.unused(), *ignored_defaults(defaults or {})]
        if not all(one.warning for one in said):
            return Outcome(True, "\n".join(map(str, said)))
        kind = entries[0]["kind"]
        result = self.module(KINDS[kind], config=found.items[kind], written_as=found.written_as(), check=check)
        said += [*result["warnings"], result.get("msg", "")]
        return Outcome(result["failed"], "\n".join(map(str, said)).strip(), tuple(result.get("changes", ())))

    def converge(self, *entries, defaults=None):
        """Return what the user is told. Check mode has to agree, and a second run to change nothing."""
        predicted = self.play(*entries, defaults=defaults, check=True)
        outcome = self.play(*entries, defaults=defaults)
        assert (outcome, outcome.refused) == (predicted, False), outcome.said
        assert self.play(*entries, defaults=defaults).changes == ()
        return outcome.said

    def refuses(self, *entries):
        predicted, outcome = self.play(*entries, check=True), self.play(*entries)
        assert (outcome, outcome.refused, self.writes) == (predicted, True, [])
        return outcome.said
