# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What belongs to a guest outside its configuration, and how a new guest gets it back.

The removal of a guest drops its permissions, pool, firewall and IPAM entries (destroy_vm in PVE/API2/Qemu.pm and
PVE/API2/LXC.pm). Without C(purge), it leaves backup jobs and HA rules alone, but refuses a guest with an HA resource or a
replication job. Every step here can be repeated.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from http import HTTPStatus

from ...api.connection import Api
from ...backups.replication import copies, runs
from ...control import volumes
from ...control.ha import await_release
from ...core.errors import ApiError, Timeout, writing
from ...core.wait import Deadline
from ...definitions.changes import Present
from ...guest_config.guest import KINDS, Guest
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_text
from ...machine.files import write
from ...machine.machine import Machine
from ...view.cluster import ClusterView
from ...view.ha import HA_RESOURCES
from ...view.replication import JOBS
from ..reading.settings import GuestState

_IPAM = "/cluster/sdn/ipams/pve/status"
_JOB = ("id", "type", "target", "schedule", "rate", "comment", "disable")
_MAC = re.compile(r"(?i)(?<==)(?:[0-9a-f]{2}:){5}[0-9a-f]{2}(?=,|$)")
_FLAG = re.compile(r",firewall=\w+")
_OBSOLETE = re.compile(
    "does not exist|no such|find any subnet|No replicatable|unable to replicate|replicate feature|not be identical"
)
# several rounds of the HA manager
_HA_SECONDS = 60

Row = dict[str, object]


@dataclass
class Ties:
    """C(macs) and C(filtered), the flag C(firewall) of an interface, are by slot. C(firewall) has the bytes of its file.

    The others are rows of the API.
    """

    macs: dict[str, str] = field(default_factory=dict)
    pool: str = ""
    firewall: str = ""
    permissions: list[Row] = field(default_factory=list)
    addresses: list[Row] = field(default_factory=list)
    ha: Row = field(default_factory=dict)
    replication: list[Row] = field(default_factory=list)
    filtered: dict[str, bool] = field(default_factory=dict)


@dataclass(frozen=True)
class Attachments:
    api: Api
    machine: Machine
    kind: str
    vmid: str
    warn: Callable[[str], None]

    def read(self, guest: Present) -> Ties:
        options, view = parse_options(guest.values), ClusterView(self.api)
        ties = Ties(options.list_mac_addresses(), view.guests.by_vmid[self.vmid].pool, ha=self._read_ha_resource())
        for slot, nic in options.nics.items():
            ties.filtered[slot] = bool(nic.firewall)
        ties.firewall = (self.machine.read_bytes(self._firewall) or b"").decode("latin-1")
        ties.permissions = [row for row in self.api.get("/access/acl") if row["path"] == f"/vms/{self.vmid}"]
        if self.machine.read("/etc/pve/sdn/subnets.cfg"):
            ties.addresses = [row for row in self.api.get(_IPAM) if _get_mac(row) in map(str.upper, ties.macs.values())]
        for job in view.replication.list_jobs(self.vmid):
            if not job.leaving:
                ties.replication.append({key: job.settings[key] for key in _JOB if key in job.settings})
        return ties

    def list_replicas(self, node: str) -> list[copies.Replica]:
        return copies.list_replicas(self.api, Guest(self.vmid, KINDS[self.kind], node))

    def leave_ha(self) -> None:
        """Remove the resource of a stopped guest, and keep its rules."""
        if not self._read_ha_resource():
            return
        try:
            self.api.delete(f"{HA_RESOURCES}/{self._sid}", purge=False)
        except ApiError as error:
            # releases without this parameter keep the rules anyway
            if error.status != HTTPStatus.BAD_REQUEST:
                raise
            self.api.delete(f"{HA_RESOURCES}/{self._sid}")

    def await_ha(self) -> None:
        """Until the manager has dropped the old resource, it would stop the new guest."""

        # a manager that does not work stops nothing
        with contextlib.suppress(Timeout):
            await_release(self.api, Deadline(_HA_SECONDS), [self._sid])

    def leave_replication(self, node: str) -> None:
        """A job fails on a new volume with the name of an old replica, and a failover would start the old data."""
        jobs = ClusterView(self.api).replication.list_jobs(self.vmid)
        runs.pause(self.api, [job.id for job in jobs if job.enabled])
        runs.await_idle(self.api, node, [int(self.vmid)], self.api.patience)
        for replica in self.list_replicas(node):
            if replica.kept and replica.volumes:
                self.warn(f"{replica.warning(ClusterView(self.api))}.")
            else:
                for volume in replica.volumes:
                    volumes.free(self.api, replica.job.target, volume)
            self.api.delete(f"{JOBS}/{replica.job.id}", force=True)

    def restore(self, ties: Ties, guest: Present) -> None:
        """Give a new guest what the removal has dropped."""
        options = parse_options(guest.values)
        self._restore_interfaces(ties, options, GuestState.from_row(guest.raw))
        self._restore_addresses(ties, options)
        self._restore_firewall(ties)
        if ties.pool and not ClusterView(self.api).guests.by_vmid[self.vmid].pool:
            with self._unless_obsolete(f"its pool {ties.pool}"):
                self.api.put("/pools", poolid=ties.pool, vms=self.vmid)
        for row in ties.permissions:
            whom = {f"{row['type']}s": row["ugid"]}
            with self._unless_obsolete(f"the role {row['roleid']} of {row['ugid']}"):
                self.api.put("/access/acl", path=row["path"], roles=row["roleid"], propagate=row["propagate"], **whom)

    def restore_replication(self, ties: Ties, node: str) -> None:
        if not ties.replication:
            return
        existing = {job.id for job in ClusterView(self.api).replication.list_jobs(self.vmid)}
        for job in ties.replication:
            if job["id"] not in existing:
                with self._unless_obsolete(f"the replication job {job['id']}"):
                    self.api.post(JOBS, **job)
        runs.resume(self.api, [str(job["id"]) for job in ties.replication if not job.get("disable")])
        for text in runs.catch_up(self.api, node, int(self.vmid)):
            self.warn(text)

    def restore_ha(self, ties: Ties, *, running: bool) -> None:
        """The requested state follows a start or a shutdown, as it does for any guest."""
        if not ties.ha or self._read_ha_resource():
            return
        resource = dict(ties.ha)
        state = resource.get("state", "started")
        if running and state not in ("ignored", "started", "enabled"):
            resource["state"] = "started"
        elif not running and state in ("started", "enabled"):
            resource["state"] = "stopped"
        self.api.post(HA_RESOURCES, **resource)

    def _restore_interfaces(self, ties: Ties, options: GuestOptions, state: GuestState) -> None:
        """Proxmox filters no interface without its flag, whatever the guest's firewall says."""
        interfaces = {}
        for slot, address in options.list_mac_addresses().items():
            text = state.devices.settings[slot]
            if ties.macs.get(slot, address) != address:
                interfaces[slot] = text = _MAC.sub(ties.macs[slot], text)
            is_filtered = bool(options.nics[slot].firewall)
            if ties.filtered.get(slot, is_filtered) != is_filtered:
                interfaces[slot] = f"{_FLAG.sub('', text)},firewall={int(ties.filtered[slot])}"
        if interfaces:
            self.api.put(f"/nodes/{state.node}/{self.kind}/{self.vmid}/config", **interfaces)

    def _restore_addresses(self, ties: Ties, options: GuestOptions) -> None:
        """A new interface has got the first free address of its VNet (PVE/API2/Network/SDN/Ips.pm)."""
        connected = set()
        for slot, mac in ties.macs.items():
            if slot in options.nics:
                connected.add((mac.upper(), options.nics[slot].bridge))
        for old in ties.addresses:
            if (_get_mac(old), get_text(old, "vnet")) in connected:
                self._restore_address(old)

    def _restore_address(self, old: Row) -> None:
        owners = {}
        for row in self.api.get(_IPAM):
            if row.get("subnet") == old["subnet"]:
                owners[row["ip"]] = _get_mac(row)
        if old["ip"] in owners:
            if owners[old["ip"]] != _get_mac(old):
                self.warn(f"Guest {self.vmid} does not get back {old['ip']}, which is now in use.")
            return
        path = f"/cluster/sdn/vnets/{old['vnet']}/ips"
        entry = {"zone": old["zone"], "mac": old["mac"], "ip": old["ip"]}
        with self._unless_obsolete(f"the address {old['ip']}"):
            if _get_mac(old) not in owners.values():
                self.api.post(path, **entry)
            self.api.put(path, vmid=self.vmid, **entry)

    def _restore_firewall(self, ties: Ties) -> None:
        """A clone has got the file of its source."""
        file = self.machine.path(self._firewall)
        if ties.firewall:
            write(file, ties.firewall.encode("latin-1"), 0o640)
        else:
            with writing(file):
                file.unlink(missing_ok=True)

    @contextlib.contextmanager
    def _unless_obsolete(self, what: str) -> Iterator[None]:
        """What somebody has removed between two runs must not hold up the rebuild forever."""
        try:
            yield
        except ApiError as error:
            if not _OBSOLETE.search(error.reason):
                raise
            self.warn(f"Guest {self.vmid} does not get back {what}: {error.reason}.")

    def _read_ha_resource(self) -> Row:
        row = ClusterView(self.api).ha.resources.get(self._sid, {})
        return {key: value for key, value in row.items() if key not in ("digest", "type", "errors")}

    @property
    def _sid(self) -> str:
        return f"{KINDS[self.kind].ha_prefix}:{self.vmid}"

    @property
    def _firewall(self) -> str:
        return f"/etc/pve/firewall/{self.vmid}.fw"


def _get_mac(row: Row) -> str:
    return str(row.get("mac", "")).upper()
