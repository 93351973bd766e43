# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The report of three nodes with Ceph, also as a browser shows it."""

from __future__ import annotations

import json
import re
import subprocess
import time
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Policy
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import document

from .cephs import healthy
from .nodes import member
from .preflight.racks import facts
from .test_verify import failures

GIB = 1 << 30
HOSTS = ("pve1", "pve2", "pve3")
# Shows how much wider than its window the page is, how many files it loads, and where the first node ends
FRAME = """<!doctype html><body><iframe src="report.html" style="width: {width}px; height: 900px; border: 0"></iframe>
<pre></pre><script>onload = () => {{
  const page = frames[0];
  document.querySelector("pre").textContent = JSON.stringify({{
    overflow: page.document.documentElement.scrollWidth - page.document.documentElement.clientWidth,
    requests: page.performance.getEntriesByType("resource").length,
    bottom: page.document.querySelector(".node").getBoundingClientRect().bottom,
    cards: page.document.querySelectorAll(".node").length}});
}}</script>"""


def guest(vmid: int, **changes: Any) -> dict[str, Any]:
    return {
        "vmid": vmid,
        "name": f"guest{vmid}",
        "type": "qemu",
        "node": f"pve{vmid % 3 + 1}",
        "status": "running",
        "template": False,
        "ha": None,
        "cpus": 2,
        "memory": 4 * GIB,
        "disk": 32 * GIB,
        "scheduled": True,
        "backup": {"storage": "pbs", "time": int(time.time()) - 7200, "size": GIB, "verified": True},
        **changes,
    }


def rack(*guests: dict[str, Any], down: str = "") -> tuple[dict[str, Any], dict[str, Any], dict[str, Any]]:
    """Nodes, facts and usage."""
    ceph = {**healthy(), "release": "tentacle"}
    nodes = {host: {} if host == down else member(number, ceph=ceph) for number, host in enumerate(HOSTS, 1)}
    storage = {
        "storage": "vms",
        "type": "rbd",
        "nodes": list(HOSTS),
        "size": 900 * GIB,
        "used": 90 * GIB,
        "status": "available",
    }
    row = {"status": "online", "uptime": 90000, "cpus": 32, "load": 0.1, "memory": 64 * GIB, "memory_used": 9 * GIB}
    usage = {
        "nodes": [{"node": host, **row} for host in HOSTS],
        "storages": [storage],
        "guests": list(guests) or [guest(vmid) for vmid in range(100, 106)],
        "errors": [],
    }
    return nodes, {host: facts(number) for number, host in enumerate(HOSTS, 1) if host != down}, usage


def report(nodes, hardware, usage, format="html", findings=(), changes=(), previous=""):
    return document.report_text(document.Readings(nodes, hardware, usage), format, findings, changes, previous)


def data(*arguments: Any, **options: Any) -> dict[str, Any]:
    return json.loads(report(*arguments, format="json", **options))


def test_a_healthy_rack_needs_no_attention() -> None:
    found = data(*rack())
    assert (found["problems"], found["advice"], found["since"]) == ([], [], None)
    assert [node["name"] for node in found["nodes"]] == list(HOSTS)
    assert found["cluster"]["name"] == "prod"
    assert found["support"] == [
        {"name": "Ceph tentacle", "end": "2027-11-18", "days": found["support"][0]["days"]},
        {"name": "Proxmox VE 9", "end": None, "days": None},
    ]


def test_drills_are_shown() -> None:
    now = int(time.time())
    passed = {"time": now, "error": None, "passed": now, "seconds": 12.0, "booted": True}
    failed = {**passed, "error": "it does not boot", "passed": None}
    page = report(*rack(guest(100, drill=passed), guest(101, drill=failed)), format="html")
    assert "restored in 12 s" in page
    assert "The last drill of 101 guest101 failed: it does not boot" in page


def test_what_will_become_a_problem() -> None:
    old = {"storage": "pbs", "time": int(time.time()) - 9 * 86400, "size": GIB, "verified": False}
    nodes, hardware, usage = rack(guest(100, scheduled=False, backup=None), guest(101, backup=old), guest(102))
    nodes["pve1"]["proxmox"] = {"installed": True, "version": "8.4.1", "release": "8.4"}
    nodes["pve3"]["memory"] = {"total": 64000, "promised": 130000}
    usage["storages"][0]["used"] = 800 * GIB
    usage["errors"] = ["nas on pve1: timeout"]
    assert data(nodes, hardware, usage)["advice"] == [
        "Proxmox VE 8: support ended on 2026-08-31. Plan the upgrade to the next release",
        "If a node fails, the others do not have enough memory for all guests. Add memory or a node",
        "Storage vms is 89% full",
        "No backup job includes guest100",
        "No backup within 8d of 101 guest101",
        "The latest backup is damaged of guest101",
        "Cannot list backups: nas on pve1: timeout",
    ]


def test_the_difference_from_an_earlier_report() -> None:
    before = report(*rack(guest(100), guest(101), guest(102)), findings=["pve1: no quorum"])
    nodes, hardware, usage = rack(guest(100, node="pve3"), guest(102, status="stopped"), guest(103))
    nodes["pve1"]["proxmox"]["version"] = "9.3.1"
    expected = [
        "Node pve1: upgraded from 9.2.11 to 9.3.1",
        "Guest 103 (guest103): new",
        "Guest 101 (guest101): removed",
        "Guest 100 (guest100): moved from pve2 to pve3",
        "Guest 102 (guest102): running, now stopped",
        "Solved: pve1: no quorum",
    ]
    assert data(nodes, hardware, usage, previous=before)["since"]["lines"] == expected
    assert data(nodes, hardware, usage, previous="<html>of somebody else")["since"] is None


def test_names_are_text() -> None:
    """A guest's owner must not run scripts in an administrator's browser."""
    page = report(*rack(guest(100, name="</script><script>alert(1)</script>")))
    assert page.count("<script") == 1
    assert "alert(1)" in page
    assert r"\<script\>" in report(*rack(guest(100, name="<script>")), format="md")


@pytest.mark.parametrize("width", [360, 1280])
@pytest.mark.system
def test_in_a_browser(width: int, tmp_path: Path) -> None:
    nodes, hardware, usage = rack(
        guest(100, name="a-guest-with-a-name-of-sixty-three-letters-which-is-the-most-that"), down="pve3"
    )
    page = report(nodes, hardware, usage, findings=failures(nodes, "prod"), previous=report(*rack()))
    found = shown(page, width, tmp_path)
    assert (found["overflow"], found["requests"], found["cards"]) == (0, 0, 3)


@pytest.mark.system
def test_the_rack_stays_on_the_first_screen_with_500_guests(tmp_path: Path) -> None:
    vmids = range(1000, 1500)
    guests = [guest(vmid, scheduled=False) for vmid in vmids]
    findings = [f"HA does not manage {', '.join(map(str, vmids))}", *(f"vm:{vmid} is frozen" for vmid in vmids)]
    changes = [f"create vm {vmid}" for vmid in vmids]
    page = report(*rack(*guests), findings=findings, changes=changes, previous=report(*rack()))
    assert shown(page, 1280, tmp_path)["bottom"] < 900
    body = page.partition("<script")[0]
    assert [text for text in (*findings, *changes, *(f">guest{vmid}<" for vmid in vmids)) if text not in body] == []


def shown(page: str, width: int, tmp_path: Path) -> dict[str, float]:
    (tmp_path / "report.html").write_text(page)
    (tmp_path / "frame.html").write_text(FRAME.format(width=width))
    command = [
        "chromium",
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--allow-file-access-from-files",
        "--enable-logging=stderr",
    ]
    done = subprocess.run(
        [*command, f"--user-data-dir={tmp_path}/profile", "--dump-dom", f"file://{tmp_path}/frame.html"],
        capture_output=True, text=True, timeout=120, check=True,
    )  # fmt: skip
    assert "CONSOLE" not in done.stderr
    found = re.search("<pre>(.*)</pre>", done.stdout)
    assert found
    return json.loads(found[1])


def with_server(name: str) -> str:
    now = int(time.time())
    store = {"name": "store1", "used": 880 * GIB, "free": 120 * GIB, "full_at": now + 20 * 86400, "error": None}
    job = {"kind": "verification job", "id": "weekly", "store": "store1", "scheduled": True, "time": now - 7200}
    health = {
        "datastores": [
            {**store, "damaged": ["rack/vm/100/2026-12-01T21:00:00Z"]},
            {
                **store,
                "name": "usb",
                "used": None,
                "free": None,
                "full_at": None,
                "error": "it is not mounted",
                "damaged": [],
            },
        ],
        "jobs": [
            {**job, "result": "<b>failed</b> | see\nthe log", "failed": True},
            {**job, "kind": "prune job", "id": "daily", "result": None, "time": None, "failed": False},
        ],
        "certificate_expires": None,
    }
    lists = ("without_second_factor", "tokens_without_expiry", "undeclared_users", "undeclared_acls")
    access = {one: [] for one in lists} | {"without_second_factor": ["root@pam", "<i>@pve"]}
    return document.report_text(document.Readings(*rack(), {"pbs1": health}, access), name, [], [], "")


@pytest.mark.parametrize("name", ["html", "md"])
def test_latest_runs(name: str) -> None:
    changes = [{"change": "create vm 7", "state": "begun"}]
    run = {"time": 0, "user": "<i>ana", "job": "12", "result": "unfinished", "count": 3, "changes": changes}
    text = document.report_text(document.Readings(*rack(), history=[run]), name, [], [], "").partition("<script")[0]
    for part in ("AWX job 12: unfinished", "create vm 7", "outcome unknown", "2 more", "controller has claimed"):
        assert part in text
    assert "<i>ana" not in text


@pytest.mark.parametrize("name", ["html", "md"])
def test_backup_servers_and_access(name: str) -> None:
    text = with_server(name).partition("<script")[0]
    for part in ("rack/vm/100", "it is not mounted", "has not run yet", "will be full in", "without a second factor"):
        assert part in text
    assert "<b>failed" not in text and "<i>@" not in text and "never expire" not in text


@pytest.mark.parametrize(("limit", "used", "full_bars"), [(60, 61, 1), (60, 60, 0), (95, 90, 0)])
def test_storages_are_shown_as_full_above_the_limit_of_the_alerts(limit, used, full_bars):
    nodes, hardware, usage = rack()
    usage["storages"][0] |= {"size": 100 * GIB, "used": used * GIB}
    # the limit does not apply to memory
    nodes["pve1"]["memory"] = {"total": 1000, "promised": 700}
    readings = document.Readings(nodes, hardware, usage, policy=Policy(full_percent=limit))
    assert document.report_text(readings, "html", [], [], "").count('<i class="full"') == full_bars
