# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Converts what people type where the argument specs cannot: structures as text, and the insides of free-form variables."""

from __future__ import annotations

import ast
import contextlib
import json
import re
from collections.abc import Mapping
from typing import Any

import yaml
from ansible.module_utils.common.validation import check_type_dict

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.core.findings import Invalid
from ...module_utils.core.parsers import GIB, PEM, read_address, read_bytes, read_keys, read_list, read_mac, tidied
from ...module_utils.network.options import INTERFACE
from ..common import aliases
from . import guest_keys
from .files import ambiguities
from .raw import plain, survey

Option = Mapping[str, Any]


def _read_guests(value: object) -> list[object]:
    """A VMID or a name may stand for an item."""

    def item(one: object) -> object:
        if isinstance(one, bool) or not isinstance(one, (str, int)) or not str(one).strip():
            return one
        return {"vmid": int(one)} if str(one).strip().isdecimal() else {"name": str(one).strip()}

    return [item(one) for one in ([value] if isinstance(value, Mapping) else read_list(value))]


# An IPv6 address may be in brackets, too
_STRUCTURE = {
    "list": re.compile(r"\[(?![0-9a-fA-F]*:|v[12]:)|-\s|---|\{|\(['\"]"),
    "dict": re.compile(r"\{|[^\s=]+:\s|---"),
}
_QUOTED = re.compile(r"""(?:(?:"[^"]*"|'[^']*')\s*(?:,\s*|$))+""")
# The kernel's own options of these parameters look like further parameters
_NESTED = re.compile(r"\b(?:pci|rootflags|video)=\S*,\S")
_MAC = {"read": lambda value: read_mac(value).lower()}
_GIB = {"read": lambda value: read_bytes(value, GIB) / GIB if isinstance(value, str) else value}
_ADDRESS, _INT = {"read": read_address}, {"type": "int"}
# A file or a vault leaves a line end on a URL or a token
_TRIMMED = {"read": lambda value: value.rstrip("\r\n") if isinstance(value, str) else value}
_INTERFACE = INTERFACE | {"match": {"options": {"mac": _MAC}}}
_FORMS: dict[str, Option] = {
    **{
        one.variable: one().form | ({} if one.single and not one.listed else {"type": "list", "elements": "dict"})
        for one in RESOURCES
        if one.variable
    },
    **{
        name: {"type": "list", "elements": "dict", "options": options}
        for name, options in (
            ("pve_guests", guest_keys.FORM),
            ("pve_alerts_webhooks", {"url": _TRIMMED, "header": {"each": _TRIMMED}}),
            ("pve_backup_files", {"webhook": _TRIMMED}),
            ("pve_guest_pairs", {"address": _ADDRESS}),
            ("pve_cluster_links", {"address": _ADDRESS}),
            ("pve_ceph_osds", {"db_size": _GIB, "wal_size": _GIB}),
            ("pve_network_interfaces", _INTERFACE),
            ("pbs_server_interfaces", _INTERFACE),
        )
    },
    **dict.fromkeys(("pve_host_address", "pbs_server_address", "pve_cluster_qdevice_address"), _ADDRESS),
    **dict.fromkeys(("pve_ceph_network", "pve_ceph_cluster_network", "pve_ceph_rgw_address"), _ADDRESS),
    "pve_guest_defaults": {"options": guest_keys.FORM},
    "pve_networks": {
        "each": {"options": {"cidr": _ADDRESS, "gateway": _ADDRESS, "vlan": _INT, "mtu": _INT, "speed": _INT}}
    },
    "pve_restore_guests": {"read": _read_guests},
    "pve_install_mac": _MAC,
    **dict.fromkeys(("pve_base_proxy", "pve_alerts_heartbeat"), _TRIMMED),
    **{
        name: {"read": read_keys}
        for name in ("pve_install_ssh_keys", "pve_security_ssh_keys", "pve_security_revoked_ssh_keys")
    },
}
# Dictionaries whose order counts. They may be lists of their entries, which AWX does not sort.
ORDERED = ("pve_guest_storages", "pve_upgrade_guests")
# YAML has joined a comment and the keys below it
_FOLDED_COMMENT = re.compile(r"#.*\w.* (ssh|ecdsa|sk)-\S+ AAAA.*")


def converted(name: str, option: Option, value: object) -> object:
    """Raises C(Invalid) for an ambiguous text. Other invalid values stay for the checker to report."""
    kind = option.get("type")
    if isinstance(value, str) and kind in _STRUCTURE:
        value = value.removeprefix("\ufeff")
        text = re.sub(r"(?m)^[ \t]*#.*", "", value).strip()
        if name == "pve_security_revoked_ssh_keys" and _FOLDED_COMMENT.fullmatch(value.strip()):
            raise Invalid(
                "its keys are part of a comment, so none would be revoked", "Begin the text with | instead of >"
            )
        if kind == "list" and _QUOTED.fullmatch(text):
            value = text = f"[{text}]"
        if _STRUCTURE[kind].match(text) and not text.startswith(PEM):
            value = _structure(value)
            survey(value)
            value = plain(value)
        elif name.endswith(("_cmdline", "_cmdline_absent")):
            value = _kernel_parameters(text)
        elif kind == "dict" and "=" in text:
            value = _pairs(text)
            survey(value)
        else:
            value = [] if not text and option.get("elements") in ("str", "path", "int") else text
    if name in ORDERED and isinstance(value, list):
        value = _in_order(value)
    return tidied(_FORMS.get(name, {}), aliases.of_variable(name, value))


def _in_order(entries: list[object]) -> dict[object, object]:
    found: dict[object, object] = {}
    for entry in entries:
        if not isinstance(entry, dict) or len(entry) != 1:
            raise Invalid("expected a dictionary, or a list with one key and its value in each entry")
        if found.keys() & entry.keys():
            raise Invalid(f"`{next(iter(entry))}` is listed twice", "Merge the two")
        found |= entry
    return found


def _structure(text: str) -> object:
    """JSON, the Python of an INI inventory, or YAML. Errors do not quote the text, which may contain secrets."""
    with contextlib.suppress(yaml.YAMLError, RecursionError):
        if found := next(ambiguities(yaml.compose(text, yaml.SafeLoader)), None):
            raise Invalid(found[1].problem, found[1].hint, found[1].path)
    # for Python, the YAML list "- 100" is a negative number
    block = re.search(r"(?m)^\s*-\s", text)
    for load in (json.loads, yaml.safe_load) if block else (json.loads, ast.literal_eval, yaml.safe_load):
        with contextlib.suppress(ValueError, TypeError, SyntaxError, RecursionError, yaml.YAMLError):
            return load(text)
    raise Invalid("the text is neither valid JSON nor valid YAML", "With -e NAME=VALUE, quote a value with spaces")


def _pairs(text: str) -> dict[str, str]:
    """Lines with Ansible's C(a=1 b=2), or with C(a = 1 2) as in sysctl.conf."""
    found: dict[str, str] = {}
    for line in filter(None, map(str.strip, text.splitlines())):
        spaced = re.fullmatch(r"([^\s=]+)\s+=\s*([^=]*)", line)
        try:
            pairs = {spaced[1]: spaced[2]} if spaced else check_type_dict(line)
        except TypeError, ValueError:
            raise Invalid("expected a dictionary, found a string", "Write JSON, YAML or KEY=VALUE") from None
        if found.keys() & pairs.keys():
            raise Invalid("the text repeats a key", "Keep one of the lines")
        found |= pairs
    return found


def _kernel_parameters(text: str) -> list[object]:
    """C(console=ttyS0,115200) is one, and C(iommu=pt,quiet) is two."""
    if _NESTED.search(text) or re.search(r"=\S*,[^\s=,]+(?:[\s,]|$)", text):
        raise Invalid(
            "a comma may separate parameters or be part of one", 'Write a list, such as ["console=ttyS0,115200"]'
        )
    return re.findall(r'(?:"[^"]*"|[^\s,])+', text)
