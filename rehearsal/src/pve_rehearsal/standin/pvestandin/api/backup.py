"""/cluster/backup: the jobs in jobs.cfg and vzdump.cron (PVE/API2/Backup.pm, PVE/VZDump/Common.pm of pve-guest-common)."""

from __future__ import annotations

import re
import time
import uuid
from typing import Any

from .. import calendar, guests, pvefiles, schema, usercfg, vzdump_cron
from ..backups import dump
from ..errors import ApiError, Failure, bad_parameters, forbidden
from ..formats import PROPERTY_FORMATS
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..section import OPTIONAL, REQUIRED, JobConfig, Sections
from ..text import number, split_list, truth

_FILE = "jobs.cfg"
_ROOT_ONLY = ("tmpdir", "dumpdir", "script")
_NOTES = ("cluster", "guestname", "node", "vmid", "jobid")
_FORMATS: dict[str, dict[str, Any]] = {
    "prune-backups": PROPERTY_FORMATS["prune-backups"],
    "fleecing": {
        "enabled": {"type": "boolean", "optional": 1, "default_key": 1},
        "storage": {"type": "string", "optional": 1},
    },
    "performance": {
        name: {"type": "integer", "optional": 1, "minimum": 1} for name in ("max-workers", "pbs-entries-max")
    },
}


def _decode(_kind: str, key: str, value: Any) -> Any:
    if key not in _FORMATS or isinstance(value, dict):
        return value
    form = _FORMATS[key]
    found = schema.parse_property_string(form, str(value))
    return {name: number(text) if form[name]["type"] == "boolean" else text for name, text in found.items()}


def _encode(_kind: str, key: str, value: Any) -> Any:
    return schema.print_property_string(_FORMATS[key], value) if isinstance(value, dict) else value


# the jobs of another handler (realm_sync), which stay as they are
_SYNC = ("remove-vanished", "enable-new", "enabled", "comment")


def _table() -> JobConfig:
    params = schema.description("POST", "/cluster/backup")["params"]
    return JobConfig(
        {
            "vzdump": {**dict.fromkeys(params.keys() - {"id", "starttime", "dow"}, OPTIONAL), "schedule": REQUIRED},
            "realm-sync": {**dict.fromkeys(("schedule", "scope", "realm"), REQUIRED), **dict.fromkeys(_SYNC, OPTIONAL)},
        },
        {**schema.description("POST", "/cluster/jobs/realm-sync/{id}")["params"], **params},
        decode=_decode,
        encode=_encode,
    )


def _read() -> Sections:
    """PVE/Job/Registry.pm: a job is enabled where it does not say so. Zeros of a retention count for nothing."""
    sections = _table().parse(pvefiles.read(_FILE), _FILE)
    for job in sections.ids.values():
        job.setdefault("enabled", 1)
        keep = job.get("prune-backups", {"keep-all": 1})
        if not any(int(number) for name, number in keep.items() if name != "keep-all"):
            job |= {"prune-backups": {"keep-all": 1}} if "prune-backups" in job else {}
    return sections


def _write(sections: Sections) -> None:
    pvefiles.write(_FILE, _table().write(sections))


def _jobs(sections: Sections) -> dict[str, dict[str, Any]]:
    return {name: {**one, "id": name} for name, one in sections.ids.items() if one["type"] == "vzdump"}


def _cron_jobs() -> dict[str, dict[str, Any]]:
    """They have neither a type nor a next run."""
    jobs = vzdump_cron.read().jobs
    for job in jobs.values():
        job["enabled"] = "1" if job["enabled"] else job["enabled"]
    return {
        name: {key: _decode("", key, value) for key, value in one.items()} | {"id": name} for name, one in jobs.items()
    }


@endpoint("GET", "/cluster/backup")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    answer = list(_cron_jobs().values())
    for job in _jobs(_read()).values():
        following = calendar.parse(job["schedule"]).next_after(int(time.time()))
        answer.append({**job, **({"next-run": following} if following is not None else {})})
    return answer


@endpoint("GET", "/cluster/backup/{id}")
def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    jobs = _jobs(_read()) | _cron_jobs()
    if params["id"] not in jobs:
        raise bad_parameters({"id": f"No such job '{params['id']}'"})
    return jobs[params["id"]]


@endpoint("GET", "/cluster/backup-info/not-backed-up")
def unscheduled(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """Guests that no job includes, be it enabled or not (PVE/API2/Cluster/BackupInfo.pm)."""
    allowed, found = Permissions(), pvefiles.guests()
    covered = {vmid for job in (_jobs(_read()) | _cron_jobs()).values() for vmid in _included(job, found, allowed)}
    answer = []
    for vmid, known in found.items():
        if vmid not in covered and allowed.allowed(ctx.user, f"/vms/{vmid}", ["VM.Audit"]):
            config = guests.read(known["node"], vmid, known["type"]).current
            name = config.get("name" if known["type"] == "qemu" else "hostname")
            answer.append({"vmid": int(vmid), "type": known["type"], **({"name": name} if name else {})})
    return answer


def _included(job: dict[str, Any], found: dict[str, dict[str, Any]], allowed: Permissions) -> set[str]:
    """get_included_guests in PVE/VZDump.pm."""
    if job.get("pool"):
        chosen = set(allowed.config.pools[job["pool"]]["vms"])
    elif job.get("vmid"):
        chosen = set(split_list(job["vmid"]))
    elif truth(job.get("all")):
        chosen = found.keys() - set(split_list(job.get("exclude", "")))
    else:
        chosen = set()
    return {vmid for vmid in chosen if vmid in found and job.get("node") in (None, found[vmid]["node"])}


def guests_of(job: dict[str, Any]) -> set[str]:
    """Those that exist."""
    return _included(job, pvefiles.guests(), Permissions())


@endpoint("GET", "/cluster/backup/{id}/included_volumes")
def included_volumes(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    job, known, allowed = read(ctx, params), pvefiles.guests(), Permissions()
    children: list[dict[str, Any]] = []
    for vmid in sorted(guests_of(job) | (set(split_list(job.get("vmid"))) - known.keys()), key=int):
        if not allowed.allowed(ctx.user, f"/vms/{vmid}", ["VM.Audit"]):
            continue
        if vmid not in known:
            children.append({"id": int(vmid), "type": "unknown", "leaf": 1})
            continue
        kind = known[vmid]["type"]
        config = guests.read(known[vmid]["node"], vmid, kind).current
        rows = [
            {"id": f"{vmid}:{slot}", "name": volid, "included": int(wanted), "reason": reason, "leaf": 1}
            for slot, volid, wanted, reason in dump.included(kind, config)
        ]
        name = config.get("name" if kind == "qemu" else "hostname")
        children.append({"id": int(vmid), "type": kind, "name": name, "children": rows, "leaf": int(not rows)})
    return {"children": children}


def forget_guest(vmid: str) -> None:
    """remove_vmid_from_backup_jobs of PVE/VZDump/Plugin.pm, for jobs.cfg. A job goes with its last guest."""
    with pvefiles.lock_file(_FILE, flat=True):
        sections = _read()
        listing = [(name, key) for name in _jobs(sections) for key in ("vmid", "exclude")]
        listing = [(name, key) for name, key in listing if vmid in split_list(str(sections.ids[name].get(key, "")))]
        for name, key in listing:
            job = sections.ids[name]
            if left := [one for one in split_list(str(job.pop(key))) if one != vmid]:
                job[key] = ",".join(left)
            elif key == "vmid":
                del sections.ids[name]
        if listing:
            _write(sections)


def check_run(ctx: Context, values: dict[str, Any]) -> None:
    """The parameters of a single run."""
    _check_rights(ctx, {name: values.get(name) for name in _ROOT_ONLY})
    _verify(values, whole=True)
    _check_pool(ctx, values)


def _check_rights(ctx: Context, values: dict[str, Any]) -> None:
    if ctx.user == "root@pam":
        return
    for name in _ROOT_ONLY:
        if values.get(name) is not None:
            raise bad_parameters({name: "Only root may set this option."})
    if storage := values.get("storage"):
        Permissions().check(ctx.user, f"/storage/{storage}", ["Datastore.Allocate"])


def _schedule(values: dict[str, Any], *, required: bool) -> None:
    """starttime and dow are the old way to write it."""
    start, days = values.pop("starttime", None), values.pop("dow", None)
    if values.get("schedule") is not None:
        if start is not None:
            raise bad_parameters({"starttime": "'starttime' and 'schedule' cannot both be set"})
    elif start is not None:
        every = "mon,tue,wed,thu,fri,sat,sun"
        chosen = ",".join(split_list(days)) or every
        values["schedule"] = start if chosen == every else f"{chosen} {start}"
    elif required:
        raise bad_parameters({"schedule": "neither 'starttime' nor 'schedule' were set"})


def _verify(values: dict[str, Any], *, whole: bool = False) -> None:
    """verify_vzdump_parameters of PVE/VZDump.pm."""
    if values.get("vmid"):
        for name in ("all", "exclude", "pool"):
            if truth(values.get(name)):
                raise bad_parameters({name: "option conflicts with option 'vmid'"})
    fleecing = values.get("fleecing")
    if fleecing and not isinstance(fleecing, dict):
        fleecing = schema.parse_property_string(_FORMATS["fleecing"], fleecing)
    if fleecing and truth(fleecing.get("enabled")) and not fleecing.get("storage"):
        problem = "invalid format - 'storage' parameter is required when 'enabled' is set\n"
        raise bad_parameters({"fleecing": problem})
    for name in re.findall(r"\{\{([^}]*)\}\}", values.get("notes-template") or ""):
        if name not in _NOTES:
            raise bad_parameters({"notes-template": f"unexpected variable '{name}' in template\n"})
    if values.get("exclude") is not None and not values.get("pool"):
        values["all"] = 1
    if whole and not any(truth(values.get(name)) for name in ("all", "stop", "pool", "vmid")):
        raise bad_parameters({"vmid": "property is missing"})


def _check_pool(ctx: Context, values: dict[str, Any]) -> None:
    if pool := values.get("pool"):
        if pool not in usercfg.read().pools:
            raise forbidden(f"pool '{pool}' does not exist")
        Permissions().check(ctx.user, f"/pool/{pool}", ["VM.Backup"])


@endpoint("POST", "/cluster/backup")
def create(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    _check_rights(ctx, values)
    _check_pool(ctx, values)
    _schedule(values, required=True)
    values.setdefault("enabled", 1)
    if values.get("maxfiles") is not None:
        keep = int(values.pop("maxfiles"))
        values["prune-backups"] = f"keep-last={keep}" if keep else "keep-all=1"
    name = values.pop("id", None) or str(uuid.uuid4())
    with pvefiles.lock_file(_FILE, flat=True):
        sections = _read()
        if name in sections.ids:
            raise Failure(f"Job '{name}' already exists")
        _verify(values, whole=True)
        sections.ids[name] = _table().check_config("vzdump", values, create=True)
        _write(sections)


@endpoint("PUT", "/cluster/backup/{id}")
def update(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, delete = values.pop("id"), split_list(values.pop("delete", None))
    _check_rights(ctx, values)
    _check_pool(ctx, values)
    _schedule(values, required=False)
    with pvefiles.lock_file(_FILE, flat=True):
        sections = _read()
        if not values and not delete:
            raise Failure("no options specified")
        _verify(values)
        given = _table().check_config("vzdump", values, create=False)
        # a job of vzdump.cron moves to jobs.cfg, with the ID that it has now
        cron = vzdump_cron.read()
        if moved := cron.jobs.pop(name, None):
            sections.ids[name] = {**moved, "type": "vzdump"}
        job = sections.ids.get(name)
        if job is None or job["type"] != "vzdump":
            raise Failure("no such vzdump job")
        for key in delete:
            # `enabled` and `schedule` are not options of vzdump
            if key not in _table().types["vzdump"] or key in ("enabled", "schedule"):
                raise bad_parameters({"delete": f"unknown option '{key}'"})
            job.pop(key, None)
        job.update(given)
        _select(job, values)
        _verify(job, whole=True)
        if moved:
            vzdump_cron.write(cron)
        _write(sections)


def _select(job: dict[str, Any], values: dict[str, Any]) -> None:
    """One way to select guests drops the others."""
    if job.get("exclude") is not None and job.get("pool") is None:
        job["all"] = 1
    dropped: tuple[str, ...] = ()
    if values.get("vmid") is not None:
        dropped = ("all", "exclude", "pool")
    elif truth(values.get("all")):
        dropped = ("vmid", "pool")
    elif job.get("pool"):
        dropped = ("vmid", "all", "exclude")
    for key in dropped:
        job.pop(key, None)


@endpoint("DELETE", "/cluster/backup/{id}")
def delete(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(_FILE, flat=True):
        cron = vzdump_cron.read()
        if cron.jobs.pop(params["id"], None):
            vzdump_cron.write(cron)
            return
        sections = _read()
        if params["id"] not in sections.ids:
            raise bad_parameters({"id": f"No such job '{params['id']}'"})
        del sections.ids[params["id"]]
        _write(sections)


@endpoint("GET", "/cluster/jobs/schedule-analyze")
def analyze(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """The next times of a schedule."""
    try:
        event = calendar.parse(params["schedule"])
    except ValueError as error:
        raise ApiError(400, f"unable to parse calendar event '{params['schedule']}' - {error}") from error
    moment: int | None = int(params.get("starttime") or time.time())
    found = []
    for _unused in range(int(params.get("iterations") or 10)):
        moment = event.next_after(moment) if moment is not None else None
        if moment is None:
            break
        utc = time.strftime("%a %Y-%m-%d %H:%M:%S UTC", time.gmtime(moment))
        found.append({"timestamp": moment, "utc": utc})
    return found
