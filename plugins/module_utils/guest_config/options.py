# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An item of the module C(vm) or C(container), with a typed attribute for each option that a rule reads.

An option that is not set, or set to null, has the default of its attribute.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from .devices import PASSTHROUGH_SLOTS, SINGLE_DISKS, Disk, Nic, Passthrough
from .startup import Startup
from .values import get_list, get_number, get_switch, get_table, get_text, split_keys

_OPTIONS_WITH_SLOTS = ("disks", "mounts", "networks")


@dataclass(frozen=True)
class ImportSource:
    """A VM of another hypervisor."""

    volume: str = ""
    storage: str = ""
    bridge: str = ""
    working_storage: str = ""


@dataclass(frozen=True)
class GuestOptions:
    """C(stated): the names of all options with a value. C(listed_slots) include those that null empties, C(removed_slots)."""

    stated: frozenset[str] = frozenset()
    name: str = ""
    description: str = ""
    pool: str = ""
    running: bool | None = None
    template: bool | None = None
    protection: bool = False
    restart: bool = False
    rename: bool = False
    startup: Startup = field(default_factory=Startup)
    hookscript: str = ""

    node: str = ""
    overcommit: int | None = None
    apart_from: tuple[str, ...] = ()
    unique_name: bool = False
    create_only: tuple[str, ...] = ()
    adapt: tuple[str, ...] = ()
    clone: str = ""
    full: bool | None = None
    storage: str = ""
    source: ImportSource | None = None
    ostemplate: str = ""
    rebuild: str = ""

    cores: int | None = None
    memory: int | None = None
    balloon: int | None = None
    cpu: str = ""
    arch: str = ""
    kvm: bool | None = None
    bios: str = ""
    machine: str = ""
    ostype: str = ""
    args: str = ""
    boot: tuple[str, ...] = ()
    agent: Mapping[str, object] | None = None
    # the serial and parallel ports, by slot
    ports: Mapping[str, str] = field(default_factory=dict)
    # the CPUs of each NUMA node, by slot
    numa_cpus: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    citype: str = ""
    cicustom: str = ""
    cipassword: str = field(default="", repr=False)

    unprivileged: bool | None = None
    ssh_public_keys: tuple[str, ...] = ()
    lxc: tuple[str, ...] = ()

    disks: Mapping[str, Disk] = field(default_factory=dict)
    nics: Mapping[str, Nic] = field(default_factory=dict)
    ipconfig: Mapping[str, Nic] = field(default_factory=dict)
    passthrough: Mapping[str, Passthrough] = field(default_factory=dict)
    listed_slots: frozenset[str] = frozenset()
    removed_slots: frozenset[str] = frozenset()

    @property
    def is_copy(self) -> bool:
        """Whether a new guest gets its devices from another one."""
        return bool(self.clone or self.source)

    @property
    def is_windows(self) -> bool:
        return self.ostype.startswith("w")

    @property
    def drives(self) -> dict[str, Disk]:
        """The disks and drives on the buses of a VM."""
        return {slot: disk for slot, disk in self.disks.items() if disk.is_on_bus}

    @property
    def cloud_init_slots(self) -> list[str]:
        return [slot for slot, disk in self.disks.items() if disk.is_cloud_init]

    @property
    def snippets(self) -> dict[str, str]:
        """The volumes in C(cicustom), by the data that they replace."""
        return split_keys(self.cicustom)

    def list_storages(self) -> dict[str, str]:
        """Return the storages for its new volumes, by the option that names each."""
        storages = {}
        if self.storage:
            storages["storage"] = self.storage
        for disk in self.disks.values():
            if disk.storage:
                storages[f"{disk.option}.storage"] = disk.storage
        return storages

    def list_files(self) -> dict[str, str]:
        """Return the volume IDs that a new guest needs on its node, by the option that names each."""
        files = {}
        if self.ostemplate:
            files["ostemplate"] = self.ostemplate
        # a VM on an ESXi storage is not in a list of files
        if self.source and re.match(r"[^/:]+:import/", self.source.volume):
            files["source"] = self.source.volume
        for drive in self.drives.values():
            for key, volume in (("file", drive.file), ("import_from", drive.import_from)):
                if re.match(r"[^/:]+:", volume):
                    # an OVA file is listed without its disks
                    files[f"{drive.option}.{key}"] = re.sub(r"(?<=\.ova)/.*", "", volume)
        return files

    def list_origins(self) -> dict[str, str]:
        """Return what a new guest is copied from, by the option that names it. An ISO image is only inserted."""
        origins = {}
        if self.clone:
            origins["clone"] = self.clone
        if self.ostemplate:
            origins["ostemplate"] = self.ostemplate
        if self.source:
            origins["source"] = self.source.volume
        for drive in self.drives.values():
            if drive.import_from:
                origins[f"{drive.option}.import_from"] = drive.import_from
        return origins

    def list_mac_addresses(self) -> dict[str, str]:
        return {slot: nic.mac_address for slot, nic in self.nics.items() if nic.mac_address}


def parse_options(values: Mapping[str, object]) -> GuestOptions:
    """C(values) is an item in canonical form."""
    listed_slots, removed_slots = _list_slots(values)
    return GuestOptions(
        stated=frozenset(option for option, value in values.items() if value is not None),
        name=get_text(values, "name") or get_text(values, "hostname"),
        description=get_text(values, "description"),
        pool=get_text(values, "pool"),
        running=get_switch(values, "running"),
        template=get_switch(values, "template"),
        protection=bool(get_switch(values, "protection")),
        restart=bool(get_switch(values, "restart")),
        rename=bool(get_switch(values, "rename")),
        startup=Startup.read(values.get("startup")),
        hookscript=get_text(values, "hookscript"),
        node=get_text(values, "node"),
        overcommit=get_number(values, "overcommit"),
        apart_from=get_list(values, "apart_from"),
        unique_name=bool(get_switch(values, "unique_name")),
        create_only=get_list(values, "create_only"),
        adapt=get_list(values, "adapt"),
        clone=get_text(values, "clone"),
        full=get_switch(values, "full"),
        storage=get_text(values, "storage"),
        source=_parse_source(get_table(values, "source")),
        ostemplate=get_text(values, "ostemplate"),
        rebuild=get_text(values, "rebuild"),
        cores=get_number(values, "cores"),
        memory=get_number(values, "memory"),
        balloon=get_number(values, "balloon"),
        cpu=get_text(values, "cpu"),
        arch=get_text(values, "arch"),
        kvm=get_switch(values, "kvm"),
        bios=get_text(values, "bios"),
        machine=get_text(values, "machine"),
        ostype=get_text(values, "ostype"),
        args=get_text(values, "args"),
        boot=get_list(values, "boot"),
        agent=get_table(values, "agent") or None,
        ports=_parse_ports(values),
        numa_cpus={slot: get_list(keys, "cpus") for slot, keys in _list_entries(values, "numa_nodes")},
        citype=get_text(values, "citype"),
        cicustom=get_text(values, "cicustom"),
        cipassword=get_text(values, "cipassword"),
        unprivileged=get_switch(values, "unprivileged"),
        ssh_public_keys=get_list(values, "ssh_public_keys"),
        lxc=get_list(values, "lxc"),
        disks=_parse_disks(values),
        nics=_parse_nics(values, "networks"),
        ipconfig=_parse_nics(values, "ipconfig"),
        passthrough=_parse_passthrough(values),
        listed_slots=listed_slots,
        removed_slots=removed_slots,
    )


def _list_entries(values: Mapping[str, object], option: str) -> Iterator[tuple[str, Mapping[str, object]]]:
    for slot, keys in get_table(values, option).items():
        if keys and isinstance(keys, Mapping):
            yield slot, keys


def _list_slots(values: Mapping[str, object]) -> tuple[frozenset[str], frozenset[str]]:
    listed, removed = set(), set()
    for option in _OPTIONS_WITH_SLOTS:
        for slot, keys in get_table(values, option).items():
            listed.add(slot)
            if keys is None:
                removed.add(slot)
    return frozenset(listed), frozenset(removed)


def _parse_source(keys: Mapping[str, object]) -> ImportSource | None:
    if not keys:
        return None
    volume, storage = get_text(keys, "volume"), get_text(keys, "storage")
    return ImportSource(volume, storage, get_text(keys, "bridge"), get_text(keys, "working_storage"))


def _parse_ports(values: Mapping[str, object]) -> dict[str, str]:
    ports = {}
    for option, value in values.items():
        if value is not None and re.fullmatch(r"(serial|parallel)\d", option):
            ports[option] = str(value)
    return ports


def _parse_disks(values: Mapping[str, object]) -> dict[str, Disk]:
    entries = dict(_list_entries(values, "disks"))
    for slot, option in SINGLE_DISKS.items():
        if get_table(values, option):
            entries[slot] = get_table(values, option)
    entries.update(_list_entries(values, "mounts"))
    return {slot: Disk.from_keys(slot, keys) for slot, keys in entries.items()}


def _parse_nics(values: Mapping[str, object], option: str) -> dict[str, Nic]:
    return {slot: Nic.from_keys(slot, keys) for slot, keys in _list_entries(values, option)}


def _parse_passthrough(values: Mapping[str, object]) -> dict[str, Passthrough]:
    found = {}
    for pattern, (option, _short, _mapping_type) in PASSTHROUGH_SLOTS.items():
        for slot, keys in _list_entries(values, option):
            found[slot] = Passthrough.from_keys(slot, pattern, keys)
    return found
