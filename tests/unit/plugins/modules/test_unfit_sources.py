# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What only the other modules of a call know about a guest: its image, and the address that another kind gives up."""

import hashlib

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.node_files import NodeFiles
from pvestandin.storage import imports

from .team_site import Team

ADDRESS = {"networks": {"net0": {"bridge": "vmbr0"}}, "ipconfig": {"ipconfig0": {"ip": "192.0.2.8/24"}}}
DISKS = {"scsi0": {"storage": "local", "import_from": "local:import/os.raw"}}


@pytest.fixture
def team(tmp_path, monkeypatch):
    team = Team(tmp_path, monkeypatch)
    team.write("storage.cfg", "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,import,vztmpl\n")
    for name in ("import/os.raw", "template/cache/os.tar.zst"):
        (team.root / "var/lib/vz" / name).parent.mkdir(parents=True, exist_ok=True)
        (team.root / "var/lib/vz" / name).write_text("old")
    monkeypatch.setattr(NodeFiles, "checksum", lambda *_arguments: hashlib.sha256(b"old").hexdigest())
    monkeypatch.setattr(imports, "_qemu_img", lambda *_arguments: '{"format": "raw", "virtual-size": 512}')
    return team


def with_image(content, *vms):
    checksum = f"sha256:{hashlib.sha256(content).hexdigest()}"
    image = {"name": "os.raw", "storage": "local", "url": "https://example.org/os.raw", "checksum": checksum}
    return {"pve_guest_images": [image], "pve_guest_vms": list(vms)}


@pytest.mark.parametrize("exists", [False, True], ids=["new VM", "new disk"])
def test_nothing_is_built_from_a_file_with_another_checksum(team, exists):
    if exists:
        team.create_by_hand(120)
    vm = {"vmid": 120, "name": "g120", "disks": DISKS}
    for check in (True, False):
        result = team.attempt(with_image(b"new", vm), check=check)
        assert (result["failed"], team.writes) == (True, [])
        assert "os.raw is not used, because its file on pve1 does not have the listed checksum" in result["msg"]
    team.site(with_image(b"old", vm))
    assert team.site(with_image(b"new", vm | {"cores": 2}))


@pytest.mark.parametrize(
    ("edit", "is_refused"),
    [({}, True), ({"running": False}, False), ({"ipconfig": {"ipconfig0": {"ip": "192.0.2.9/24"}}}, False)],
)
def test_container_takes_the_address_that_a_vm_gives_up(team, edit, is_refused):
    vm = {"vmid": 120, "name": "g120", "running": True, **ADDRESS}
    team.site({"pve_guest_vms": [vm]})
    container = {"vmid": 121, "ostemplate": "local:vztmpl/os.tar.zst", "rootfs": {"storage": "local"}, "running": True}
    container["networks"] = {"net0": {"name": "eth0", "bridge": "vmbr0", "ip": "192.0.2.8/24"}}
    result = team.attempt({"pve_guest_vms": [vm | edit], "pve_guest_containers": [container]})
    assert result["failed"] is is_refused, result
