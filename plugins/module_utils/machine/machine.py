# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the state of a machine, with or without Proxmox VE: mostly from files, and with the standard library only."""

from __future__ import annotations

import errno
import functools
import importlib.util
import json
import os
import platform
import re
import socket
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from ..core.errors import CliError, InputError, NotInstalled, ProxmoxError
from ..core.timed_calls import SharedCalls
from . import commands
from .certificates import fingerprint, parse_names, served_file

# {unit: process}, for machines without systemd as init
SERVICES = {
    "corosync": "corosync",
    "pve-cluster": "pmxcfs",
    "pvedaemon": "pvedaemon",
    "pveproxy": "pveproxy",
    "pvestatd": "pvestatd",
    "pvescheduler": "pvescheduler",
    "pve-ha-lrm": "pve-ha-lrm",
    "pve-ha-crm": "pve-ha-crm",
    "pve-firewall": "pve-firewall",
}

# where the roles pve_host, pve_ceph and pbs_server record unfinished work
MARKS = "/var/lib/baremetal-proxmox"

_MARKED = ("install", "kernel", "ceph", "backup_server", "recovery")

# dpkg(1), package states
UNFINISHED = re.compile(r"^Status: \S+ \S+ (?:half-installed|unpacked|half-configured|triggers-\w+)$", re.MULTILINE)

_OF_GUEST = re.compile(r"(tap|veth|fwbr|fwln|fwpr)\d")
_LOCALHOST = re.compile(r"^[ \t]*127\.0\.0\.1[^#\n]*[ \t]localhost(?:[\s#]|$)", re.MULTILINE)

# ENOTCONN: the state of /etc/pve after a crash of pmxcfs. Not ECONNABORTED, which a read returns when pmxcfs stops: part of
# the data would be from before
ABSENT = {errno.ENOENT, errno.ENOTDIR, errno.ENOTCONN}

# /etc/ceph/ceph.conf is a link into /etc/pve
THROUGH_PMXCFS = ("/etc/pve/", "/etc/ceph/ceph.conf")
PMXCFS_SECONDS = 10.0

Result = TypeVar("Result")


class Unreadable(ProxmoxError):
    """An existing file cannot be read. This is temporary while pmxcfs starts, stops or loads the cluster's files."""

    def __init__(self, path: str, error: OSError) -> None:
        super().__init__(f"{path}: {error.strerror or error}.", path=path)


class Hangs(ProxmoxError):
    """pmxcfs does not answer. There is no field C(path), because AnsibleModule would access that file."""

    def __init__(self, path: str, seconds: float) -> None:
        super().__init__(
            f"{path}: no answer within {seconds:g} s. The cluster file system (pmxcfs) hangs.",
            hint="Restart it with 'systemctl restart pve-cluster'.",
        )


class NotMounted(ProxmoxError):
    """pve-cluster is not running, so the content of /etc/pve is unknown, not empty."""

    def __init__(self) -> None:
        super().__init__(
            "/etc/pve is not mounted, so the cluster configuration cannot be read.",
            hint="Start pve-cluster on this node.",
        )


class Machine:
    """The machine that this code runs on. Tests set C(root) and C(cli)."""

    def __init__(self, root: str | Path = "/", cli: commands.Cli | None = None) -> None:
        self.root = Path(root)
        self.cli = cli or commands.Cli()
        self._pmxcfs = SharedCalls(PMXCFS_SECONDS)

    def path(self, absolute: str) -> Path:
        return self.root / absolute.lstrip("/")

    def read(self, absolute: str) -> str | None:
        """Text of a file, or None if it does not exist."""
        raw = self.read_bytes(absolute)
        return None if raw is None else raw.decode(errors="replace")

    def read_bytes(self, absolute: str) -> bytes | None:
        try:
            return self._call(Path.read_bytes, absolute)
        except OSError as error:
            if error.errno in ABSENT:
                return None
            raise Unreadable(absolute, error) from error

    def listdir(self, absolute: str) -> list[str]:
        """The sorted names in a directory, and none if it does not exist."""
        try:
            return sorted(self._call(os.listdir, absolute))
        except OSError as error:
            if error.errno in ABSENT:
                return []
            raise Unreadable(absolute, error) from error

    def lstat(self, absolute: str) -> os.stat_result | None:
        try:
            return self._call(os.lstat, absolute)
        except OSError as error:
            if error.errno in ABSENT:
                return None
            raise Unreadable(absolute, error) from error

    def _call(self, function: Callable[..., Result], absolute: str) -> Result:
        """Applies a time limit to files in pmxcfs."""
        if not absolute.startswith(THROUGH_PMXCFS):
            return function(self.path(absolute))
        try:
            return self._pmxcfs.call(function, self.path(absolute))
        except TimeoutError as error:
            raise Hangs(absolute, self._pmxcfs.seconds) from error

    @functools.cached_property
    def hostname(self) -> str:
        """The node name in Proxmox VE: the host name up to the first dot."""
        return socket.gethostname().split(".", 1)[0]

    @property
    def has_proxmox(self) -> bool:
        return self.path("/usr/bin/pveversion").exists()

    @property
    def has_backup_server(self) -> bool:
        return self.path("/usr/sbin/proxmox-backup-manager").exists()

    def require_pmxcfs(self) -> None:
        """Raises NotMounted if Proxmox VE is installed, but /etc/pve is not mounted."""
        if self.has_proxmox and self.lstat("/etc/pve/local") is None:
            raise NotMounted

    def running(self, *names: str) -> set[str]:
        """Those of C(names) with a running process. The kernel truncates names to 15 characters."""
        found = set()
        wanted = {name[:15]: name for name in names}
        for entry in self.path("/proc").iterdir():
            if entry.name.isdigit() and (comm := self._comm(entry)) in wanted:
                found.add(wanted[comm])
        return found

    def has_corosync(self) -> bool:
        """Whether corosync is running. It checks the PID file, because containers can see each other's processes."""
        pid = (self.read("/run/corosync.pid") or "").strip()
        return pid.isdigit() and self._comm(self.path(f"/proc/{pid}")) == "corosync"

    @staticmethod
    def _comm(entry: Path) -> str:
        try:
            return (entry / "comm").read_text(errors="replace").strip()
        except (FileNotFoundError, ProcessLookupError):
            return ""

    def addresses(self) -> list[str]:
        """All addresses that are configured on the machine's interfaces."""
        return [info["local"] for link in self.links() for info in link.get("addr_info", []) if "local" in info]

    def links(self) -> list[dict[str, Any]]:
        """All network interfaces with their addresses, as iproute2 returns them."""
        return [link for link in json.loads(self.cli.run(commands.IP_ADDRESS).stdout or "[]") if link]

    def host(self) -> dict[str, Any]:
        fqdn, resolves_to = resolve(self.hostname)
        release = dict(re.findall(r'^(\w+)="?([^"\n]*)"?$', self.read("/etc/os-release") or "", re.MULTILINE))
        running = (self.read("/proc/sys/kernel/osrelease") or "").strip()
        return {
            "hostname": self.hostname,
            "fqdn": fqdn,
            "resolves_to": resolves_to,
            "addresses": self.addresses(),
            "interfaces": sorted(name for name in self.listdir("/sys/class/net") if not _OF_GUEST.match(name)),
            "localhost": bool(_LOCALHOST.search(self.read("/etc/hosts") or "")),
            "unfinished": {name: self.path(f"{MARKS}/{name}").exists() for name in _MARKED},
            "debian": {
                "release": release.get("VERSION_CODENAME"),
                "version": (self.read("/etc/debian_version") or "").strip() or None,
            },
            "architecture": platform.machine(),
            "cpu": self._cpu(),
            "container": self.container(),
            "filesystems": self.filesystems(),
            "kernel": {
                "running": running,
                "proxmox": running.endswith("-pve"),
                "lacks_zfs": self._lacks_zfs(running),
                "installed_proxmox": sorted(
                    entry.name.removeprefix("vmlinuz-") for entry in self.path("/boot").glob("vmlinuz-*-pve")
                ),
            },
        }

    def _lacks_zfs(self, kernel: str) -> bool:
        """False if that is unknown, as in a container."""
        if kernel.endswith("-pve") or self.path("/sys/module/zfs").exists():
            return False
        modules = self.read(f"/lib/modules/{kernel}/modules.dep")
        return modules is not None and "/zfs.ko" not in modules

    def filesystems(self) -> list[dict[str, Any]]:
        """RV(baremetal.proxmox.node_info#module:node.filesystems)."""
        found: dict[int, dict[str, Any]] = {}
        for name in ("/", "/var", "/boot"):
            path = self.path(name)
            if path.is_dir() and path.stat().st_dev not in found:
                status = os.statvfs(path)
                found[path.stat().st_dev] = {
                    "path": name,
                    "size": status.f_blocks * status.f_frsize,
                    "free": status.f_bavail * status.f_frsize,
                    "free_inodes": status.f_favail if status.f_files else None,
                    "read_only": bool(status.f_flag & os.ST_RDONLY),
                }
        return list(found.values())

    def _cpu(self) -> dict[str, Any]:
        """C(virtual): the processor flags of a virtual machine include C(hypervisor)."""
        text = self.read("/proc/cpuinfo") or ""
        vendor = re.search(r"^vendor_id\s*: (\S+)", text, re.MULTILINE)
        flags = re.search(r"^flags\s*: (.*)$", text, re.MULTILINE)
        return {"vendor": vendor[1] if vendor else None, "virtual": "hypervisor" in (flags[1] if flags else "").split()}

    def container(self) -> bool:
        if any(self.path(sign).exists() for sign in ("/run/systemd/container", "/run/.containerenv", "/.dockerenv")):
            return True
        try:
            return b"\0container=" in b"\0" + (self.read_bytes("/proc/1/environ") or b"")
        except PermissionError:
            return False

    def proxmox(self) -> dict[str, Any]:
        """{installed, version, release}, from the file that pveversion reads, because starting Perl takes 0.3 s."""
        if not self.has_proxmox:
            return {"installed": False, "version": None, "release": None}
        text = self.read("/usr/share/perl5/PVE/pvecfg.pm") or ""
        version = re.search(r"sub version\s*\{\s*return\s*['\"]([^'\"]+)", text)
        found = version[1] if version else self._pveversion()
        return {
            "installed": True,
            "version": found,
            "release": ".".join(found.split(".")[:2]) if found else None,
        }

    def _pveversion(self) -> str | None:
        match = re.search(r"pve-manager/([^/\s]+)", self.cli.run(commands.PVEVERSION).stdout)
        return match[1] if match else None

    def packages(self, names: Sequence[str]) -> dict[str, str | None]:
        """{name: version}, None if not installed. Names are as in apt; with C(NAME=VERSION), other versions do not count."""
        if not names:
            return {}
        asked = [re.split("[=/]", name, maxsplit=1)[0] or name for name in names]
        installed = {}
        for line in self.cli.run(commands.DPKG_QUERY, packages=asked).stdout.splitlines():
            package, version, status = line.split("\t")
            if status == "installed":
                installed[package] = version
        found = {}
        for name, package in zip(names, asked, strict=True):
            version = installed.get(package.partition(":")[0])
            found[name] = version if name.partition("=")[2] in ("", version) else None
        return found

    def dpkg_unfinished(self) -> bool:
        """Whether an interrupted dpkg left packages unpacked or half configured."""
        updates = self.path("/var/lib/dpkg/updates")
        return bool(UNFINISHED.search(self.read("/var/lib/dpkg/status") or "")) or (
            updates.is_dir() and any(updates.iterdir())
        )

    def boot_time(self) -> float:
        """When the first process started, which is right in containers, too."""
        since = re.search(r"^btime (\d+)$", self.read("/proc/stat") or "", re.MULTILINE)
        ticks = (self.read("/proc/1/stat") or "").rpartition(")")[2].split()
        return (int(since[1]) if since else 0) + (int(ticks[19]) / os.sysconf("SC_CLK_TCK") if ticks else 0)

    def python(self, names: Iterable[str]) -> dict[str, bool]:
        """Whether each module can be imported, by its top-level name."""
        return {name: importlib.util.find_spec(name.partition(".")[0]) is not None for name in names}

    def services(self, names: Sequence[str]) -> dict[str, str]:
        """{name: active | inactive | failed | activating | … | missing}."""
        return {name: state for name, (state, _disabled) in self.units(names).items()}

    def units(self, names: Sequence[str]) -> dict[str, tuple[str, bool]]:
        """{name: (state, disabled or masked)}."""
        if not names:
            return {}
        try:
            output = self.cli.run(commands.SYSTEMCTL_SHOW, units=[f"{name}.service" for name in names]).stdout
        except (CliError, NotInstalled):
            output = ""
        if "ActiveState=" not in output:
            # without systemd as init, a running process is the only sign
            alive = self.running(*(SERVICES.get(name, name) for name in names))
            return {name: ("active" if SERVICES.get(name, name) in alive else "inactive", False) for name in names}
        blocks = [dict(line.partition("=")[::2] for line in block.splitlines()) for block in output.split("\n\n")]
        units = {
            unit.removesuffix(".service"): (
                "missing" if block.get("LoadState") == "not-found" else block["ActiveState"],
                block.get("UnitFileState", "").startswith(("disabled", "masked")),
            )
            for block in blocks
            if "ActiveState" in block
            for unit in block.get("Names", block.get("Id", "")).split()
        }
        return {name: units.get(name, ("missing", False)) for name in names}

    def list_certificate_names(self) -> list[str]:
        """Those of the node's certificate from the cluster's CA. Empty if it has none."""
        text = self.read(f"/etc/pve/nodes/{self.hostname}/pve-ssl.pem")
        return parse_names(self.cli.run(commands.OPENSSL_X509, secret=text).stdout) if text else []

    def certificate(self, node: str) -> str | None:
        """SHA-256 fingerprint of the certificate that pveproxy uses on a node."""
        return fingerprint(self.read(served_file(f"/etc/pve/nodes/{node}", self.lstat)) or "")


def require_root() -> None:
    """A clear error, instead of one about an unreadable file."""
    if os.geteuid() != 0:
        raise InputError("This module requires root.", hint="Set become: true.")


def resolve(hostname: str) -> tuple[str, list[str]]:
    """The fully qualified name and the addresses of a host name, as the machine itself resolves it."""
    try:
        answers = socket.getaddrinfo(hostname, None, type=socket.SOCK_STREAM, flags=socket.AI_CANONNAME)
    except socket.gaierror:
        return hostname, []
    fqdn = next((canonical for _family, _type, _proto, canonical, _address in answers if canonical), hostname)
    return fqdn, list(dict.fromkeys(str(address[0]) for *_rest, address in answers))
