# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_rgw): an object gateway on a Proxmox VE node or on any other Debian machine.

Proxmox VE does not manage gateways. This one has its own configuration file and key, so nothing that Proxmox VE writes matters
to it, and 'pveceph purge' does not touch it (PVE/Ceph/Tools.pm). The unit is that of the package radosgw.
"""

from __future__ import annotations

import ipaddress
import shutil
import time
from collections.abc import Iterator
from typing import Any

from ..apt.options import PackageOptions
from ..apt.packages import ensure
from ..core import wording
from ..core.effects import INTERRUPTS, Declared
from ..core.errors import InputError, ProxmoxError
from ..core.parsers import read_bytes
from ..core.wait import Deadline
from ..host import keepalived
from ..machine.certificates import fingerprint, presented_fingerprint, served_file
from ..machine.commands import Command
from ..machine.configuration import DAEMON_RELOAD, Configuration, Refresh, Setting, Symlink
from ..machine.files import write
from ..machine.machine import Machine
from ..machine.pem import read_pair
from . import conf
from .node import CHOWN
from .options import GatewayOptions

CONF = "/etc/ceph/rgw.conf"
# A given certificate with its private key
PEM = "/etc/ceph/rgw.pem"
# Memory for each transfer (rgw_put_obj_min_window_size, rgw_get_obj_window_size)
_WINDOW = 16 * 2**20
_LIMITS = """[Unit]
# /etc/pve has the certificate
After=pve-cluster.service

[Service]
Environment=CEPH_CONF={conf}
MemoryMax={memory}
# The kernel ends the gateway before a guest
OOMScoreAdjust=500
"""

# Proxmox VE renews the certificate of a node by itself, and writes the key last (PVE/CertHelpers.pm)
_WATCH = "/etc/systemd/system/ceph-radosgw-certificate"
_WATCH_LINK = "/etc/systemd/system/multi-user.target.wants/ceph-radosgw-certificate.path"
_WATCH_PATH = """[Unit]
After=pve-cluster.service

[Path]
PathChanged={key}
"""
_WATCH_SERVICE = """[Service]
Type=oneshot
ExecStart=/usr/bin/systemctl try-restart {unit}
"""


def _declared(result: dict[str, Any], configured: Declared, action: str, *, interrupts: bool) -> Declared:
    """C(action): what happens to the gateway if none of its files changes."""
    effects = [INTERRUPTS] if interrupts else []
    if not result["files"]:
        return Declared(result, wording.whole(result, "the object gateway", effects, action=action))
    removed = {one.subject for one in configured.changes if one.action == "remove"}
    return Declared(result, *wording.files(result, effects, removed=removed))


class Gateway:
    def __init__(self, machine: Machine, options: GatewayOptions, *, check: bool) -> None:
        self.machine, self.options, self.check = machine, options, check
        name = options.name or machine.hostname
        self.entity = f"client.rgw.{name}"
        self.unit = f"ceph-radosgw@rgw.{name}"
        self.folder = f"/var/lib/ceph/radosgw/ceph-rgw.{name}"
        self.limits = f"/etc/systemd/system/{self.unit}.service.d/baremetal-proxmox.conf"
        self.address, self.port = options.address or "", options.port
        # whether keepalived shares an address for this gateway
        self.shares = self.unit in (machine.read(keepalived.CONF) or "")

    def present(self) -> Declared:
        pem, frontend, served = self._certificate()
        files = {CONF: self._conf(frontend), self.limits: self._limits()}
        shared, keyring = self._shared() if self.address else None, self._keyring()
        names = ["radosgw", *(["keepalived"] if shared else [])]
        packages = ensure(self.machine, PackageOptions(name=names, recommends=False), check=self.check)
        stale = self._keep(f"{self.folder}/keyring", keyring)
        if stale and not self.check:
            self.machine.cli.run(CHOWN, path=str(self.machine.path(self.folder)))
        stale = self._keep(PEM, pem) or stale
        state, disabled = self.machine.units([self.unit])[self.unit]
        stale = stale or state != "active" or presented_fingerprint("127.0.0.1", self.port) != served
        refresh = [DAEMON_RELOAD, *self._restart(state)]
        settings = [Setting("gateway", files, refresh=refresh, stale=stale)]
        settings += [Setting("gateway", refresh=[keepalived.start(self.unit)], stale=disabled)]
        settings += self._unwatched() if pem else self._watched(frontend.rpartition("=")[2])
        settings += keepalived.settings(self.machine, shared) if shared else self._unshared()
        configuration = Configuration(self.machine, settings)
        configured = configuration.result(check=self.check)
        if configured["changed"] and not self.check:
            self._wait(served)
        addresses = [self.address] if shared and not self.check else []
        result = {
            "changed": packages["changed"] or configured["changed"],
            "files": configured["files"],
            "shared": bool(keepalived.shared(self.machine, addresses, self.port, changed=configured["changed"])),
            "diff": [packages["diff"], *configured["diff"]],
        }
        action = "repair"
        if "radosgw" in configuration.commands:
            action = "restart" if state == "active" else "start"
        return _declared(result, configured, action, interrupts=action == "restart")

    def absent(self) -> Declared:
        state, disabled = self.machine.units([self.unit])[self.unit]
        running = state not in ("missing", "inactive") or not (disabled or state == "missing")
        stop = Refresh("stop-radosgw", Command(("systemctl", "disable", "--now", self.unit)))
        settings = [Setting("gateway", refresh=[stop], stale=running), *self._unshared(), *self._unwatched()]
        settings += [Setting("gateway", {CONF: None, self.limits: None}, refresh=[DAEMON_RELOAD])]
        configured = Configuration(self.machine, settings).result(check=self.check)
        left = self.machine.lstat(self.folder) is not None
        if left and not self.check:
            shutil.rmtree(self.machine.path(self.folder))
        certificate = self._keep(PEM, None)
        result = {
            "changed": configured["changed"] or left or certificate,
            "files": configured["files"],
            "shared": False,
            "diff": configured["diff"],
        }
        return _declared(result, configured, "remove", interrupts=state == "active")

    # -- the parts

    def _certificate(self) -> tuple[str | None, str, str | None]:
        """(content of C(PEM), options of the frontend, fingerprint of the certificate)."""
        if self.options.certificate:
            pair = read_pair(self.options.certificate, self.options.key or "", time.time())
            return f"{pair.pem}{pair.key}\n", f"ssl_certificate={PEM}", pair.chain[0].fingerprint
        path = served_file(f"/etc/pve/nodes/{self.machine.hostname}", self.machine.lstat)
        found = fingerprint(self.machine.read(path) or "")
        if found is None and not self.check:
            raise InputError("certificate: required, because this machine has no certificate of Proxmox VE.")
        return None, f"ssl_certificate={path} ssl_private_key={path.removesuffix('.pem')}.key", found

    def _conf(self, frontend: str) -> str:
        monitors = self.options.monitors or conf.read(self.machine.root).get("global", {}).get("mon_host")
        if not monitors and not self.check:
            raise InputError("monitors: required, because this machine is no node of a cluster with Ceph.")
        own = {
            "rgw_frontends": f"beast ssl_port={self.port} {frontend}",
            "rgw_max_concurrent_requests": str(max(read_bytes(self.options.memory) // _WINDOW, 16)),
        }
        return keepalived.MANAGED + conf.render({"global": {"mon_host": monitors or ""}, self.entity: own})

    def _limits(self) -> str:
        return keepalived.MANAGED + _LIMITS.format(conf=CONF, memory=read_bytes(self.options.memory))

    def _keyring(self) -> str | None:
        """Without a given key, the present one."""
        if key := self.options.ceph_key:
            return f"[{self.entity}]\n\tkey = {key}\n"
        present = self.machine.read(f"{self.folder}/keyring")
        if present is None and not self.check:
            raise InputError(f"ceph_key: required, because this machine does not have the key of {self.entity} yet.")
        return present

    def _keep(self, path: str, secret: str | None) -> bool:
        """Writes or removes a file that only its owner can read. Returns whether it differs."""
        if self.machine.read(path) == secret:
            return False
        if self.check:
            return True
        target = self.machine.path(path)
        if secret is None:
            target.unlink()
            return True
        target.parent.mkdir(parents=True, exist_ok=True)
        write(target, secret, 0o600)
        return True

    def _restart(self, state: str) -> Iterator[Refresh]:
        if state == "failed":
            yield Refresh("reset-radosgw", Command(("systemctl", "reset-failed", self.unit)))
        yield Refresh("radosgw", Command(("systemctl", "restart", self.unit)))

    def _watched(self, key: str) -> Iterator[Setting]:
        files = {
            f"{_WATCH}.path": keepalived.MANAGED + _WATCH_PATH.format(key=key),
            f"{_WATCH}.service": keepalived.MANAGED + _WATCH_SERVICE.format(unit=self.unit),
            _WATCH_LINK: Symlink(f"{_WATCH}.path"),
        }
        restart = Refresh("watch-certificate", Command(("systemctl", "restart", "ceph-radosgw-certificate.path")))
        yield Setting("certificate", files, refresh=[DAEMON_RELOAD, restart])

    def _unwatched(self) -> Iterator[Setting]:
        if self.machine.lstat(f"{_WATCH}.path"):
            stop = Refresh("unwatch-certificate", Command(("systemctl", "stop", "ceph-radosgw-certificate.path")))
            files = dict.fromkeys((f"{_WATCH}.path", f"{_WATCH}.service", _WATCH_LINK))
            yield Setting("certificate", files, refresh=[stop, DAEMON_RELOAD])

    def _wait(self, served: str | None) -> None:
        """The first gateway of a cluster creates the pools."""

        def answers() -> tuple[bool, Any]:
            state = self.machine.services([self.unit])[self.unit]
            if state == "failed":
                raise ProxmoxError(f"{self.unit} fails as soon as it starts.", hint=f"See 'journalctl -u {self.unit}'.")
            return presented_fingerprint("127.0.0.1", self.port) == served, state

        Deadline(self.options.timeout).until(f"the gateway to answer on port {self.port}", answers, interval=0.5)

    # -- the shared address

    def _shared(self) -> str:
        """The configuration of keepalived. Without the gateway, this machine does not take the address."""
        present = self.machine.read(keepalived.CONF)
        if present and not self.shares:
            raise InputError(f"address: {keepalived.CONF} exists, and is not of this gateway.")
        check = [
            "vrrp_script gateway {",
            f'    script "/usr/bin/systemctl --quiet is-active {self.unit}"',
            "    interval 1",
            # systemd is slow on a busy machine
            "    timeout 5",
            "    fall 2",
            "    user nobody",
            "}",
        ]
        more = ["track_script {", "    gateway", "}"]
        return "\n".join(check) + "\n" + keepalived.instance(self.address, self._interface(), 100, more)

    def _interface(self) -> str:
        address = ipaddress.IPv4Address(self.address)
        for link in self.machine.links():
            own = [f"{one['local']}/{one['prefixlen']}" for one in link["addr_info"] if one["local"] != self.address]
            if any(address in ipaddress.ip_network(one, strict=False) for one in own):
                return str(link["ifname"])
        if self.check:
            # the run may have yet to configure it
            return ""
        raise InputError(f"address: this machine has no address in the network of {self.address}.")

    def _unshared(self) -> Iterator[Setting]:
        if self.shares:
            stop = Refresh("stop-keepalived", Command(("systemctl", "disable", "--now", "keepalived")))
            yield Setting("keepalived", {keepalived.CONF: None}, refresh=[stop])
