# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of a node, each with its files, runtime values and commands.

Containers share the kernel of their host, so only files are written there.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..core import identifiers
from ..core.errors import InputError, ProxmoxError
from . import kernel_pin
from .boot import KernelParameters
from .commands import Command
from .configuration import HEADER, Configuration, Context, Refresh, RuntimeChange, Setting, Symlink
from .hosts_file import HOSTS, Address, is_loopback, parse_address, with_node, without_node
from .kernel_settings import MODULE, kernel_parameters, loaded_modules, module_options, no_swap, sysctl, zfs_arc
from .machine import Machine, require_root, resolve
from .time_zones import time_zone

if TYPE_CHECKING:
    from ..core.options import Options

CLOUD = "/etc/cloud/cloud.cfg.d"
CHRONY = "/etc/chrony/chrony.conf"
CHRONY_SOURCES = "/etc/chrony/sources.d/baremetal-proxmox.sources"
# debian/pve-ha-manager.default of pve-ha-manager, read by watchdog-mux.service
HA_DEFAULTS = "/etc/default/pve-ha-manager"
UNATTENDED = "/etc/apt/apt.conf.d/60baremetal-proxmox"
INITIATOR = "/etc/iscsi/initiatorname.iscsi"
MULTIPATH = "/etc/multipath/wwids"

RESTART_CHRONY = Refresh("chrony", Command(("systemctl", "restart", "chrony.service")))
RESTART_ISCSID = Refresh("iscsid", Command(("systemctl", "try-restart", "iscsid.service")))
RELOAD_MULTIPATH = Refresh("multipath", Command(("systemctl", "reload-or-restart", "multipathd.service")))

# also used by the validation of the inventory
# RFC 7143, 4.2.7
INITIATOR_NAME = re.compile(r"iqn\.\d{4}-\d{2}\.[a-z0-9.-]+(:[a-z0-9.:-]+)?|eui\.[0-9A-F]{16}|naa\.([0-9A-F]{16}){1,2}")
WWID = re.compile(r"[A-Za-z0-9][\w.:+-]*")


def host_name(fqdn: str, address: str, on: Context) -> Iterable[Setting]:
    """PVE/INotify.pm and pmxcfs: a node's name must resolve to an address that the other nodes can reach."""
    if not re.fullmatch(rf"{identifiers.NODE.pattern}(?:\.[\w-]+)*\.?", fqdn):
        raise InputError(f"fqdn: expected a host name such as pve1.example.org, found '{fqdn}'.")
    if not identifiers.HOST.fullmatch(address):
        raise InputError(f"address: expected an IP address, found '{address}'.")
    # in the notation of the resolver
    own = parse_address(address)
    address = str(own or address)
    name, old = fqdn.partition(".")[0], on.machine.hostname
    text = on.machine.read(HOSTS) or ""
    text = without_node(text, fqdn, lambda other: own is not None and _is_former(on.machine, other, own))
    files: dict[str, str | Symlink | None] = {
        "/etc/hostname": f"{name}\n",
        HOSTS: with_node(text, fqdn, address, {name, old} - {"localhost"}),
    }
    if on.machine.path(CLOUD).is_dir():
        files[f"{CLOUD}/99-baremetal-proxmox.cfg"] = HEADER + "manage_etc_hosts: false\npreserve_hostname: true\n"
    runtime = []
    if old != name:
        runtime.append(RuntimeChange("host name", old, name, lambda: socket.sethostname(name)))
    found = _resolved(name)
    if address not in found or any(map(is_loopback, found)):
        runtime.append(
            RuntimeChange(f"address of {name}", ", ".join(found), address, lambda: _require_address(name, address))
        )
    yield Setting("hostname", files, runtime=runtime)


def _resolved(name: str) -> list[str]:
    return [one for one in resolve(name)[1] if not one.startswith("fe80:")]


def _require_address(name: str, address: str) -> None:
    found = _resolved(name)
    if address not in found or any(map(is_loopback, found)):
        raise ProxmoxError(
            f"{name} resolves to {', '.join(found) or 'nothing'} instead of {address}",
            hint=f"Check {HOSTS} and the DNS.",
        )


def _is_former(machine: Machine, other: Address, own: Address) -> bool:
    """A node without any IPv6 address may still get this one, and the resolver ranks it last until then (RFC 6724)."""
    if other == own or other.is_loopback:
        return False
    present = [own, *filter(None, map(parse_address, machine.addresses()))]
    has_six = any(one.version == 6 and not (one.is_loopback or one.is_link_local) for one in present)
    return other not in present and (other.version == 4 or has_six)


def ntp_servers(servers: Sequence[str], on: Context) -> Iterable[Setting]:
    """pve-docs, system-timesync.adoc. Comments out the default sources of the chrony package."""
    if wrong := [server for server in servers if not re.fullmatch(r"[\w:][^\n/]*", server.strip())]:
        raise InputError(f"ntp_servers: not valid as servers: {', '.join(map(repr, wrong))}.")
    lines = [server if server.split()[0] in ("server", "pool", "peer") else f"server {server}" for server in servers]
    lines = [line if len(line.split()) > 2 else f"{line} iburst" for line in lines]
    files: dict[str, str | Symlink | None] = {CHRONY_SOURCES: HEADER + "".join(f"{line}\n" for line in lines)}
    text = on.machine.read(CHRONY)
    if text is None and not on.check:
        raise InputError("ntp_servers: chrony is not installed.")
    if text is not None:
        folder = CHRONY_SOURCES.rpartition("/")[0]
        if not re.search(rf"^\s*sourcedir\s+{re.escape(folder)}/?\s*$", text, re.MULTILINE):
            raise InputError(f"ntp_servers: {CHRONY} lacks the line 'sourcedir {folder}'.")
        files[CHRONY] = re.sub(r"^(?=(?:server|pool|peer)\s)", "# ", text, flags=re.MULTILINE)
    yield Setting("ntp_servers", files, refresh=[RESTART_CHRONY])


def watchdog_module(text: str) -> str:
    """The module that HA_DEFAULTS names. Empty for the default."""
    found = re.findall(r"""^[ \t]*WATCHDOG_MODULE=[ \t"']*([^\s"']*)""", text, re.MULTILINE)
    return str(found[-1]) if found else ""


def watchdog(module: str, on: Context) -> Iterable[Setting]:
    """pve-docs, ha-manager.adoc. watchdog-mux loads the module at its start. It is never restarted here, as it may be armed."""
    if not MODULE.fullmatch(module):
        raise InputError(f"watchdog: '{module}' is not valid as the name of a kernel module.")
    text = on.machine.read(HA_DEFAULTS)
    if not on.machine.has_proxmox and not on.check:
        raise InputError("watchdog: Proxmox VE is not installed.")
    lines = (text or "").splitlines()
    assigned = [number for number, line in enumerate(lines) if re.match(r"\s*WATCHDOG_MODULE=", line)]
    if (watchdog_module(text or "") or "softdog") == module:
        new = text
    else:
        lines = [line for number, line in enumerate(lines) if number not in assigned]
        # the default of watchdog-mux
        lines += [] if module == "softdog" else [f"WATCHDOG_MODULE={module}"]
        new = "".join(f"{line}\n" for line in lines)
    yield Setting("watchdog", {HA_DEFAULTS: new}, reboot=None if on.container else f"watchdog {module}")


def unattended_upgrades(policy: str, on: Context) -> Iterable[Setting]:
    """Only from Debian's security archive. Packages of Proxmox have other origins, and are excluded by name as well."""
    text = (
        HEADER.replace("#", "//", 1)
        + """#clear Unattended-Upgrade::Allowed-Origins;
#clear Unattended-Upgrade::Origins-Pattern;
APT::Periodic::Update-Package-Lists "1";
APT::Periodic::Unattended-Upgrade "1";
Unattended-Upgrade::Origins-Pattern {
  "origin=Debian,codename=${distro_codename},label=Debian-Security";
  "origin=Debian,codename=${distro_codename}-security,label=Debian-Security";
};
Unattended-Upgrade::Package-Blacklist {
  "^(proxmox|pve|ceph|qemu|lxc)";
  "^(corosync|libknet|libcorosync)";
};
Unattended-Upgrade::Automatic-Reboot "false";
"""
    )
    yield Setting("unattended_upgrades", {UNATTENDED: text if policy == "security" else None})


def iscsi_initiator(name: str, on: Context) -> Iterable[Setting]:
    """Sessions keep their name until iscsid restarts. With a new one, they might not recover from a broken connection."""
    if not INITIATOR_NAME.fullmatch(name):
        raise InputError(f"iscsi_initiator: expected a name such as iqn.2026-01.org.example:pve1, found '{name}'.")
    text = on.machine.read(INITIATOR)
    if text is None and not on.check:
        raise InputError("iscsi_initiator: open-iscsi is not installed.")
    same = re.findall(r"^InitiatorName=(\S+)", text or "", re.MULTILINE) == [name]
    sessions = on.machine.path("/sys/class/iscsi_session")
    connected = not on.container and sessions.is_dir() and any(sessions.iterdir())
    yield Setting(
        "iscsi_initiator",
        {INITIATOR: text if same else f"{HEADER}InitiatorName={name}\n"},
        refresh=[] if connected else [RESTART_ISCSID],
        reboot=f"iSCSI initiator name {name}" if connected else None,
    )


def multipath_wwids(wwids: Sequence[str], on: Context) -> Iterable[Setting]:
    """By default, only LUNs in this file are multipath devices (multipath.conf(5), find_multipaths). multipathd adds others."""
    wrong = [wwid for wwid in wwids if not WWID.fullmatch(wwid)]
    if wrong:
        raise InputError(f"multipath_wwids: not valid as WWIDs: {', '.join(map(repr, wrong))}.")
    if not on.machine.path("/usr/sbin/multipathd").exists() and not on.check:
        raise InputError("multipath_wwids: multipath-tools is not installed.")
    text = on.machine.read(MULTIPATH) or ""
    missing = [f"/{wwid}/\n" for wwid in dict.fromkeys(wwids) if f"/{wwid}/" not in text.splitlines()]
    yield Setting(
        "multipath_wwids",
        {MULTIPATH: text + "".join(missing)} if missing else {},
        refresh=[] if on.container else [RELOAD_MULTIPATH],
    )


Given = Mapping[str, Any]


def required_packages(given: Given) -> dict[str, str]:
    """By the option that requires them."""
    needed = {
        ("ntp_servers", "chrony"): "ntp_servers" in given,
        ("timezone", "tzdata"): "timezone" in given,
        ("unattended_upgrades", "unattended-upgrades"): given.get("unattended_upgrades") == "security",
        ("iscsi_initiator", "open-iscsi"): "iscsi_initiator" in given,
        ("multipath_wwids", "multipath-tools"): bool(given.get("multipath_wwids")),
    }
    return dict(pair for pair, is_needed in needed.items() if is_needed)


# options that share a setting, and its function, in the order of execution
_BUILDERS: dict[tuple[str, ...], Callable[[Given, Context], Iterable[Setting]]] = {
    ("fqdn", "address"): lambda given, on: host_name(given["fqdn"], given["address"], on),
    ("timezone",): lambda given, on: time_zone(given["timezone"], on),
    ("ntp_servers",): lambda given, on: ntp_servers(given["ntp_servers"], on) if given["ntp_servers"] else (),
    ("module_options", "module_blacklist"): lambda given, on: module_options(
        given.get("module_options", {}), given.get("module_blacklist", ()), on
    ),
    ("modules",): lambda given, on: loaded_modules(given["modules"], on),
    ("zfs_arc_min", "zfs_arc_max"): lambda given, on: zfs_arc(
        {name: given[name] for name in ("zfs_arc_min", "zfs_arc_max") if name in given}, on
    ),
    ("sysctl", "swappiness"): lambda given, on: sysctl(_with_swappiness(given), on, given.get("modules", ())),
    ("swap",): lambda given, on: no_swap(on) if given["swap"] == "off" else (),
    ("watchdog",): lambda given, on: watchdog(given["watchdog"], on),
    ("unattended_upgrades",): lambda given, on: unattended_upgrades(given["unattended_upgrades"], on),
    ("iscsi_initiator",): lambda given, on: iscsi_initiator(given["iscsi_initiator"], on),
    ("multipath_wwids",): lambda given, on: (
        multipath_wwids(given["multipath_wwids"], on) if given["multipath_wwids"] else ()
    ),
    ("kernel",): lambda given, on: kernel_pin.settings(given["kernel"], on),
    ("cmdline", "cmdline_absent"): lambda given, on: kernel_parameters(
        KernelParameters(given.get("cmdline", ()), given.get("cmdline_absent", ())), on
    ),
}
OPTION_GROUPS = tuple(_BUILDERS)
OPTIONS = frozenset(name for names in OPTION_GROUPS for name in names)


def build_settings(config: Mapping[str, Any], on: Context) -> list[Setting]:
    """The settings of all options that are not None. Raises one InputError for all problems."""
    given = {name: value for name, value in config.items() if value is not None}
    problems: list[str] = []
    result: list[Setting] = []
    for names, build in _BUILDERS.items():
        if not set(names) & set(given):
            continue
        try:
            result += build(given, on)
        except InputError as error:
            problems.append(str(error))
    if problems:
        raise InputError(" ".join(problems) + " Nothing was changed.", problems=problems)
    return result


def _with_swappiness(given: Given) -> dict[str, Any]:
    values = dict(given.get("sysctl", {}))
    if "swappiness" in given:
        values["vm.swappiness"] = given["swappiness"]
    return values


_TEXTS = {"type": "list", "elements": "str"}
# Those that have a variable in the role pbs_server
OF_BACKUP_SERVER = ("timezone", "ntp_servers", "kernel", "cmdline", "cmdline_absent", "sysctl", "zfs_arc_max")
CONFIG_SPEC: dict[str, dict[str, Any]] = {
    "fqdn": {"type": "str"},
    "address": {"type": "str"},
    "timezone": {"type": "str"},
    "ntp_servers": _TEXTS,
    "kernel": {"type": "str"},
    "cmdline": _TEXTS,
    "cmdline_absent": _TEXTS,
    "modules": _TEXTS,
    "module_options": {"type": "dict"},
    "module_blacklist": _TEXTS,
    "sysctl": {"type": "dict"},
    "swappiness": {"type": "int"},
    "swap": {"type": "str", "choices": ["keep", "off"]},
    "zfs_arc_max": {"type": "str"},
    "zfs_arc_min": {"type": "str"},
    "watchdog": {"type": "str"},
    "unattended_upgrades": {"type": "str", "choices": ["absent", "security"]},
    "iscsi_initiator": {"type": "str"},
    "multipath_wwids": _TEXTS,
}
ARGUMENTS: dict[str, Any] = {
    "config": {"type": "dict", "required": True, "options": CONFIG_SPEC, "required_together": [("fqdn", "address")]}
}


def converge(module: Options) -> dict[str, Any]:
    """The module C(node_settings)."""
    return ensure(module.params["config"], check=module.check_mode)


def ensure(config: Given, *, check: bool) -> dict[str, Any]:
    require_root()
    machine = Machine()
    return Configuration(machine, build_settings(config, Context(machine, check))).result(check=check)
