# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The modules vm and container against the official schema of the API."""

import random
import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.reading import omissions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_adoption import Adopted
from pvestandin import schema


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Adopted(tmp_path, monkeypatch)


CALL = ("node", "vmid", "delete", "digest", "force", "revert", "skiplock")
LEFT_OUT = {
    "unused0": "a detached volume is no setting",
    "lock": "it belongs to a task",
    "bootdisk": "it belongs to the old form of the boot order",
    "cdrom": "it is another name for ide2",
    "smp": "Proxmox VE turns it into sockets with the next change",
}
# For texts whose form the schema does not spell out
TEXTS = {
    **dict.fromkeys(("file", "volume"), "tank:vm-100-disk-0"),
    **dict.fromkeys(("macaddr", "hwaddr"), "BC:24:11:00:00:01"),
    **dict.fromkeys(("cpus", "hostnodes", "trunks"), "2;3"),
    "size": "3G", "wwn": "0x0123456789abcdef", "mp": "/srv", "idmap": "passthrough", "mountoptions": "noatime;nodev",
    "ip": "192.0.2.5/24", "gw": "192.0.2.1", "ip6": "auto", "gw6": "fe80::1", "boot": "order=scsi0", "startup": "order=1,up=2",
    "ipconfig0": "ip=dhcp", "smbios1": "base64=1,sku=QQ==", "vmgenid": "0", "env": "A=b",
}  # fmt: skip


def settings(resource):
    params = schema.description("PUT", f"/nodes/{{node}}/{resource.kind.type}/{{vmid}}/config")["params"]
    return {key.replace("[n]", "0"): one for key, one in params.items() if key not in CALL}


def generated(rng, key, spec):
    if isinstance(spec.get("format"), dict):
        keys = {
            name: one
            for name, one in spec["format"].items()
            if "alias" not in one and name not in ("import-from", "media")
        }
        needed = {name for name, one in keys.items() if one.get("default_key") or not one.get("optional")}
        chosen = [name for name in keys if name in needed or rng.random() < 0.4] or [*keys][:1]
        # Proxmox refuses one limit in two units
        chosen = [name for name in chosen if f"m{name}" not in chosen]
        return ",".join(
            ("" if keys[name].get("default_key") else f"{name}=") + generated(rng, name, keys[name])
            for name in sorted(chosen, key=lambda name: not keys[name].get("default_key"))
        )
    if "enum" in spec:
        return rng.choice(spec["enum"])
    if spec["type"] == "string":
        return TEXTS.get(key, "text")
    least = int(spec.get("minimum", 0))
    return str(rng.randint(least, 1 if spec["type"] == "boolean" else int(spec.get("maximum", least + 99))))


@pytest.mark.usefixtures("node")
def test_keys_without_an_option():
    found = {}
    for resource in (VirtualMachine, Container):
        known = "|".join(
            [*(one.name for one in resource.fields if not one.transient), *(one.slot for one in resource.parts)]
        )
        found |= {
            key: omissions.explain_missing_option(key) for key in settings(resource) if not re.fullmatch(known, key)
        }
    assert found == LEFT_OUT


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resource", "option", "slot"), [(VirtualMachine, "disks", "scsi0"), (Container, "mounts", "mp0")]
)
def test_generated_guests_survive_gathering_and_an_edit(node, resource, option, slot):
    for seed in range(12):
        rng = random.Random(seed)
        config = {
            key: generated(rng, key, one)
            for key, one in settings(resource).items()
            if key == slot or (key not in LEFT_OUT and rng.random() < 0.6)
        }
        item, notes = node.has(resource, "".join(f"{key}: {value}\n" for key, value in config.items())).gather()
        expected = r"'100': (\w+\.bps(_rd|_wr)?(, )?)+: not supported|the content of"
        assert [one for one in notes if not re.search(expected, one)] == [], seed
        assert node.attempt(item, state="replaced").get("changes") == [], seed
        # gathered as a default for new containers only
        if item.pop("create_only", None):
            del item[option][slot]["backup"]
        backup = item[option][slot]["backup"] = not item[option][slot].get("backup")
        assert node.attempt(item).get("msg") is None, seed
        ((_, _, form),) = node.writes
        assert form.keys() == {slot, "digest"}, seed
        assert {*form[slot].split(",")} == {*config[slot].split(","), f"backup={backup:d}"} - {
            f"backup={not backup:d}"
        }, seed
