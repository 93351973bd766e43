# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The settings of a node, each with its files, runtime values and commands.

Containers share the kernel of their host, so only files are written there.
"""

from __future__ import annotations

import re
import socket
from collections.abc import Iterable, Mapping

from ..core import variables
from ..core.errors import InputError, ProxmoxError
from ..machine.commands import Command
from ..machine.configuration import HEADER, Context, Refresh, RuntimeChange, Setting, Symlink, read_content
from ..machine.hosts_file import HOSTS, Address, is_loopback, parse_address, with_node, without_node
from ..machine.machine import Machine, resolve
from .host_setting import ByHand, HostSetting, read_lines
from .kernel_pin import KernelPin
from .kernel_settings import CommandLine, LoadedModules, ModuleOptions, Swap, Sysctl, ZfsCache
from .options import HostOptions
from .time_zones import time_zone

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


class HostName(HostSetting):
    """PVE/INotify.pm and pmxcfs: a node's name must resolve to an address that the other nodes can reach."""

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        fqdn, address = options.fqdn, options.address
        if fqdn is None or address is None:
            return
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

    def gather(self, machine: Machine) -> HostOptions:
        """An inventory has the name and the address in other variables."""
        return HostOptions()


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


class TimeZone(HostSetting):
    packages = {"timezone": "tzdata"}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        return time_zone(options.timezone, on) if options.timezone else ()

    def gather(self, machine: Machine) -> HostOptions:
        zone = read_content(machine, "/etc/localtime")
        return HostOptions(timezone=zone.target.partition("/zoneinfo/")[2] if isinstance(zone, Symlink) else None)


class TimeServers(HostSetting):
    """pve-docs, system-timesync.adoc. Comments out the default sources of the chrony package."""

    packages = {"ntp_servers": "chrony"}
    by_hand = {
        "ntp_servers": ByHand(
            ("chrony/chrony.conf", "chrony/*.d/*"), r"(server|pool|peer)\s+(?!\S*debian\.pool\.ntp\.org)\S"
        )
    }

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        servers = options.ntp_servers
        if not servers:
            return
        lines = [
            server if server.split()[0] in ("server", "pool", "peer") else f"server {server}" for server in servers
        ]
        lines = [line if len(line.split()) > 2 else f"{line} iburst" for line in lines]
        files: dict[str, str | Symlink | None] = {CHRONY_SOURCES: HEADER + "".join(f"{line}\n" for line in lines)}
        text = on.machine.read(CHRONY)
        if text is None and not on.check:
            raise InputError(f"{variables.name('ntp_servers')}: chrony is not installed.")
        if text is not None:
            folder = CHRONY_SOURCES.rpartition("/")[0]
            if not re.search(rf"^\s*sourcedir\s+{re.escape(folder)}/?\s*$", text, re.MULTILINE):
                raise InputError(f"{variables.name('ntp_servers')}: {CHRONY} lacks the line 'sourcedir {folder}'.")
            files[CHRONY] = re.sub(r"^(?=(?:server|pool|peer)\s)", "# ", text, flags=re.MULTILINE)
        yield Setting("ntp_servers", files, refresh=[RESTART_CHRONY])

    def gather(self, machine: Machine) -> HostOptions:
        lines = read_lines(machine, CHRONY_SOURCES)
        return HostOptions(ntp_servers=[re.sub(r"^server (\S+) iburst$", r"\1", line) for line in lines])


def watchdog_module(text: str) -> str:
    """The module that HA_DEFAULTS names. Empty for the default."""
    found = re.findall(r"""^[ \t]*WATCHDOG_MODULE=[ \t"']*([^\s"']*)""", text, re.MULTILINE)
    return str(found[-1]) if found else ""


class Watchdog(HostSetting):
    """pve-docs, ha-manager.adoc. watchdog-mux loads the module at its start. It is never restarted here, as it may be armed."""

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        module = options.watchdog
        if module is None:
            return
        text = on.machine.read(HA_DEFAULTS)
        if not on.machine.has_proxmox and not on.check:
            raise InputError(f"{variables.name('watchdog')}: Proxmox VE is not installed.")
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

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(watchdog=watchdog_module(machine.read(HA_DEFAULTS) or ""))


_SECURITY_ONLY = (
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


class UnattendedUpgrades(HostSetting):
    """Only from Debian's security archive. Packages of Proxmox have other origins, and are excluded by name as well."""

    packages = {"unattended_upgrades": "unattended-upgrades"}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        policy = options.unattended_upgrades
        if policy is None:
            return
        yield Setting("unattended_upgrades", {UNATTENDED: _SECURITY_ONLY if policy == "security" else None})

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(unattended_upgrades="security" if machine.read(UNATTENDED) else None)


class IscsiInitiator(HostSetting):
    """Sessions keep their name until iscsid restarts. With a new one, they might not recover from a broken connection."""

    packages = {"iscsi_initiator": "open-iscsi"}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        name = options.iscsi_initiator
        if name is None:
            return
        text = on.machine.read(INITIATOR)
        if text is None and not on.check:
            raise InputError(f"{variables.name('iscsi_initiator')}: open-iscsi is not installed.")
        same = re.findall(r"^InitiatorName=(\S+)", text or "", re.MULTILINE) == [name]
        sessions = on.machine.path("/sys/class/iscsi_session")
        connected = not on.container and sessions.is_dir() and any(sessions.iterdir())
        yield Setting(
            "iscsi_initiator",
            {INITIATOR: text if same else f"{HEADER}InitiatorName={name}\n"},
            refresh=[] if connected else [RESTART_ISCSID],
            reboot=f"iSCSI initiator name {name}" if connected else None,
        )

    def gather(self, machine: Machine) -> HostOptions:
        """Not a name that Debian has generated."""
        found = re.search(r"(?m)^InitiatorName=(?!iqn\.1993-08\.org\.debian:)(\S+)", machine.read(INITIATOR) or "")
        return HostOptions(iscsi_initiator=found[1] if found else None)


class MultipathLuns(HostSetting):
    """By default, only LUNs in this file are multipath devices (multipath.conf(5), find_multipaths). multipathd adds others."""

    packages = {"multipath_wwids": "multipath-tools"}

    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        wwids = options.multipath_wwids
        if not wwids:
            return
        if not on.machine.path("/usr/sbin/multipathd").exists() and not on.check:
            raise InputError(f"{variables.name('multipath_wwids')}: multipath-tools is not installed.")
        text = on.machine.read(MULTIPATH) or ""
        missing = [f"/{wwid}/\n" for wwid in dict.fromkeys(wwids) if f"/{wwid}/" not in text.splitlines()]
        yield Setting(
            "multipath_wwids",
            {MULTIPATH: text + "".join(missing)} if missing else {},
            refresh=[] if on.container else [RELOAD_MULTIPATH],
        )

    def gather(self, machine: Machine) -> HostOptions:
        return HostOptions(multipath_wwids=[line.strip("/") for line in read_lines(machine, MULTIPATH)])


# In the order of execution
SETTINGS = (
    HostName(),
    TimeZone(),
    TimeServers(),
    ModuleOptions(),
    LoadedModules(),
    ZfsCache(),
    Sysctl(),
    Swap(),
    Watchdog(),
    UnattendedUpgrades(),
    IscsiInitiator(),
    MultipathLuns(),
    KernelPin(),
    CommandLine(),
)


def build_settings(options: HostOptions, on: Context) -> list[Setting]:
    """Raises one InputError for all problems."""
    problems: list[str] = []
    result: list[Setting] = []
    for setting in SETTINGS:
        try:
            result += setting.plan(options, on)
        except InputError as error:
            problems.append(str(error))
    if problems:
        raise InputError(" ".join(problems) + " Nothing was changed.", problems=problems)
    return result


def find_packages(given: Mapping[str, object]) -> dict[str, str]:
    """Return the packages that these options require, by option."""
    packages = {name: package for setting in SETTINGS for name, package in setting.packages.items()}
    return {name: package for name, package in packages.items() if given.get(name) and given[name] != "absent"}
