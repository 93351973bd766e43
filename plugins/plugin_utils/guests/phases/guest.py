# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests: their addresses in NetBox, their options for the modules, and the templates that are converted last."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from ....module_utils.core.effects import DESTROYS, Change
from ....module_utils.core.errors import InputError
from ....module_utils.core.findings import Invalid
from ....module_utils.guests.options.written import Written
from ....module_utils.host.guest_options import IdRangeOptions
from ....module_utils.host.subordinate_ids import list_id_maps
from ...firewall.phases import firewall
from ...inventory.values import arguments
from ...steps import exclusion, members, selection
from ...steps.context import Data, Host, cached
from ...steps.limit import VARIABLE as LIMIT
from ...steps.limit import Limit
from ...steps.model import Call, Phase, Problem, Work
from ...steps.recovering import is_recovering
from .. import ha_states
from ..connection import NETBOX
from ..firewalls import MODULE as FIREWALL
from ..firewalls import removed, vmid_of
from ..site import Site, image_volume, used_files
from ..stages import Stages, Wanted, stages

RESERVATION = Phase("reservation", tags=["guest"], title="resources")
RELEASE = Phase("release", tags=["guest"], title="resources")
ID_RANGES = Phase("id_ranges", tags=["guest"], title="resources")
TEMPLATES = Phase("templates", tags=["guest"])
KINDS = ("container", "vm")
_RESERVED, _GATHERED = "__pve_guest_reserved", "__pve_guest_gathered"
# For C(after): the run changes a guest
CHANGED = [f"resources.cluster {kind}" for kind in KINDS]


def _reserved(host: Host) -> dict[str, str | None] | None:
    """A limited run has not asked NetBox for the other guests."""
    found = host.result(_RESERVED).get("addresses")
    if found is None:
        return None
    return {**dict.fromkeys(str(one.get("name")) for one in host.values.get("pve_guests", ())), **found}


def _wanted(host: Host) -> Wanted:
    values = host.values
    site = Site(
        networks=values.get("pve_networks") or {},
        images=values.get("pve_guest_images", ()),
        defaults=values.get("pve_guest_defaults") or {},
        numbers=values.get("pve_guest_vmid", "given"),
        storages=values.get("pve_guest_storages") or {},
        pairs=values.get("pve_guest_pairs", ()),
        addresses=_reserved(host) if "pve_guest_netbox" in values else {},
    )
    return Wanted(
        guests=values.get("pve_guests", ()),
        site=site,
        state=values.get("pve_guest_state", "merged"),
        firewalls=values.get("pve_guest_firewalls", ()),
        file_backups=values["pve_backup_files"],
    )


def site_of(host: Host) -> Site:
    return _wanted(host).site


def _all_items(host: Host, ready: Collection[int] | None = None) -> Stages:
    made = host.result("__pve_guest_result") or host.result("pve_access_result")
    return stages(_wanted(host), made.get("modules", {}).get("vm", {}).get("created", []), ready)


def listed_as(host: Host, kind: str) -> list[Data]:
    """Return the items of pve_guest_vms or pve_guest_containers."""
    return list(host.values.get(f"pve_guest_{kind}s", ()))


def manages(host: Host, kind: str) -> bool:
    """Return whether the inventory sets a list that can have guests of this kind, if only an empty one."""
    return "pve_guests" in host.values or f"pve_guest_{kind}s" in host.values


def _listed(host: Host) -> list[Data]:
    return [item for kind in KINDS for item in listed_as(host, kind)]


@cached
def _unreserved(host: Host) -> list[Data]:
    """The options of all guests, as far as they are known before NetBox is asked."""
    wanted = _wanted(host)
    return [*stages(replace(wanted, site=replace(wanted.site, addresses=None)), None).guests, *_listed(host)]


@cached
def _limit(host: Host) -> Limit:
    if not selection.active(host):
        return Limit()
    try:
        return Limit.of(host.values.get(LIMIT) or (), _unreserved(host))
    except Invalid as error:
        raise InputError(f"{host.name}: {error.finding}.") from None


def _items(host: Host, ready: Collection[int] | None = None) -> Stages:
    found = _all_items(host, ready)
    if not selection.active(host):
        return found
    return found.only({vmid_of(one) for one in _limit(host).among([*found.guests, *_listed(host)])})


@cached
def items(host: Host) -> Stages:
    return _items(host)


def unlimited(host: Host) -> Stages:
    """All items, also in a run that is limited to some guests."""
    return _all_items(host) if selection.active(host) else items(host)


def images(host: Host) -> list[Data]:
    """All images, under the names that they have on their storages."""
    found = unlimited(host)
    return _wanted(host).site.downloads([*found.first["vm"], *found.late["vm"]])


def declared(host: Host) -> list[Data]:
    """The options for all guests that the inventory wants, templates and their clones included."""
    if host.values.get("pve_guest_state") == "deleted":
        return []
    found = stages(_wanted(host), None)
    return [
        item
        for kind in KINDS
        for item in (*found.first[kind], *found.late[kind], *listed_as(host, kind))
        if item.get("state") != "absent"
    ]


def _offline(host: Host) -> dict[str, str]:
    """Only where the run ends with an error about a node that is offline."""
    run = host.run
    tags, skipped = (run.variables.get(f"ansible_{kind}_tags", ()) for kind in ("run", "skip"))
    verified = run.variables.get("__pve_site") and "all" in tags and "verify" not in skipped
    return {"offline": "skip"} if members.list_absent(host) or (run.limited and verified) else {}


def _skipping(host: Host) -> dict[str, str]:
    """A new guest may be a lost one, whose backups cannot be protected while their server is off."""
    servers = {one["host"] for one in host.values["pve_backup_storages"]} if host.run.postponed else set()
    blind = servers.intersection(host.run.postponed) and host.values["pve_guest_protect_backups"]
    return _offline(host) | ({"missing": "skip"} if blind else {})


def _rebuilding(host: Host) -> dict[str, object]:
    if not host.values.get("pve_guest_rebuild"):
        return {}
    return dict(host.values.pick(allow_rebuild="pve_guest_rebuild", require_backup="pve_guest_remove_backup_max_age"))


def ignored_volumes(host: Host) -> dict[str, object]:
    guests = host.values.get("pve_guest_ignore_volumes")
    return {"ignore_volumes": guests} if guests else {}


def ignored_backups(host: Host) -> dict[str, list[str]]:
    """A backup server is created anew, because no backup on it can be restored before that."""
    vmids = list(host.values["pve_restore_exclude"])
    for name in host.run.servers if host.values.get("pve_guests") else ():
        if entry := items(host).by_address.get(host.run.host(name).values["pbs_server_address"]):
            vmids.append(entry.vmid)
    return {"ignore_backups": list(map(str, vmids))} if vmids else {}


def rebuilt(host: Host) -> list[int]:
    """The VMIDs of the VMs that this run has rebuilt."""
    made = host.result("__pve_guest_result") or host.result("pve_access_result")
    return list(made.get("modules", {}).get("vm", {}).get("rebuilt", []))


def _limited_state(host: Host) -> dict[str, str]:
    """The guests that a limited run leaves out are not unlisted."""
    overrides = host.values.get("pve_guest_state") == "overridden"
    return {"state": "replaced"} if overrides and selection.active(host) else {}


def _files(host: Host, found: Stages) -> Data:
    """Without the state: it says what happens to guests, and the list of images is never complete."""
    images = _wanted(host).site.downloads([*found.first["vm"], *found.late["vm"]])
    snippets = host.values.get("pve_guest_snippets", [])
    if selection.active(host):
        used = used_files([*found.guests, *_limit(host).among(_listed(host))])
        images = [one for one in images if image_volume(one) in used]
        snippets = [one for one in snippets if f"{one.get('storage')}:snippets/{one.get('name')}" in used]
    return {
        "guest_image": {"config": images, **host.values.pick(workers="pve_guest_workers")},
        "guest_snippet": {"config": snippets},
    }


def _with_ha(host: Host, guests: Sequence[Data]) -> list[Data]:
    """The HA phase reports a list that cannot be read."""
    resources = host.values.read("pve_ha_guests").value
    return ha_states.leave_power_to_ha(guests, resources if isinstance(resources, list) else ())


def refuse_power_conflicts(host: Host) -> Work:
    """The state of an HA resource overrides a C(running) in C(pve_guest_defaults), but not one in the guest's own entry."""
    resources, found = host.values.read("pve_ha_guests").value, items(host)
    if not isinstance(resources, list) or is_recovering(host) or host.values["pve_guest_state"] == "deleted":
        return
    guests = [*found.guests, *_limit(host).among(_listed(host))]
    for vmid, resource in ha_states.list_contradictions(
        resources, [one for one in guests if one.get("state") != "absent"]
    ):
        if not Written(found.written_as.get(vmid, {})).is_default("running"):
            place = f"pve_ha_guests[{resource['sid']}].state"
            yield Problem(
                f"{host.name}: {place}: {resource['state']} contradicts running of the guest. Remove one of them."
            )


def modules(host: Host) -> Data:
    values, found = host.values, items(host)
    how = values.pick(
        state="pve_guest_state",
        allow_remove="pve_guest_remove",
        require_backup="pve_guest_remove_backup_max_age",
        protect_backups="pve_guest_protect_backups",
        workers="pve_guest_workers",
    )
    how |= _skipping(host) | _rebuilding(host) | ignored_volumes(host) | ignored_backups(host) | _limited_state(host)
    how |= _planned_nodes(host)
    guests = {
        kind: {
            "config": _with_ha(host, [*found.first[kind], *_limit(host).among(listed_as(host, kind))]),
            # the phase templates creates them
            "keep": [str(one["vmid"]) for one in found.late[kind]],
            **_written_as(found, kind),
            **how,
        }
        for kind in KINDS
    }
    for kind in KINDS:
        if not manages(host, kind):
            # overridden would take every guest for unlisted
            guests[kind]["state"] = "merged"
    return {**_files(host, found), **guests, **_firewalls(host, found.first)}


def _planned_nodes(host: Host) -> dict[str, object]:
    if not host.run.planned_nodes:
        return {}
    return {"planned_nodes": dict(host.run.planned_nodes), "require_planned_nodes": host.run.are_nodes_approved}


def _written_as(found: Stages, kind: str) -> Data:
    vmids = [str(one["vmid"]) for one in (*found.first[kind], *found.late[kind])]
    keys = {vmid: found.written_as[vmid] for vmid in vmids if found.written_as.get(vmid)}
    return {"written_as": keys} if keys else {}


def _firewalls(host: Host, found: Data) -> Data:
    """Guests without a listed firewall cost no API call. One that is to be removed needs none."""
    gone = removed(_listed(host))
    config = [one for one in found.get(FIREWALL, ()) if vmid_of(one) not in gone]
    if not config:
        return {}
    return {
        FIREWALL: {
            "config": config,
            "state": host.values["pve_guest_firewall_state"],
            **firewall.require_for_guests(host),
        }
    }


def _netbox(host: Host) -> Data:
    return dict(host.values.pick(netbox="pve_guest_netbox", cluster="pve_cluster_name"))


def survey(host: Host) -> Work:
    if "pve_guest_netbox" in host.values and "pve_guests" in host.values:
        names = {"defaults": "pve_guest_defaults", "state": "pve_guest_state", "allow_remove": "pve_guest_remove"}
        options = {**_netbox(host), **host.values.pick(guests="pve_guests", networks="pve_networks", **names)}
        if selection.active(host):
            options |= {"guests": _without_other_reservations(host), **_limited_state(host)}
        yield Call(options)


def _selected_names(host: Host) -> set[str]:
    return {str(one.get("name")) for one in _limit(host).among(_unreserved(host))}


def _without_other_reservations(host: Host) -> list[Data]:
    """Guests with fixed addresses stay, because NetBox must not choose those."""
    selected, default = _selected_names(host), (host.values.get("pve_guest_defaults") or {}).get("address")
    guests = host.values.get("pve_guests", ())
    return [one for one in guests if str(one["name"]) in selected or one.get("address", default) != NETBOX]


@RESERVATION.step("guest_address", once=True)
def reserve(host: Host) -> Work:
    """The module runs on the controller, so the comparison has asked it beforehand."""
    if not host.run.planning:
        yield from survey(host)
    elif reason := host.result(_RESERVED).get("msg"):
        yield Problem(reason)
    elif found := host.result(_RESERVED).get("changes"):
        yield Call(changes=[Change(one["action"], f"guest_address {one['item']}") for one in found])


@ID_RANGES.step("node_id_ranges", leaf=True)
def grant(host: Host) -> Work:
    """On every node, because a container may be migrated, recovered or restored to any of them."""
    if host.values["pve_guest_state"] == "deleted":
        return
    found = items(host)
    listed = _limit(host).among(listed_as(host, "container"))
    id_maps = []
    for container in (*found.first["container"], *found.late["container"], *listed):
        if container.get("state") != "absent":
            id_maps += list_id_maps(container.get("lxc") or ())
    if id_maps:
        yield Call(arguments(IdRangeOptions, id_maps=list(dict.fromkeys(id_maps))))


def _gather(guests: Sequence[Data], **options: str) -> Work:
    if guests:
        yield Call({"config": {kind: {"config": guests, "state": "gathered", **options} for kind in KINDS}})


def _gathered(host: Host) -> list[Data]:
    return [one for part in host.result(_GATHERED).get("modules", {}).values() for one in part["gathered"]]


def _unused(host: Host) -> Sequence[Data]:
    """A guest that still has its address may be on a node that is off."""
    return [] if host.run.postponed else _limit(host).among(host.result(_RESERVED).get("unused", ()))


@RELEASE.step("resources", reads=True, checkable=False)
def remaining(host: Host) -> Work:
    """pve_guest_vms and pve_guest_containers may list them."""
    return _gather(_unused(host))


@RELEASE.step("guest_address", once=True, leaf=True)
def addresses(host: Host) -> Work:
    kept = set() if host.run.check_mode else {str(one["vmid"]) for one in _gathered(host)}
    if names := [one["name"] for one in _unused(host) if str(one["vmid"]) not in kept]:
        changes = [Change("release", f"the address of {name}", (DESTROYS,)) for name in names]
        yield Call({**_netbox(host), "release": names}, changes)


@TEMPLATES.step("resources", reads=True)
def converted(host: Host) -> Work:
    return _gather([{"vmid": str(one["vmid"])} for one in _all_items(host).hosts if one["template"]], **_offline(host))


def _ready(host: Host) -> Iterator[int]:
    """A conversion cannot be undone, so it requires that this run has installed the packages."""
    yield from (int(one["vmid"]) for one in _gathered(host) if one.get("template"))
    for one in items(host).hosts:
        result = host.run.host(host_name(one)).result("__guest_system")
        if "files" in result and not result.get("failed"):
            yield one["vmid"]


def host_name(system: Data) -> str:
    return f"{system['name']}-{system['vmid']}"


@TEMPLATES.step("resources", once=True, leaf=True, after=CHANGED)
def finish(host: Host) -> Work:
    late = items(host).late
    # check mode installs nothing, and predicts a run that succeeds
    if any(late.values()) and not host.run.planning and (host.run.limited or not host.run.check_mode):
        late = _items(host, ready=list(_ready(host))).late
    if any(late.values()):
        how = (
            host.values.pick(protect_backups="pve_guest_protect_backups", workers="pve_guest_workers")
            | _skipping(host)
            | _rebuilding(host)
            | ignored_volumes(host)
            | ignored_backups(host)
            | _planned_nodes(host)
        )
        guests = {
            kind: {"config": _with_ha(host, late[kind]), **_written_as(items(host), kind), **how} for kind in KINDS
        }
        yield Call({"config": exclusion.added(host, {**guests, **_firewalls(host, late)})})
