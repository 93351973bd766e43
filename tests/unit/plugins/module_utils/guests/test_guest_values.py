# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the official schema of the API rejects is refused before the first change, and nothing else."""

import apidoc
import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Invalid
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Change, Present
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.checks.values import check_values
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine

VM, CT = VirtualMachine(), Container()
# Other checks have these, or they are no options
ELSEWHERE = {"lock", "bootdisk", "env", "entrypoint", "media", "model", "type", "trans"}


def problems(definition, name, value, present=None):
    try:
        to_set = {name: definition.field(name).read(value)}
    except Invalid as error:
        return [str(error)]
    return list(map(str, check_values(definition, Change("update", "100", None, present, to_set))))


def list_limited(definition, release):
    """Yield the schema of each text with choices or a pattern, with its option, and the way to give it a value."""
    params = apidoc.paths("pve", release)[f"/nodes/{{node}}/{definition.kind.type}/{{vmid}}/config"]["PUT"]["params"]
    for name, schema in params.items():
        name = name.replace("[n]", "0")
        if name in ELSEWHERE or name.startswith("unused"):
            continue
        if not isinstance(schema.get("format"), dict):
            yield schema, name, lambda value: value
            continue
        part = next((part for part in definition.parts if part.slot.count(name.rstrip("0"))), None)
        for key, inner in schema["format"].items():
            if part and key in ELSEWHERE:
                continue
            if part and not part.single:
                yield inner, part.option, lambda value, key=key, slot=name: {slot: {key: value}}
            elif name == "audio0" and key != "device":
                yield inner, name, lambda value, key=key: f"device=AC97,{key}={value}"
            else:
                yield inner, part.option if part else name, lambda value, key=key: f"{key}={value}"


@pytest.mark.parametrize("release", [8, 9, "9.3"])
@pytest.mark.parametrize("definition", [VM, CT], ids=["vm", "container"])
def test_choices_and_patterns_of_the_schema(definition, release):
    limited = [one for one in list_limited(definition, release) if {"enum", "pattern"} & one[0].keys()]
    assert len(limited) > 8
    for schema, name, give in limited:
        assert problems(definition, name, give("l62?")), (name, give("l62?"))
        for choice in schema.get("enum", ()):
            assert problems(definition, name, give(choice)) == []


@pytest.mark.parametrize(
    ("definition", "name", "good", "bad"),
    [
        (VM, "machine", "pc-q35-9.2+pve1,viommu=intel", "q53"),
        (VM, "vga", "qxl,memory=32", "qxl,mem=32"),
        (VM, "hotplug", "disk,network,usb", "disk,net"),
        (VM, "affinity", "0-3,8", "all"),
        (VM, "rng0", "source=/dev/urandom,period=500", "/dev/zero"),
        (VM, "watchdog", "model=i6300esb,action=reset", "action=reboot"),
        (VM, "cicustom", "user=nas:snippets/a.yml,vendor=nas:snippets/b.yml", "nas:snippets/a.yml"),
        (VM, "disks", {"scsi30": {"ssd": True}}, {"scsi31": {"ssd": True}}),
        (VM, "disks", {"virtio0": {"iothread": True}}, {"sata0": {"iothread": True}}),
        (VM, "disks", {"sata0": {"ssd": True}}, {"virtio0": {"ssd": False}}),
        (VM, "cpulimit", 127.5, 128.5),
        (VM, "description", "a\n" * 4096, "a" * 8193),
        (VM, "vga", "std,memory=512", "std,memory=513"),
        (VM, "audio0", {"device": "AC97"}, {"driver": "spice"}),
        (VM, "disks", {"scsi0": {"iops_rd": 100}}, {"scsi0": {"iops_rd": 1.5}}),
        (VM, "disks", {"ide0": {"file": "local:iso/a.iso"}}, {"ide0": {"file": "a.iso"}}),
        (VM, "ipconfig", {"ipconfig0": {"ip": "192.0.2.5/24"}}, {"ipconfig0": {"ip": "192.0.2.5"}}),
        (VM, "networks", {"net0": {"macaddr": "bc:24:11:00:00:01"}}, {"net0": {"macaddr": "01:00:5e:00:00:01"}}),
        (VM, "pci", {"hostpci0": {"host": "0000:01:00.0;02:00"}}, {"hostpci0": {"host": "1:00"}}),
        (CT, "nameserver", ["192.0.2.1", "fe80::1%eth0", "::1"], ["dns.example.org"]),
        (CT, "searchdomain", ["example.org", "lan"], ["a_b"]),
        (CT, "networks", {"net0": {"ip6": "2001:db8::5/64", "gw6": "fe80::1"}}, {"net0": {"ip": "auto"}}),
        (CT, "mounts", {"mp0": {"mp": "/srv/.cache"}}, {"mp0": {"mp": "/srv/../x"}}),
        (CT, "hookscript", "local:snippets/hook.pl", "/root/hook.pl"),
        (CT, "devices", {"dev0": {"path": "/dev/kvm", "mode": "0660"}}, {"dev0": {"path": "/dev/kvm", "mode": 0o660}}),
    ],
    ids=lambda value: str(getattr(value, "name", value))[:20],
)
def test_forms(definition, name, good, bad):
    assert problems(definition, name, good) == []
    assert len(problems(definition, name, bad)) == 1


def test_what_a_guest_has_stays():
    present = Present("100", None, {"disks": {"scsi0": {"aio": "future"}}}, {})
    assert problems(VM, "disks", {"scsi0": {"aio": "future", "ssd": True}}, present) == []
    assert problems(VM, "disks", {"scsi1": {"aio": "future"}}, present) == [
        "disks.scsi1.aio: expected one of native, threads, io_uring, found 'future'"
    ]
