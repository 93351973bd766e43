# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The answer file of Proxmox VE's automated installer, from the variables of a host.

Sections and options: proxmox-auto-installer/src/answer.rs in pve-installer (9.1). The installer refuses unknown ones, and ends.
"""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.encrypt import do_encrypt

from ...module_utils.core.errors import InputError
from ...module_utils.core.findings import Finding
from ...module_utils.core.identifiers import NODE
from ...module_utils.hardware.serials import is_distinctive
from ...module_utils.security.keys import without_comment
from ..common.ip import address
from . import first_network, methods
from .abilities import DHCP_VLAN
from .disk_filter import PARTITION, disk_filter, own_property
from .images import PVE, Product
from .management import Management
from .options import option_problems, section

VARIABLES = (
    "pve_host_name", "pve_host_domain", "pve_host_address", "pve_networks", "pve_network_interfaces",
    "pve_install_serial", "pve_install_mac", "pve_install_disks", "pve_install_filesystem", "pve_install_dns",
    "pve_install_root_password", "pve_install_ssh_keys", "pve_install_answer", "pve_install_method",
    "pve_network_state", DHCP_VLAN,
)  # fmt: skip
RAID = ("zfs", "btrfs")
MAC = re.compile(r"(?:[0-9a-f]{2}:){5}[0-9a-f]{2}")
# crypt(5)
HASH = re.compile(r"\$(?:[1567y]|2[aby]|gy)\$[!-~]+")
SHORTEST_PASSWORD = 8
_BY_ID = re.compile(r"/dev/disk/by-id/([\w.:+=@-]+)")
# systemd.net-naming-scheme(7)
_KERNEL_NAME = re.compile(r"eth\d+|(?:en|ib|wl)(?:[bcdiopPsuvX]\d\w*|a\w+i\d+|x[0-9a-f]{12})|ib\d+")
_LONGEST_NAME = 253


def answer(given: Mapping[str, Any]) -> dict[str, Any]:
    """By section, for variables without findings."""
    management = Management(given)
    # without one, nobody knows it, and root logs in with a key
    password = str(given.get("pve_install_root_password") or secrets.token_urlsafe(24))
    filesystem = given["pve_install_filesystem"]
    disks: dict[str, Any] = {"filesystem": filesystem}
    if chosen := given.get("pve_install_disks"):
        disks |= {"filter": disk_filter(chosen), "filter-match": "any"}
        if filesystem in RAID:
            disks[filesystem] = {"raid": "raid1" if len(chosen) > 1 else "raid0"}
    name = f"{given['pve_host_name']}.{given.get('pve_host_domain') or 'internal'}"
    return _merged(
        {
            "global": {
                "fqdn": name,
                "country": "us",
                "keyboard": "en-us",
                "mailto": f"root@{name}",
                # the role pve_host sets it
                "timezone": "UTC",
                "root-password-hashed": _hashed(password),
                "root-ssh-keys": _keys(given),
                "reboot-mode": methods.chosen(given.get("pve_install_method")).reboot_mode,
            },
            "network": {
                "source": "from-answer",
                "cidr": str(management.net),
                "gateway": str(management.gateway),
                "dns": str(given.get("pve_install_dns") or management.gateway),
                # a bond needs none
                **({"filter": management.nic} if management.nic else {}),
            },
            "disk-setup": disks,
        },
        given.get("pve_install_answer") or {},
    )


def _hashed(password: str) -> str:
    """Whoever poses as the machine in its network can fetch the answer file."""
    if HASH.fullmatch(password):
        return password
    try:
        return str(do_encrypt(password, "sha512_crypt"))
    except (AnsibleError, ValueError):
        raise InputError(
            "pve_install_root_password: this controller cannot hash a password.",
            hint="Install the Python package passlib, or set the variable to a hash from 'openssl passwd -6'.",
        ) from None


def _keys(given: Mapping[str, Any]) -> list[str]:
    """Public keys. By default, those of whoever runs Ansible.

    With any other character than ASCII in its configuration, an installer before 9.2.9 cannot report.
    """
    own = (path.read_text(errors="replace").strip() for path in sorted(Path.home().glob(".ssh/id_*.pub")))
    texts = map(str, given.get("pve_install_ssh_keys") or own)
    return ["\n".join(line if line.isascii() else without_comment(line) for line in text.split("\n")) for text in texts]


def _bond(given: Mapping[str, Any]) -> Mapping[str, object]:
    return section(section(given.get("pve_install_answer"), "network"), "bond")


def _tag(given: Mapping[str, Any]) -> object:
    """Of the installed system."""
    return section(section(given.get("pve_install_answer"), "network"), "vlan").get("vid")


def dhcp_vlan(given: Mapping[str, Any]) -> int | None:
    """The tag with which the installer itself uses the network."""
    chosen = given.get(DHCP_VLAN)
    return int(str((_tag(given) if chosen in (None, "") else chosen) or 0)) or None


def _merged(base: Mapping[str, Any], more: Mapping[str, Any]) -> dict[str, Any]:
    inner = {
        key: _merged(base[key], value)
        for key, value in more.items()
        if isinstance(value, Mapping) and isinstance(base.get(key), Mapping)
    }
    return {**base, **more, **inner}


def problems(given: Mapping[str, Any], product: Product = PVE, *, installing: bool = True) -> Iterator[Finding]:
    """What stands in the way of an answer file. Unless C(installing), the machine may have its system already."""
    if product is not PVE and given.get("pve_install_filesystem") == "btrfs":
        yield Finding("pve_install_filesystem", f"the installer of {product.title} has no btrfs")
    yield from map(product.worded, _problems(given, product))
    for finding in (*_installer_problems(given), *first_network.problems(given, bridged=product is PVE)):
        yield replace(product.worded(finding), warning=not installing)
    if installing and re.search(r"[\r\n]", str(given.get("pve_install_root_password") or "")):
        yield Finding(
            "pve_install_root_password", "has a line end, which nobody could type", "Remove it with the filter trim"
        )


def _installer_problems(given: Mapping[str, Any]) -> Iterator[Finding]:
    """What an installed system may have, but the installer does not take."""
    management = Management(given)
    name = (management.nic or {}).get("INTERFACE")
    if name and not _bond(given) and not _KERNEL_NAME.fullmatch(name):
        problem = f"the installer would not find {name}, because it only knows names such as eno1"
        yield Finding("pve_network_interfaces", problem, f"Set pve_install_mac, or give {name} a match")
    for variable in ("pve_host_name", "pve_host_domain"):
        value = str(given.get(variable) or "")
        if value and not all(NODE.fullmatch(label) for label in value.split(".")):
            yield Finding(variable, f"the installer refuses '{value}'", "Use letters, digits and inner hyphens")
    if len(f"{given.get('pve_host_name')}.{given.get('pve_host_domain')}") > _LONGEST_NAME:
        yield Finding("pve_host_domain", f"the installer refuses a full name of more than {_LONGEST_NAME} characters")
    if management.gateway and address(management.gateway) is None:
        yield Finding("pve_networks", f"the installer needs an IP address as gateway, found '{management.gateway}'")
    if (tag := _tag(given)) and management.interface and management.tags != [str(tag)]:
        found = f"has the tag {' in '.join(management.tags)}" if management.tags else "is untagged"
        problem = f"{tag}, but {management.ip} on {management.interface['name']} {found} in pve_network_interfaces"
        yield Finding("pve_install_answer.network.vlan.vid", problem, "Correct one of them")
    if not all(map(str.isascii, _keys(given))):
        problem = "only the comment of a key may have other characters than ASCII"
        yield Finding("pve_install_ssh_keys", problem, "Remove them from the options in front of the key")


def _method_problems(given: Mapping[str, Any]) -> Iterator[Finding]:
    name = given.get("pve_install_method")
    if name and name not in methods.METHODS:
        yield Finding("pve_install_method", f"expected one of {', '.join(methods.METHODS)}, found '{name}'")
    method, serial = methods.chosen(name), str(given.get("pve_install_serial") or "")
    if method is not methods.MEDIA and serial and not is_distinctive(serial) and not given.get("pve_install_mac"):
        problem = f"'{serial}' is a factory default, so another machine that boots the installer could be erased"
        yield Finding("pve_install_serial", problem, "Set pve_install_mac")


def _problems(given: Mapping[str, Any], product: Product) -> Iterator[Finding]:
    if not given.get("pve_install_serial") and not given.get("pve_install_mac"):
        yield Finding("pve_install_serial", "required to recognize the machine", "Or set pve_install_mac")
    mac = given.get("pve_install_mac")
    if mac and not MAC.fullmatch(str(mac).lower()):
        yield Finding("pve_install_mac", f"expected a MAC address such as 52:54:00:12:34:56, found '{mac}'")
    yield from _method_problems(given)
    yield from _disk_problems(given)
    yield from _network_problems(given)
    password = str(given.get("pve_install_root_password") or "")
    if password and len(password) < SHORTEST_PASSWORD:
        yield Finding("pve_install_root_password", f"expected at least {SHORTEST_PASSWORD} characters, or a hash")
    if not _keys(given):
        hint = "Set it to the public keys that may log in as root"
        yield Finding("pve_install_ssh_keys", "required, because there are no keys in ~/.ssh", hint)
    if str(given.get("pve_host_name")).isdecimal():
        yield Finding("pve_host_name", "the installer refuses a name that has only digits")
    disks = len(given.get("pve_install_disks") or ())
    options = given.get("pve_install_answer") or {}
    yield from option_problems(options, given.get("pve_install_filesystem"), disks, product)


def _disk_problems(given: Mapping[str, Any]) -> Iterator[Finding]:
    disks, filesystem = given.get("pve_install_disks") or [], given.get("pve_install_filesystem")
    setup = section(given.get("pve_install_answer"), "disk-setup")
    if disks and setup.get("filter"):
        yield Finding("pve_install_disks", "not possible together with a filter in pve_install_answer")
    elif not disks and not setup.get("filter"):
        yield Finding("pve_install_disks", "required: the disks for the system, which the installer erases")
    elif not disks and filesystem in RAID and not section(setup, filesystem).get("raid"):
        yield Finding(f"pve_install_answer.disk-setup.{filesystem}.raid", "required with a filter")
    for index, disk in enumerate(disks):
        if not _BY_ID.fullmatch(str(disk)):
            yield Finding(f"pve_install_disks[{index}]", f"expected a path such as /dev/disk/by-id/…, found '{disk}'")
        elif PARTITION.search(disk):
            yield Finding(f"pve_install_disks[{index}]", f"expected a whole disk, found the partition '{disk}'")
    most = 1 if filesystem in ("ext4", "xfs") else 2
    if len(disks) > most:
        hint = "For other RAID levels, set raid and filter in pve_install_answer.disk-setup" if most > 1 else ""
        yield Finding("pve_install_disks", f"{filesystem} takes at most {most}, found {len(disks)}", hint)
    elif len(set(disks)) < len(disks):
        yield Finding("pve_install_disks", "the same disk twice")
    elif len(disks) > 1 and not any(own_property(str(disk).rpartition("/")[2]) for disk in disks):
        hint = "Use the name with wwn- for one of them"
        yield Finding("pve_install_disks", "the installer cannot find two disks by names of this kind", hint)


def _network_problems(given: Mapping[str, Any]) -> Iterator[Finding]:
    management = Management(given)
    dns = given.get("pve_install_dns")
    if dns and address(dns) is None:
        yield Finding("pve_install_dns", f"expected one IP address, found '{dns}'")
    tag = given.get(DHCP_VLAN)
    if tag not in (None, "") and not (str(tag).isdecimal() and int(tag) != 1 and int(tag) <= 4094):
        yield Finding(DHCP_VLAN, f"expected a VLAN tag from 2 to 4094, or 0 for none, found '{tag}'")
    # without an address there is another finding
    if management.ip is None:
        return
    if management.net is None or management.gateway is None:
        hint = "Add the network with its gateway to pve_networks"
        yield Finding("pve_networks", f"no gateway for {management.ip}", hint)
    if management.nic is None and not _bond(given):
        problem = f"required, because pve_network_interfaces has no NIC for {management.ip}"
        yield Finding("pve_install_mac", problem, "It is the MAC address of the NIC for this address")
    if management.tags and not _tag(given):
        problem = "the management address is in a tagged VLAN, but the installer gets no tag"
        hint = (
            f"With an image of Proxmox VE 9.3 or later, set pve_install_answer.network.vlan.vid to {management.tags[0]}."
            " An older one needs an untagged network in any case: have the switch deliver it until site.yml has run"
        )
        yield Finding("pve_network_interfaces", problem, hint, warning=True)
