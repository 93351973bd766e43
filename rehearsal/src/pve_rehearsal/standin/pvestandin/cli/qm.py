"""qm: virtual machines (PVE/CLI/qm.pm)."""

from __future__ import annotations

import sys
from typing import Any

from .. import configs, guests, paths, registry
from ..commandline import Command, Show, run
from ..errors import Failure
from ..text import encode_text

_ONE = ("vmid",)
_SNAPSHOT = ("vmid", "snapname")


def _show_config(data: dict[str, Any]) -> None:
    for name, value in sorted(data.items()):
        if name != "digest":
            print(f"{name}: {encode_text(value) if name == 'description' else value}")


def _show_pending(data: list[dict[str, Any]]) -> None:
    for row in sorted(data, key=lambda one: one["key"]):
        if "value" in row:
            print(f"{'del' if row.get('delete') else 'cur'} {row['key']}: {row['value']}")
        if "pending" in row:
            print(f"new {row['key']}: {row['pending']}")


def _show_status(data: dict[str, Any]) -> None:
    print(f"status: {data.get('qmpstatus', data['status'])}")


def commands(kind: str, show_list: Show) -> dict[str, Command]:
    """Those that qm and pct have in common."""
    here, all_of_them = {"node": paths.node_name()}, f"/nodes/{{node}}/{kind}"
    one = f"{all_of_them}/{{vmid}}"
    return {
        "list": Command("GET", all_of_them, (), here, show_list),
        "config": Command("GET", f"{one}/config", _ONE, here, _show_config),
        "pending": Command("GET", f"{one}/pending", _ONE, here, _show_pending),
        "set": Command("PUT", f"{one}/config", _ONE, here),
        "resize": Command("PUT", f"{one}/resize", ("vmid", "disk", "size"), here),
        "destroy": Command("DELETE", one, _ONE, here),
        "clone": Command("POST", f"{one}/clone", ("vmid", "newid"), here),
        "migrate": Command("POST", f"{one}/migrate", ("vmid", "target"), here),
        "template": Command("POST", f"{one}/template", _ONE, here),
        "snapshot": Command("POST", f"{one}/snapshot", _SNAPSHOT, here),
        "delsnapshot": Command("DELETE", f"{one}/snapshot/{{snapname}}", _SNAPSHOT, here),
        "rollback": Command("POST", f"{one}/snapshot/{{snapname}}/rollback", _SNAPSHOT, here),
        "status": Command("GET", f"{one}/status/current", _ONE, here, _show_status),
        **{
            name: Command("POST", f"{one}/status/{name}", _ONE, here)
            for name in ("start", "stop", "shutdown", "reboot")
        },
    }


def unlock(kind: str, vmid: str) -> int:
    """Only these two commands can do that, the API cannot."""
    try:
        with configs.exclusive(kind, vmid):
            guest = guests.read(paths.node_name(), vmid, kind)
            guest.current.pop("lock", None)
            guests.write(paths.node_name(), vmid, guest, kind)
    except Failure as error:
        print(error.message, file=sys.stderr)
        return error.code
    return 0


def _show_list(data: list[dict[str, Any]]) -> None:
    if data:
        print(f"{'VMID':>10} {'NAME':<20} {'STATUS':<10} {'MEM(MB)':<10} {'BOOTDISK(GB)':>12} {'PID':<10}")
    for row in sorted(data, key=lambda one: int(one["vmid"])):
        disk = f"{row.get('maxdisk', 0) / 2**30:.2f}"
        memory = f"{row.get('maxmem', 0) / 2**20:g}"
        print(
            f"{row['vmid']:>10} {row['name']:<20} {row['status']:<10} {memory:<10} {disk:>12} {row.get('pid', 0):<10}"
        )


def main() -> int:
    registry.load()
    create = Command("POST", "/nodes/{node}/qemu", _ONE, {"node": paths.node_name()})
    if sys.argv[1:2] == ["unlock"] and len(sys.argv) == 3:
        return unlock("qemu", sys.argv[2])
    pausing = {
        name: Command("POST", f"/nodes/{{node}}/qemu/{{vmid}}/status/{name}", _ONE, {"node": paths.node_name()})
        for name in ("suspend", "resume")
    }
    return run("qm", {**commands("qemu", _show_list), **pausing, "create": create}, sys.argv[1:])
