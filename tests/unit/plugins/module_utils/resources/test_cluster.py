# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every way in which the configuration of a guest refers to something of the cluster."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import guest_references

NAMES = ["nas", "san", "snip", "lab", "pci:gpu", "usb:key", "dir:media"]


def list_all(config):
    for references in (guest_references.list_storages, guest_references.list_bridges, guest_references.list_mappings):
        yield from references(config)


def find_users(api, names, references):
    return {name: list(map(str, uses)) for name, uses in guest_references.find_users(api, names, references).items()}


class Api:
    client = SimpleNamespace(runs_on=lambda _node: False)

    def __init__(self, config: Any) -> None:
        self.config = config

    def get(self, path: str, **_params: Any) -> Any:
        if path == "/cluster/resources":
            return [{"vmid": 110, "type": "qemu", "node": "pve3"}]
        if path == "/nodes":
            return [{"node": "pve3", "status": "online"}]
        if isinstance(self.config, Exception):
            raise self.config
        return self.config


@pytest.mark.parametrize(
    ("setting", "value", "name"),
    [
        ("scsi0", "san:vm-110-disk-0,size=8G", "san"),
        ("ide2", "file=nas:iso/debian.iso,media=cdrom", "nas"),
        ("rootfs", "nas:110/vm-110-disk-0.raw,size=8G", "nas"),
        ("unused0", "san:vm-110-disk-1", "san"),
        ("efidisk0", "san:vm-110-disk-2,efitype=4m", "san"),
        ("vmstatestorage", "san", "san"),
        ("hookscript", "snip:snippets/up.pl", "snip"),
        ("cicustom", "network=other:snippets/n.yml,user=snip:snippets/u.yml", "snip"),
        ("net0", "virtio=BC:24:11:00:00:01,bridge=lab,firewall=1", "lab"),
        ("net1", "name=eth1,bridge=lab,type=veth", "lab"),
        ("hostpci0", "mapping=gpu,pcie=1", "pci:gpu"),
        ("usb1", "mapping=key,usb3=1", "usb:key"),
        ("virtiofs0", "media,cache=auto", "dir:media"),
        ("virtiofs1", "dirid=media", "dir:media"),
        ("ide2", "none,media=cdrom", None),
        ("mp0", "/mnt/nas,mp=/srv", None),
        ("hostpci1", "0000:01:00.0", None),
        ("description", "nas:iso/x", None),
        ("serial0", "socket", None),
    ],
)
def test_what_a_setting_refers_to(setting: str, value: str, name: str | None) -> None:
    expected = {name: [f"VM 110 ({setting})"]} if name else {}
    assert find_users(Api({setting: value, "cores": 4}), NAMES, list_all) == expected


def test_a_guest_on_a_node_that_is_offline_may_use_anything() -> None:
    error = ApiError(595, "GET", "/nodes/pve3/qemu/110/config", "No route to host")
    found = find_users(Api(error), ["nas"], guest_references.list_storages)
    assert found == {"nas": ["VM 110 (perhaps: its node does not answer)"]}
