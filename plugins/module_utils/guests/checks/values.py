# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values that Proxmox rejects when they are written (PVE/QemuServer.pm, PVE/QemuServer/Drive.pm, PVE/LXC/Config.pm).

The field tables do not have these limits, because they also read existing guests, which may hold anything.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...core.findings import Finding, expected, listed
from ...definitions.changes import Change
from ...definitions.kinds import plain_text
from ...guest_config.devices import DISK_BUSES
from ...guest_config.guest import CONTAINER, VM, GuestKind
from ...guest_config.values import get_table
from ..options.definition import GuestDefinition
from ..options.vm_devices import DRIVE


@dataclass(frozen=True)
class Form:
    pattern: str
    meaning: str


def _one_of(words: str) -> Form:
    return Form("|".join(map(re.escape, words.split())), f"one of {listed(words.split())}")


def _pairs(short: str, meaning: str, keys: Mapping[str, str]) -> Form:
    """A property string that its option takes as text. C(keys): the patterns of their values."""
    pair = "|".join([keys[short], *(f"{key}=(?:{pattern})" for key, pattern in keys.items())])
    return Form(f",*(?:{pair})(?:,+(?:{pair}))*,*", meaning)


_SWITCH = "(?i:[01]|on|off|yes|no|true|false)"
_RANGES = Form(r"\d+(-\d+)?(;\d+(-\d+)?)*", "numbers or ranges such as 0-3")
_VOLUME = r"[A-Za-z][\w.-]*:[^,]+"
_SCRIPT = Form(_VOLUME, "a volume such as local:snippets/hook.pl")
_INTERFACE = Form(r"[-.\w]+", "the name of an interface")
_FORMAT = _one_of("raw qcow qed qcow2 vmdk cloop")
_MACHINE = r"pc|q35|pc(-i440fx|-q35)?-\d+(\.\d+)+(\+pve\d+)?(\.pxe)?|virt(-\d+(\.\d+)+)?(\+pve\d+)?"
_DISPLAY = "cirrus|qxl[234]?|none|serial[0-3]|std|virtio(-gl)?|vmware"
_ID_MAP = Form(
    r"passthrough|[ug]:\d+:\d+:[1-9]\d*(;[ug]:\d+:\d+:[1-9]\d*)*", "passthrough, or ranges such as u:0:1000:1"
)
_LABEL = "[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?"
_DOMAIN = rf"{_LABEL}(\.{_LABEL})*"
_IPV4, _IPV6 = r"\d+(\.\d+){3}", "[0-9A-Fa-f]*:[0-9A-Fa-f:.]+"
# The field tables have read these as addresses of either version
_ADDRESSING = {
    "ip": Form(rf"dhcp|manual|{_IPV4}/\d+", "dhcp, manual, or an IPv4 address with its prefix length"),
    "ip6": Form(rf"auto|dhcp|manual|{_IPV6}/\d+", "auto, dhcp, manual, or an IPv6 address with its prefix length"),
    "gw": Form(_IPV4, "an IPv4 address without a prefix length"),
    "gw6": Form(_IPV6, "an IPv6 address without a prefix length"),
}
_UNICAST = Form(".[02468ACE]:.*", "a unicast MAC address, whose first byte is even")
_NOTES = Form("(?s).{0,8192}", "at most 8192 characters")
_WHOLE = Form(r"\d+", "a whole number of 0 or more")
_MOUNT_PATH = Form(r"(?!\.\./|.*/\.\.?(/|$)).+", "a path without '.' and '..' in it")
_PCI_ADDRESS = r"([0-9a-f]{4,}:)?[0-9a-f]{2}:[0-9a-f]{2}(\.[0-9a-f])?"
_PCI_ID = Form("0x[0-9A-Fa-f]{4}", "an ID such as 0x10de")


def _list_of(pattern: str, meaning: str) -> Form:
    return Form(f"(?:{pattern})(?:;(?:{pattern}))*", meaning)


# By option, or by option and key
_FORMS: Mapping[GuestKind, Mapping[str, Form]] = {
    VM: {
        "affinity": Form(r"\s*\d+(-\d+)?\s*(,\s*\d+(-\d+)?\s*)*,?", "CPUs such as 0-3,8"),
        "agent.type": _one_of("virtio isa"),
        "cicustom": Form(
            f"((meta|network|user|vendor)={_VOLUME},*)+", "snippets such as vendor=local:snippets/vendor.yml"
        ),
        "cpulimit": Form(r"(\d\d?|1[01]\d|12[0-7])(\.\d+)?|128", "0 to 128"),
        "description": _NOTES,
        **{f"disks.{key}": _WHOLE for key in DRIVE.keys if key.startswith(("iops", "bps"))},
        "disks.file": Form(r"none|cdrom|/.+|[^/:]+:.+", "none, or a volume such as local:iso/debian.iso"),
        "disks.aio": _one_of("native threads io_uring"),
        "disks.cache": _one_of("none writethrough writeback unsafe directsync"),
        "disks.format": _FORMAT,
        "disks.product": Form(r"[\w\s-]{0,16}", "up to 16 letters, digits, blanks, '-' and '_'"),
        "disks.queues": Form(r"[2-9]|[1-9]\d+", "2 or more"),
        "disks.rerror": _one_of("ignore report stop"),
        "disks.serial": Form(r"[-%\w.!~*'()]{1,60}", "up to 60 URL-encoded characters"),
        "disks.vendor": Form(r"[\w\s-]{0,8}", "up to 8 letters, digits, blanks, '-' and '_'"),
        "disks.werror": _one_of("enospc ignore report stop"),
        "disks.wwn": Form("0x[0-9A-Fa-f]{16}", "0x and 16 hexadecimal digits, in quotes"),
        "efidisk.efitype": _one_of("2m 4m"),
        "efidisk.format": _FORMAT,
        "efidisk.ms_cert": _one_of("2011 2023 2023w 2023k"),
        "hookscript": _SCRIPT,
        "hotplug": Form(
            r"[01]|((network|disk|cpu|memory|usb|cloudinit)([,; ]+|$))+",
            "0, 1, or some of network, disk, cpu, memory, usb, cloudinit",
        ),
        **{f"ipconfig.{key}": form for key, form in _ADDRESSING.items()},
        "ivshmem.name": Form("[A-Za-z0-9-]+", "letters, digits and '-'"),
        "keyboard": _one_of(
            "da de de-ch en-gb en-us es fi fr fr-be fr-ca fr-ch hu is it ja lt mk nl no pl pt pt-br sl sv tr"
        ),
        "machine": _pairs(
            "type",
            "a machine type such as q35 or pc-i440fx-9.2",
            {"type": _MACHINE, "viommu": "intel|virtio", "aw-bits": r"\d+", "enable-s[34]": _SWITCH},
        ),
        "nameserver": _list_of(f"{_IPV6}|{_DOMAIN}", "IP addresses"),
        "networks.bridge": _INTERFACE,
        "networks.macaddr": _UNICAST,
        "networks.trunks": _RANGES,
        "numa_nodes.cpus": _RANGES,
        "numa_nodes.hostnodes": _RANGES,
        "ostype": _one_of("other wxp w2k w2k3 w2k8 wvista win7 win8 win10 win11 l24 l26 solaris"),
        **dict.fromkeys(
            ("parallel0", "parallel1", "parallel2"), Form(r"/dev/(parport|usb/lp)\d+", "a port such as /dev/parport0")
        ),
        "pci.host": _list_of(_PCI_ADDRESS, "an address in lower case, such as 0000:01:00.0"),
        **dict.fromkeys(("pci.vendor_id", "pci.device_id", "pci.sub_vendor_id", "pci.sub_device_id"), _PCI_ID),
        "rng0": _pairs(
            "source",
            "a source such as /dev/urandom",
            {"source": "/dev/(urandom|random|hwrng)", "max_bytes": r"\d+", "period": r"\d+"},
        ),
        "scsihw": _one_of("lsi lsi53c810 virtio-scsi-pci virtio-scsi-single megasas pvscsi"),
        **dict.fromkeys(
            ("serial0", "serial1", "serial2", "serial3"), Form("socket|/dev/.+", "socket, or a device of the node")
        ),
        "smbios1.uuid": Form("[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}", "a UUID"),
        "startdate": Form(r"now|\d{4}(-\d\d?){2}(T\d\d?(:\d\d?){2})?", "now, or a time such as 2020-01-31T12:00:00"),
        "tpmstate.format": _one_of("raw qcow2 vmdk"),
        "tpmstate.version": _one_of("v1.2 v2.0"),
        "usb.host": Form(
            r"(?i)(0x)?[0-9a-f]{4}:(0x)?[0-9a-f]{4}|\d+-\d+(\.\d+)*|spice",
            "an ID such as 046d:c52b, a port such as 1-2, or spice",
        ),
        "vga": _pairs(
            "type",
            "a display such as std, virtio, qxl or serial0, with a memory of 4 to 512",
            {"type": _DISPLAY, "memory": r"[4-9]|[1-4]?\d\d|50\d|51[0-2]", "clipboard": "vnc"},
        ),
        "vmstatestorage": Form(r"[A-Za-z][\w.-]*[A-Za-z0-9]", "the name of a storage"),
        "watchdog": _pairs(
            "model",
            "a watchdog such as model=i6300esb,action=reset",
            {"model": "i6300esb|ib700", "action": "reset|shutdown|poweroff|pause|debug|none"},
        ),
    },
    CONTAINER: {
        "arch": _one_of("amd64 i386 arm64 armhf riscv32 riscv64"),
        "description": _NOTES,
        **dict.fromkeys(("devices.gid", "devices.uid"), _WHOLE),
        "devices.mode": Form("0[0-7]{3}", "an octal mode in quotes, such as '0660'"),
        "devices.path": Form("/dev/.+", "a path below /dev"),
        "features.mount": Form(r"[\w; ]+", "types of file systems"),
        "hookscript": _SCRIPT,
        "mounts.idmap": _ID_MAP,
        **dict.fromkeys(("mounts.mp", "mounts.source"), _MOUNT_PATH),
        "nameserver": _list_of(rf"{_IPV4}|{_IPV6}(%[\w.]+)?", "IP addresses"),
        **{f"networks.{key}": form for key, form in _ADDRESSING.items()},
        "networks.bridge": _INTERFACE,
        "networks.hwaddr": _UNICAST,
        "networks.name": _INTERFACE,
        "ostype": _one_of("debian devuan ubuntu centos fedora opensuse archlinux alpine gentoo nixos unmanaged"),
        "rootfs.idmap": _ID_MAP,
        "searchdomain": _list_of(_DOMAIN, "DNS names"),
    },
}
_REQUIRED_KEYS = {"audio0": "device", "ivshmem": "size"}
# The keys of a VM's disk that only some buses have
_BUSES = {
    "iothread": ("scsi", "virtio"),
    "model": ("ide",),
    "ro": ("scsi", "virtio"),
    **dict.fromkeys(("ssd", "wwn"), ("ide", "sata", "scsi")),
    **dict.fromkeys(("product", "queues", "scsiblock", "vendor"), ("scsi",)),
}
_SLOT_COUNTS = {
    **{"ide": 4, "sata": 6, "scsi": 31, "virtio": 16, "net": 32, "ipconfig": 32, "hostpci": 16, "usb": 14},
    **{"virtiofs": 10, "numa": 8, "mp": 256, "dev": 256},
}


def check_values(definition: GuestDefinition, change: Change) -> Iterator[Finding]:
    """What a guest already has is accepted."""
    forms, present = _FORMS[definition.kind], change.present.values if change.present else {}
    for name in definition.select_plain_settings(change.to_set):
        option = definition.field(name).option
        for finding in _check_value(forms, option, change.to_set[name], present.get(option)):
            yield finding.inside(option).inside(change.where)
    existing = {slot: keys for _part, slot, keys in definition.list_devices(present)}
    for part, slot, keys in definition.list_devices(change.to_set):
        findings = list(_check_value(forms, part.option, keys, existing.get(slot)))
        findings += _check_slot(slot, keys, existing.get(slot))
        for finding in findings:
            yield finding.inside(part.place(slot)).inside(change.where)


def _check_value(forms: Mapping[str, Form], path: str, value: object, old: object) -> Iterator[Finding]:
    if value is None or value == old:
        return
    if isinstance(value, Mapping):
        if path in _REQUIRED_KEYS and value.get(_REQUIRED_KEYS[path]) is None:
            yield Finding(_REQUIRED_KEYS[path], "required")
        old_keys = get_table({path: old}, path)
        for key, inner in value.items():
            for finding in _check_value(forms, f"{path}.{key}", inner, old_keys.get(key)):
                yield finding.inside(key)
    elif path in forms and not re.fullmatch(forms[path].pattern, plain_text(value), re.ASCII):
        yield expected(forms[path].meaning, value).finding


def _check_slot(slot: str, keys: Mapping[str, object], old: Mapping[str, object] | None) -> Iterator[Finding]:
    prefix = slot.rstrip("0123456789")
    count = _SLOT_COUNTS.get(prefix)
    if old is None and count and slot not in [f"{prefix}{number}" for number in range(count)]:
        yield Finding("", "no such slot", f"Choose one of {prefix}0 to {prefix}{count - 1}")
    if prefix not in DISK_BUSES:
        return
    for key, buses in _BUSES.items():
        if keys.get(key) is not None and prefix not in buses and key not in (old or {}):
            yield Finding(key, f"only valid for a disk on {' or '.join(buses)}", "Remove it")
