"""/cluster/replication (PVE/API2/ReplicationConfig.pm, PVE/ReplicationConfig.pm of pve-guest-common).

The scheduler has its turn here right after a list was read. It removes what is marked, and turns the jobs of a guest around
that has changed its node without a migration, as in a failover (job_status in PVE/ReplicationState.pm). After a node's list, it
also runs the jobs there that are new or were scheduled by hand. It follows no schedule.
"""

from __future__ import annotations

from typing import Any

from .. import paths, peers, pvefiles, replicating, schema
from ..errors import Failure, bad_parameters
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..section import FIXED, OPTIONAL, SectionConfig, Sections
from ..storage import datasets
from ..text import decode_text, encode_text, split_list, truth

_FILE = "replication.cfg"
_PATH = "/cluster/replication"
_SETTINGS = ("disable", "comment", "remove_job", "rate", "schedule", "skip-freeze-fs", "source")


def _table() -> SectionConfig:
    known = schema.description("POST", _PATH)["params"]
    return SectionConfig(
        {"local": {"target": FIXED, **{name: OPTIONAL for name in _SETTINGS if name in known}}},
        known,
        decode=lambda _kind, key, value: decode_text(str(value)) if key == "comment" else value,
        encode=lambda _kind, key, value: encode_text(str(value)) if key == "comment" else value,
    )


def _read() -> Sections:
    return _table().parse(pvefiles.read(_FILE), _FILE)


def jobs_of(vmid: str) -> list[str]:
    return [name for name in _read().ids if name.partition("-")[0] == vmid]


def _write(sections: Sections) -> None:
    seen: dict[tuple[str, str], str] = {}
    for name, job in sections.ids.items():
        key = (name.partition("-")[0], job["target"])
        if key in seen:
            raise Failure(f"replication job for guest '{key[0]}' to target 'local/{key[1]}' already exists")
        seen[key] = name
    pvefiles.write(_FILE, _table().write(sections))


def _row(name: str, job: dict[str, Any]) -> dict[str, Any]:
    guest, _dash, count = name.partition("-")
    return {**job, "id": name, "guest": int(guest), "jobnum": int(count)}


def _may(ctx: Context, name: str) -> None:
    """Before 9 there was no privilege of its own."""
    if paths.release()[0] >= 9:
        Permissions().check(ctx.user, f"/vms/{name.partition('-')[0]}", ["VM.Replicate"])
    else:
        Permissions().check(ctx.user, "/storage", ["Datastore.Allocate"])


@endpoint("GET", _PATH)
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    sections, allowed = _read(), Permissions()
    rows = [
        _row(name, sections.ids[name])
        for name in sorted(sections.ids)
        if allowed.allowed(ctx.user, f"/vms/{name.partition('-')[0]}", ["VM.Audit"])
    ]
    _follow_failovers()
    _remove_marked()
    return rows


def _follow_failovers() -> None:
    known = pvefiles.guests()
    for guest, source in {name.partition("-")[0]: job.get("source") for name, job in _read().ids.items()}.items():
        if source and guest in known and known[guest]["node"] != source:
            follow(guest, source, known[guest]["node"])
            replicating.forget(guest)


def follow(vmid: str, old: str, new: str) -> None:
    """All jobs of a guest start at its new node. The one that led there now leads back."""
    if not jobs_of(vmid):
        return
    with pvefiles.lock_file(_FILE):
        sections = _read()
        for name in jobs_of(vmid):
            job = sections.ids[name]
            job["source"] = new
            if job["target"] == new:
                job["target"] = old
        _write(sections)


def _remove_marked() -> None:
    """A job stays until the node of its guest has cleaned up."""
    for name, job in _read().ids.items():
        if not job.get("remove_job") or datasets.read().is_sending(name):
            continue
        home = pvefiles.guests().get(name.partition("-")[0], {}).get("node")
        if home in peers.online() and not replicating.run(name, job):
            with pvefiles.lock_file(_FILE):
                sections = _read()
                sections.ids.pop(name, None)
                _write(sections)


def run_to(vmid: str, target: str) -> str | None:
    """A migration runs the job to its target, even a disabled one. Return the error."""
    jobs = _read().ids
    for name in jobs_of(vmid):
        if jobs[name]["target"] == target:
            return replicating.run(name, jobs[name])
    return None


@endpoint("GET", f"{_PATH}/{{id}}")
def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    sections = _read()
    if params["id"] not in sections.ids:
        raise Failure(f"no such replication job '{params['id']}'")
    return {**_row(params["id"], sections.ids[params["id"]]), "digest": sections.digest}


@endpoint("POST", _PATH)
def create(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, kind = values.pop("id"), values.pop("type")
    _may(ctx, name)
    guest, target = name.partition("-")[0], values["target"]
    known = pvefiles.guests().get(guest)
    if known is None:
        raise Failure(f"Guest '{guest}' does not exist.")
    if target not in pvefiles.node_names():
        raise Failure(f"Target '{target}' does not exist.")
    source = known["node"]
    if values.get("source", source) != source:
        raise Failure(f"Source '{values['source']}' does not match current node of guest '{guest}' ({source})")
    values["source"] = source
    if target == source:
        raise Failure("Source and target must not be identical")
    if not replicating.replicatable(guest):
        raise Failure("No replicatable volumes found")
    with pvefiles.lock_file(_FILE):
        sections = _read()
        if name in sections.ids:
            raise Failure(f"replication job '{name}' already exists")
        sections.ids[name] = _table().check_config(kind, values, create=True)
        _write(sections)


@endpoint("PUT", f"{_PATH}/{{id}}")
def update(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, expected = values.pop("id"), values.pop("digest", None)
    delete = split_list(values.pop("delete", None))
    _may(ctx, name)
    with pvefiles.lock_file(_FILE):
        sections = _read()
        sections.assert_unmodified(expected)
        if name not in sections.ids:
            raise Failure(f"no such job '{name}'")
        job = sections.ids[name]
        job.update(_table().check_config(job["type"], values, create=False))
        _table().check_delete(job["type"], delete, {})
        for key in delete:
            job.pop(key, None)
        _write(sections)


@endpoint("DELETE", f"{_PATH}/{{id}}")
def delete(ctx: Context, params: dict[str, Any]) -> None:
    """Marks it, unless forced."""
    name = params["id"]
    _may(ctx, name)
    with pvefiles.lock_file(_FILE):
        sections = _read()
        if truth(params.get("force")):
            if truth(params.get("keep")):
                raise bad_parameters({"keep": "conflicts with parameter 'force'"})
            sections.ids.pop(name, None)
            replicating.forget(name)
        elif name not in sections.ids:
            raise Failure(f"no such job '{name}'")
        else:
            sections.ids[name]["remove_job"] = "local" if truth(params.get("keep")) else "full"
        _write(sections)


@endpoint("GET", "/nodes/{node}/replication")
def status(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """Jobs of the guests on this node, including disabled ones (PVE/API2/Replication.pm)."""
    _follow_failovers()
    known, ledger = pvefiles.guests(), datasets.read()
    rows = []
    for name, job in sorted(_read().ids.items()):
        guest = known.get(name.partition("-")[0], {})
        if guest.get("node") != ctx.node:
            continue
        row = {**_row(name, job), **ledger.states.get(name, replicating.NEW), "vmtype": guest["type"]}
        row["next_sync"] = replicating.next_sync(job, row)
        if ledger.is_sending(name):
            row["pid"] = 1
        elif replicating.is_due(job, row):
            replicating.run(name, job)
        rows.append(row)
    _remove_marked()
    return [row for row in rows if str(params.get("guest", row["guest"])) == str(row["guest"])]


@endpoint("POST", "/nodes/{node}/replication/{id}/schedule_now")
def schedule_now(ctx: Context, params: dict[str, Any]) -> str:
    name = params["id"]
    _may(ctx, name)
    if name not in _read().ids:
        raise Failure(f"no such replication job '{name}'")
    replicating.require_idle(name.partition("-")[0])
    with datasets.edit() as ledger:
        if name in ledger.states:
            ledger.states[name]["last_try"] = 0
    return ""
