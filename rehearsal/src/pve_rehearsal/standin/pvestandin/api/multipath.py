"""/cluster/multipath/wwid of Proxmox VE 9.3 (PVE/API2/Multipath.pm). No node applies it."""

from __future__ import annotations

import re
from typing import Any

from .. import pvefiles
from ..errors import Failure, bad_parameters
from ..registry import Context, endpoint
from ..text import split_list

_FILE, _PATH = "multipath.cfg", "/cluster/multipath/wwid"
Luns = dict[str, dict[str, Any]]


def _read() -> Luns:
    sections = re.findall(r"(?m)^wwid: (\S+)\n((?:\t.*\n)*)", pvefiles.read(_FILE))
    return {wwid: dict(re.findall(r"\t(\S+) (.*)", body)) for wwid, body in sections}


def _write(luns: Luns) -> None:
    bodies = {wwid: "".join(f"\t{key} {value}\n" for key, value in sorted(one.items())) for wwid, one in luns.items()}
    pvefiles.write(_FILE, "".join(f"wwid: {wwid}\n{body}\n" for wwid, body in sorted(bodies.items())))


def _set(luns: Luns, params: dict[str, Any]) -> None:
    wwid, alias = params["wwid"], params.get("alias")
    for other, settings in luns.items():
        if alias and other != wwid and alias in (other, settings.get("alias")):
            raise Failure(f"'{alias}' is already used by the entry of WWID '{other}'")
    gone = {"wwid", "delete", *split_list(params.get("delete"))}
    _write({**luns, wwid: {key: value for key, value in {**luns.get(wwid, {}), **params}.items() if key not in gone}})


def _with(wwid: str) -> Luns:
    luns = _read()
    if wwid not in luns:
        raise Failure(f"WWID '{wwid}' has no explicit multipath entry")
    return luns


@endpoint("GET", _PATH)
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{"wwid": wwid, **settings} for wwid, settings in sorted(_read().items())]


@endpoint("POST", _PATH)
def create(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(_FILE):
        if params["wwid"] in (luns := _read()):
            raise bad_parameters({"wwid": f"WWID '{params['wwid']}' already has an explicit multipath entry"})
        _set(luns, params)


@endpoint("PUT", f"{_PATH}/{{wwid}}")
def update(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(_FILE):
        _set(_with(params["wwid"]), params)


@endpoint("DELETE", f"{_PATH}/{{wwid}}")
def delete(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(_FILE):
        _write({wwid: one for wwid, one in _with(params["wwid"]).items() if wwid != params["wwid"]})
