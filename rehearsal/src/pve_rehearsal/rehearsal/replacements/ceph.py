# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster's own Ceph, which really runs on the twin. Storages on other clusters are in storages.py."""

from __future__ import annotations

from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, spelled, without

_SETTINGS = (
    {"who": "osd", "name": "osd_memory_target", "value": "1G"},
    # All machines share the processors of one host, so heartbeats can take seconds
    {"who": "global", "name": "mon_warn_on_slow_ping_time", "value": 10000},
)
# The stand-in makes OSDs without LVM there (pvestandin/ceph/backend.py)
_NEED_LVM = ("encrypted", "osds_per_device", "db_device", "db_size", "wal_device", "wal_size")


def replace(draft: Draft) -> None:
    if not draft.get("pve_ceph_mons"):
        return
    ours = {one["name"] for one in _SETTINGS}
    kept = [one for one in draft.items("pve_ceph_settings") if str(one.get("name")).replace("-", "_") not in ours]
    draft.set("pve_ceph_settings", [*kept, *_SETTINGS], "OSDs get 1 GiB of memory, and heartbeats may take 10 s")
    # These tell of the host that runs the twin
    checks = ["MON_DISK_LOW", *([] if draft.container else ["MON_CLOCK_SKEW"])]
    # A starved monitor drops out of the quorum, and may keep reporting a request from that time
    checks += ["SLOW_OPS"] if draft.setting.emulated else []
    accepted = list(dict.fromkeys([*draft.items("pve_ceph_health_accept"), *checks]))
    draft.set("pve_ceph_health_accept", accepted, f"also accepts {', '.join(checks)}")
    draft.edit("pve_ceph_osds", lambda osd: _plain(osd, _NEED_LVM if draft.container else ("osds_per_device",)))
    if classes := {spelled(rule).get("device_class") for rule in draft.items("pve_ceph_crush_rules")} - {None}:
        draft.edit("pve_ceph_osds", lambda osd: None if osd.get("device_class") else _classified(osd, classes))
    _gateways(draft)


def _plain(osd: Item, options: tuple[str, ...]) -> tuple[Item, str] | None:
    used = [one for one in options if osd.get(one)]
    return (without(osd, *options), f"OSDs are created without {', '.join(used)}") if used else None


def _classified(osd: Item, classes: set[str | None]) -> tuple[Item, str] | None:
    """Ceph would detect the class of the virtual disk, and leave the CRUSH rules without OSDs."""
    name = str(osd["device"]).lower()
    likely = ("nvme", "ssd", "hdd") if "nvme" in name else ("ssd", "hdd") if "ssd" in name else ("hdd", "ssd")
    found = next((one for one in likely if one in classes), None)
    return (osd | {"device_class": found}, f"the device class {found} is guessed from disk names") if found else None


def _gateways(draft: Draft) -> None:
    gateways, machines = draft.items("pve_ceph_rgw"), draft.setting.addresses
    for variable in ("pve_ceph_rgw", "pve_ceph_rgw_remove"):
        draft.edit(variable, lambda name: None if name in machines else (None, f"{name} has no machine"))
    if gateways and not draft.get("pve_ceph_rgw"):
        for name in ("address", "certificate", "key", "users", "buckets"):
            if draft.get(f"pve_ceph_rgw_{name}"):
                draft.set(f"pve_ceph_rgw_{name}", None, "left out with the object gateways")
