"""Modules that have to refuse, and the state of the rack that they have to leave alone."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from ansible_collections.baremetal.proxmox.tests.acceptance.site_under_test import Site, difference
from pve_rehearsal.rack.processes import wait_until

# One process for several questions, because the command ceph is slow to start
ASK_CEPH = """
import json, rados, sys
with rados.Rados(conffile="") as cluster:
    answers = [cluster.mon_command(json.dumps({"prefix": one, "format": "json"}), b"") for one in sys.argv[1:]]
print(json.dumps([json.loads(output) for _code, output, _text in answers]))
"""


def until(condition: Callable[[], object], what: str) -> None:
    wait_until(condition, 180, what, interval=0.5)


class Guarded(Site):
    def shell(self, node: str, line: str) -> str:
        return self.run(node, ["sh", "-ec", line])

    def ceph(self, *commands: str) -> list[Any]:
        return list(json.loads(self.run("pve1", ["python3", "-c", ASK_CEPH, *commands])))

    def guests(self) -> dict[int, tuple[str, str, str]]:
        """Node, state and tags."""
        rows = json.loads(self.shell("pve1", "pvesh get /cluster/resources --type vm --output-format json"))
        return {int(row["vmid"]): (row["node"], row["status"], row.get("tags", "")) for row in rows}

    def start_vm_on_ceph(self, node: str, vmid: int) -> None:
        """Like pvestatd, the stand-in tells of a start some seconds later."""

        def is_reported() -> bool:
            status = json.loads(self.shell("pve1", f"cat /etc/pve/nodes/{node}/lrm_status"))
            return str(vmid) in status["standin-report"]["guests"]

        self.shell(node, f"qm create {vmid} --name shared{vmid} --memory 64 --scsi0 vms:0.01; qm start {vmid}")
        until(is_reported, f"the report of {node}")

    def until_healthy(self) -> None:
        def healthy() -> bool:
            (status,) = self.ceph("status")
            states = {one["state_name"] for one in status["pgmap"]["pgs_by_state"]}
            return status["health"]["status"] == "HEALTH_OK" and states == {"active+clean"}

        until(healthy, "Ceph to be healthy")

    def state(self, node: str) -> dict[str, Any]:
        osds, monitors, filesystems = self.ceph("osd dump", "mon dump", "fs ls")
        return {
            **self.snapshot(node, "/etc/pve", "/etc/network", "/etc/corosync"),
            "writes": [one for one in self.writes(node) if not one.endswith("/access/ticket")],
            "osds": [(one["uuid"], one["up"], one["in"]) for one in osds["osds"]],
            "flags": osds["flags"],
            "pools": [(one["pool"], one["pool_name"]) for one in osds["pools"]],
            "monitors": [one["name"] for one in monitors["mons"]],
            "filesystems": filesystems,
        }

    @contextmanager
    def unchanged(self, node: str) -> Iterator[None]:
        before = self.state(node)
        yield
        assert not (changed := difference(before, self.state(node))), changed

    def refuses(self, node: str, module: str, about: list[str], /, **arguments: Any) -> dict[str, Any]:
        """The module fails without a change, and names these objects or options."""
        with self.unchanged(node):
            result = self.module(node, module, **arguments)
        assert result["failed"] and not result["changed"] and "module_stderr" not in result, result
        assert [name for name in about if name not in result["msg"]] == [], result
        return result

    @contextmanager
    def stopped(self, node: str, unit: str) -> Iterator[None]:
        self.run(node, ["systemctl", "stop", unit])
        try:
            yield
        finally:
            self.shell(node, f"systemctl reset-failed {unit} || true; systemctl start {unit}")
