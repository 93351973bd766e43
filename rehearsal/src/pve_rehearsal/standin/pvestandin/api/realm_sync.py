"""/cluster/jobs/realm-sync (PVE/API2/Jobs/RealmSync.pm, PVE/Jobs/RealmSync.pm), in jobs.cfg beside jobs of other types."""

from __future__ import annotations

import re
import time
from typing import Any

from .. import pvefiles, realms, schema
from ..calendar import parse as calendar
from ..errors import Failure, bad_parameters
from ..registry import Context, endpoint
from ..section import FIXED, OPTIONAL, REQUIRED, JobConfig, Section, Sections
from ..text import split_list

FILE = "jobs.cfg"
KIND = "realm-sync"


def _table() -> JobConfig:
    options = {
        **dict.fromkeys(("schedule", "scope"), REQUIRED),
        **dict.fromkeys(("remove-vanished", "enable-new", "enabled", "comment"), OPTIONAL),
        "realm": FIXED,
    }
    return JobConfig({KIND: options}, schema.description("POST", "/cluster/jobs/realm-sync/{id}")["params"])


def _blocks() -> dict[str, tuple[str, str]]:
    """id → (type, text) of every section, those of other types as they are. A job is enabled where it does not say so."""
    found = {}
    for text in re.split(r"\n\s*\n", pvefiles.read(FILE).strip()):
        header = re.match(r"(\S+):\s*(\S+)", text)
        if header and header[1] == KIND:
            sections = _table().parse(f"{text}\n", FILE)
            sections.ids[header[2]].setdefault("enabled", 1)
            text = _table().write(sections).rstrip("\n")
        if header:
            found[header[2]] = (header[1], text)
    return found


def _job(name: str, blocks: dict[str, tuple[str, str]]) -> Section | None:
    kind, text = blocks.get(name, ("", ""))
    return _table().parse(f"{text}\n", FILE).ids[name] if kind == KIND else None


def _write(blocks: dict[str, tuple[str, str]]) -> None:
    pvefiles.write(FILE, "".join(f"{text}\n\n" for _unused, text in blocks.values()))


def _set(name: str, job: Section, blocks: dict[str, tuple[str, str]]) -> None:
    blocks[name] = (KIND, _table().write(Sections({name: job})).rstrip("\n"))
    _write(blocks)


@endpoint("GET", "/cluster/jobs/realm-sync")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    blocks = _blocks()
    answer = []
    for name in blocks:
        job = _job(name, blocks)
        if job is not None:
            after = calendar(job["schedule"]).next_after(int(time.time()))
            following = {} if after is None else {"next-run": after}
            answer.append({**job, "id": name, "last-run": None, **following})
    return answer


@endpoint("GET", "/cluster/jobs/realm-sync/{id}")
def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    job = _job(params["id"], _blocks())
    if job is None:
        raise bad_parameters({"id": f"No such job '{params['id']}'"})
    return job


@endpoint("POST", "/cluster/jobs/realm-sync/{id}")
def create(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name = values.pop("id")
    with pvefiles.lock_file(FILE, flat=True):
        blocks = _blocks()
        if name in blocks:
            raise Failure(f"Job '{name}' already exists")
        job = _table().check_config(KIND, values, create=True)
        kind = realms.known_kind(job["realm"])
        if kind is None:
            raise bad_parameters({"realm": f"No such realm '{job['realm']}'"})
        if kind not in ("ldap", "ad"):
            raise bad_parameters({"realm": "Only LDAP/AD realms can be synced."})
        _set(name, job, blocks)


@endpoint("PUT", "/cluster/jobs/realm-sync/{id}")
def update(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, delete = values.pop("id"), split_list(values.pop("delete", None))
    if not values:
        raise Failure("no job options specified")
    with pvefiles.lock_file(FILE, flat=True):
        blocks = _blocks()
        changed = _table().check_config(KIND, values, create=False)
        job = _job(name, blocks)
        if job is None:
            raise Failure("no such realm-sync job")
        _table().check_delete(KIND, delete, changed)
        _set(name, {**{key: value for key, value in job.items() if key not in delete}, **changed}, blocks)


@endpoint("DELETE", "/cluster/jobs/realm-sync/{id}")
def delete(ctx: Context, params: dict[str, Any]) -> None:
    name = params["id"]
    with pvefiles.lock_file(FILE, flat=True):
        blocks = _blocks()
        if _job(name, blocks) is None:
            raise bad_parameters({"id": f"No such job '{name}'"})
        _write({key: block for key, block in blocks.items() if key != name})
        pvefiles.remove(f"priv/jobs/realm-sync-{name}.json")
