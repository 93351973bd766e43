# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Each key of an entry or of the defaults reaches the guest, or a message names it.

Each key is tried in the entry and in the defaults, for a new and for an existing guest, in a seeded sample of the presets and
origins. GUEST_KEY_SAMPLES=200 tries all situations.
"""

import itertools
import os
import random
import re
from collections import Counter
from typing import NamedTuple

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.kinds import BOOL
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.guest_keys import KINDS, TRANSLATED, VALID
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.presets import PRESETS
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_settings import KEY, Estate

SAMPLES = int(os.environ.get("GUEST_KEY_SAMPLES", "1"))
ORIGINS = {
    "vm": {
        "image": {"image": "local:import/one.qcow2"},
        "iso": {"iso": "local:iso/one.iso"},
        "clone": {"clone": 900},
        "import": {"source": "local:import/one.ova"},
    },
    "container": {"image": {"image": "local:vztmpl/one.tar.zst"}, "clone": {"clone": 902}},
}
# Values that the configuration has as they are, under the same key
PLAIN = {
    "affinity": "0-1", "amd_sev": "type=std", "args": "-no-hpet", "balloon": 256, "bios": "ovmf", "citype": "nocloud",
    "cicustom": "vendor=local:snippets/one.yml", "ciuser": "ops", "cmode": "shell", "cores": 3, "cpu": "host", "cpulimit": 2,
    "cpuunits": 50, "description": "Payroll", "entrypoint": "/bin/sh", "hookscript": "local:snippets/one.yml",
    "hostname": "other", "hotplug": "disk", "hugepages": "2", "intel_tdx": "type=tdx,attestation=0", "keyboard": "de",
    "machine": "pc-q35-9.0", "memory": 3072, "migrate_downtime": 2, "migrate_speed": 70, "name": "other",
    "nameserver": "192.0.2.53", "rng0": "source=/dev/urandom", "scsihw": "lsi", "searchdomain": "example.org", "shares": 20,
    "sockets": 2, "startdate": "2020-01-31", "swap": 64, "tags": "web", "tty": 4, "vcpus": 1, "vga": "virtio", "vmgenid": "0",
    "vmstatestorage": "tank", "watchdog": "model=ib700",
    **{f"serial{number}": "/dev/ttyS0" for number in range(4)},
    **{f"parallel{number}": "/dev/parport0" for number in range(3)},
}  # fmt: skip
# Values, each with a pattern for its trace
TRACED = {
    "address": ("192.0.2.7", r"^(net|ipconfig)0: .*ip=192.0.2.7/24"),
    "address6": ("2001:db8::7/64", r"^(net|ipconfig)0: .*ip6=2001:db8::7/64"),
    "agent": ({"type": "isa"}, "^agent: .*type=isa"),
    "audio0": ({"device": "AC97"}, "^audio0: device=AC97"),
    "boot": (["net0"], "^boot: order=net0$"),
    "bridge": ("vmbr7", "^net0: .*bridge=vmbr7"),
    "cipassword": ("s3cr3t", "^cipassword: "),
    "devices": ({"dev0": "/dev/fuse"}, "^dev0: .*/dev/fuse"),
    "disk": ("77G", "^(scsi0|rootfs): .*size=77G"),
    "disks": ({"scsi0": {"storage": "tank"}}, "^scsi0: tank:"),
    "efidisk": ({"storage": "tank"}, "^efidisk0: tank:"),
    "env": (["PORT=8123"], "PORT=8123"),
    "features": ({"fuse": True}, "^features: .*fuse=1"),
    "firewall": ({"enable": True}, "^firewall {'enable': True}"),
    "full": (True, "^call .*'full': '1'"),
    "gateway": ("192.0.2.254", r"^(net|ipconfig)0: .*gw=192.0.2.254"),
    "gateway6": ("2001:db8::1", r"^(net|ipconfig)0: .*gw6=2001:db8::1"),
    "ipconfig": ({"ipconfig0": {"ip6": "auto"}}, "^ipconfig0: .*ip6=auto"),
    "iso": ("local:iso/two.iso", r"^ide\d: local:iso/two.iso"),
    "ivshmem": ({"size": 8}, "^ivshmem: size=8"),
    "locale": ("de_AT.UTF-8", "^inside .*de_AT"),
    "lxc": (["lxc.cap.drop: sys_time"], "sys_time"),
    "mounts": ({"mp0": {"mp": "/srv"}}, "^mp0: .*mp=/srv"),
    "network": ("ops", "^net0: .*tag=30"),
    "networks": ({"net0": {"mtu": 1400}}, "^net0: .*mtu=1400"),
    "node": ("pve2", "^on pve2"),
    "numa_nodes": ({"numa0": {"cpus": "0"}}, "^numa0: cpus=0"),
    "onboot": (False, r"(?s)\A(?!.*^onboot: 1)"),
    "ostemplate": ("local:vztmpl/two.tar.zst", "^call .*two.tar.zst"),
    "packages": (["nginx"], "^inside .*nginx"),
    "password": ("s3cr3t", "^call .*s3cr3t"),
    "pci": ({"hostpci0": "01:00"}, "^hostpci0: .*01:00"),
    "pool": ("prod", "^pools .*'prod'"),
    "rootfs": ({"storage": "tank"}, "^rootfs: tank:"),
    "running": (True, "^runs True"),
    "smbios1": ({"serial": "A1"}, "^smbios1: .*serial=A1"),
    "source": ("local:import/two.ova", "^call .*two.ova"),
    "spice_enhancements": ({"foldersharing": True}, "^spice_enhancements: foldersharing=1"),
    **dict.fromkeys(("ssh_keys", "sshkeys", "ssh_public_keys"), ([KEY], "^(sshkeys:|call) .*AAAAC3")),
    "startup": ({"order": 4}, "^startup: order=4"),
    "storage": ("tank", "^(scsi0|rootfs): tank:"),
    "timezone": ("Europe/Vienna", "^(timezone:|inside) .*Europe/Vienna"),
    "tpmstate": ({"storage": "tank"}, "^tpmstate0: tank:"),
    "unprivileged": (False, "^call .*'unprivileged': '0'"),
    "usb": ({"usb0": "spice"}, "^usb0: .*spice"),
    "virtiofs": ({"virtiofs0": "share"}, "^virtiofs0: .*share"),
    "vlan": (44, "^net0: .*tag=44"),
    "vm arch": ("x86_64", "^arch: x86_64"),
    "vm clone": (901, "^call .*/901/clone"),
    "vm image": ("local:import/two.qcow2", "^call .*two.qcow2"),
    "vm ostype": ("other", "^ostype: other"),
    "vm preset": ("windows-11", "^ostype: win11"),
    "container arch": ("i386", "^arch: i386"),
    "container clone": (903, "^call .*/903/clone"),
    "container image": ("local:vztmpl/two.tar.zst", "^call .*two.tar.zst"),
    "container ostype": ("alpine", "^ostype: alpine"),
    "container preset": ("docker", "^features: .*keyctl=1"),
}
NEEDS = {"gateway": {"address": "192.0.2.7"}, "gateway6": {"address6": "2001:db8::7/64"}}
CLOUD_INIT = {
    *("address", "address6", "gateway", "gateway6", "ssh_keys", "sshkeys", "ipconfig", "nameserver", "searchdomain"),
    *("ciuser", "cipassword", "ciupgrade", "citype", "cicustom"),
}
SOURCES = {"image", "ostemplate", "clone", "source"}
NO_SETTINGS = {
    **dict.fromkeys(("kind", "vmid", "state"), "it says which guest is meant, or whether there is one"),
    **dict.fromkeys(("adapt", "create_only", "update_password"), "it says how other keys are applied"),
    **dict.fromkeys(("move_volumes", "rename", "restart"), "it allows a change that another key asks for"),
    **dict.fromkeys(("apart_from", "overcommit", "unique_name"), "it is a condition for creating a guest"),
    "rebuild": "it asks for an action",
}


class Situation(NamedTuple):
    kind: str
    key: str
    preset: str | None
    origin: str
    default: bool
    existing: bool

    @property
    def way(self):
        return self.preset, self.origin, self.default, self.existing

    @property
    def linux(self):
        return self.preset in (None, "linux")

    @property
    def copied(self):
        return self.origin in ("clone", "import")


EXCEPTIONS = {
    "a guest may have migrated": lambda s: s.existing and s.key == "node",
    "it only chooses how a clone is made": lambda s: (
        s.key == "full" and (s.existing or (s.default and s.origin != "clone"))
    ),
    "the API neither shows nor changes the login of a container": lambda s: (
        s.existing and s.kind == "container" and (s.key == "password" or (s.copied and "ssh" in s.key))
    ),
    "the default storage is that for new volumes": lambda s: s.default and s.existing and s.key == "storage",
    "an existing copy keeps the size that it was created with": lambda s: (
        s.default and s.existing and s.copied and s.key in ("memory", "disk")
    ),
    "the entry names its own source": lambda s: s.default and s.key in SOURCES and s.origin != "iso",
    "the entry has this key, too": lambda s: s.default and s.key in ("name", s.origin),
    "the default is meant for Linux VMs with cloud-init": lambda s: (
        s.default and s.kind == "vm" and s.key in CLOUD_INIT and not (s.linux and s.origin in ("image", "clone"))
    ),
    "the default is meant for VMs that are known to run Linux": lambda s: (
        s.default
        and s.kind == "vm"
        and s.key in ("packages", "locale")
        and (not s.linux or (s.copied and not s.preset))
    ),
    "the default is meant for Linux VMs from an image": lambda s: (
        s.default and s.kind == "vm" and s.key == "timezone" and not (s.linux and s.origin == "image")
    ),
}


def variation(kind, key):
    """Return a value for the key, and the pattern that shows it."""
    if key in PLAIN:
        return PLAIN[key], f"^{KINDS[kind].field(key).name}: {re.escape(str(PLAIN[key]))}$"
    if found := TRACED.get(f"{kind} {key}") or TRACED.get(key):
        return found
    field = KINDS[kind].field(key)
    assert field.kind is BOOL, f"{key} needs a value in this file"
    return not field.default, f"^{field.name}: {int(not field.default)}$"


def due(kind, key):
    ways = itertools.product([None, *PRESETS[kind]], ORIGINS[kind], (False, True), (False, True))
    every = [Situation(kind, key, *way) for way in ways]
    return [one for one in every if not any(applies(one) for applies in EXCEPTIONS.values())]


def sample(kind, key, tried):
    """A key that the role translates gets all four places. Any other gets two that have nothing in common.

    C(tried) counts the situations of earlier keys. The rarest ones come first.
    """
    chance = random.Random(key)
    places = list(itertools.product((False, True), repeat=2))
    by_place = {place: [one for one in due(kind, key) if (one.default, one.existing) == place] for place in places}
    if key not in TRANSLATED[kind] and SAMPLES == 1 and all(by_place.values()):
        places = chance.choice([[(False, False), (True, True)], [(False, True), (True, False)]])
    for place in places:
        chance.shuffle(by_place[place])
        for one in sorted(by_place[place], key=lambda one: tried[one.way])[:SAMPLES]:
            tried[one.way] += 1
            yield one


def situations():
    for kind in KINDS:
        tried = Counter()
        for key in sorted(VALID[kind] - NO_SETTINGS.keys()):
            yield from sample(kind, key, tried)


def test_sample_has_each_key_and_each_situation():
    tried = list(situations())
    for kind in KINDS:
        own = [one for one in tried if one.kind == kind]
        assert {one.key for one in own} == VALID[kind] - NO_SETTINGS.keys()
        ways = {one.way for one in own}
        assert len(ways) == (len(PRESETS[kind]) + 1) * len(ORIGINS[kind]) * 4


def is_named(key, said):
    """Return whether a message is about the key. It is not enough that the word occurs in a text about another one."""
    forms = [
        rf"(\]|pve_guest_defaults)\.{key}\b",
        rf"\b{key}\)?( \(\w+\))? is now",
        rf"other keys than those in .*\b{key}\b",
        rf"cannot change {key}\b",
        rf"set re{key}: true",
    ]
    return any(re.search(form, said) for form in forms)


def trace(estate, situation):
    config = estate.config(100)
    if situation.kind == "vm" and situation.key in CLOUD_INIT and "-cloudinit" not in str(config):
        return ""
    (system,) = estate.described.systems
    lines = [f"{key}: {value}" for key, value in config.items()] + [f"call {write}" for write in estate.writes]
    lines += [f"on {estate.node_of(100)}", f"runs {estate.runs(100)}"]
    lines += [f"inside {estate.described.hosts([])}", f"firewall {system.entry.firewall}"]
    lines.append(f"pools {[row.get('pool') for row in estate.call('GET', '/cluster/resources', type='vm')]}")
    return "\n".join(lines)


@pytest.mark.slow
@pytest.mark.parametrize("situation", list(situations()), ids=lambda one: "-".join(map(str, one)))
def test_key_takes_effect_or_is_named(tmp_path, monkeypatch, situation):
    kind, key = situation.kind, situation.key
    estate = Estate(tmp_path, monkeypatch)
    estate.call("POST", "/pools", poolid="prod")
    estate.write("nodes/pve1/lxc/903.conf", estate.read("nodes/pve1/lxc/902.conf").replace("902", "903"))
    entry = {"name": "app", "kind": kind, "vmid": 100, **ORIGINS[kind][situation.origin], **NEEDS.get(key, {})}
    if situation.preset:
        entry["preset"] = situation.preset
    defaults = {"running": False, "node": "pve1"}
    if situation.existing:
        first = estate.play(entry, defaults=defaults)
        assert not first.refused, first.said
        assert key in NEEDS or first.said == ""
    value, pattern = variation(kind, key)
    (defaults if situation.default else entry)[key] = value

    outcome = estate.play(entry, defaults=defaults)

    if outcome.refused:
        assert estate.writes == [], outcome.said
    named = is_named(key, outcome.said)
    applied = not outcome.refused and re.search(pattern, trace(estate, situation), re.MULTILINE)
    assert applied or named, outcome.said
