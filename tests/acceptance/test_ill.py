"""site.yml on a demo that is ill."""

from __future__ import annotations

import itertools
import json
import re
import time

import builds
import pytest
import yaml
from pve_rehearsal.rack import processes
from site_under_test import ROOT, Site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.DEMO
# Ansible's default
SSH_TIMEOUT = 10
NUMBERS = itertools.count(int(time.time()))
GUESTS = yaml.safe_load((ROOT / "inventories/rack/group_vars/guests.yml").read_text())["pve_guests"]


@pytest.fixture(scope="module")
def site(rack):
    return Site(rack)


def get(site, path):
    return json.loads(site.run("pve1", ["pvesh", "get", path, "--output-format", "json"]))


def checks(site):
    return set(json.loads(site.run("pve1", ["ceph", "health", "-f", "json"]))["checks"])


def until(condition, what):
    processes.wait_until(condition, 240, what, interval=1)


def change(site, *arguments):
    """Adds a user, and changes the guest dns1 on pve1. Returns the run and its seconds."""
    mark = f"n{next(NUMBERS)}"
    guests = [{**one, "tags": [mark]} if one["name"] == "dns1" else one for one in GUESTS]
    variables = {"pve_access_users": [{"userid": f"{mark}@pve"}], "pve_guests": guests}
    begun = time.monotonic()
    run = site.play("-e", json.dumps(variables), *arguments)
    seconds = time.monotonic() - begun
    assert f"{mark}@pve" in [row["userid"] for row in get(site, "/access/users")], run.output
    assert get(site, "/nodes/pve1/lxc/120/config")["tags"] == mark, run.output
    return run, seconds


@pytest.fixture(scope="module")
def usual(site):
    until(lambda: not checks(site), "Ceph is healthy")
    run, seconds = change(site)
    assert run.code == 0, run.output
    return seconds


def assert_changes(site, usual, *findings, waits=0):
    run, seconds = change(site)
    print(f"{seconds:.0f} s, {seconds / usual:.2f} times as long as when all is well")
    if findings:
        run.assert_refused(*findings, task="Fail if a host is off, or the cluster is not healthy")
    else:
        assert run.code == 0, run.output
    assert seconds <= 2 * usual + waits
    return run


def test_a_foreign_warning_of_ceph(site, usual):
    site.run("pve1", ["ceph", "osd", "set", "noscrub"])
    try:
        assert_changes(site, usual, "OSDMAP_FLAGS")
    finally:
        site.run("pve1", ["ceph", "osd", "unset", "noscrub"])


def test_a_drained_node(site, usual):
    drained = site.module("pve3", "node_maintenance", guests={"*": "interrupt"})
    assert not drained["failed"], drained
    try:
        assert checks(site) == {"OSD_FLAGS"}
        assert "pve3 is in maintenance" in assert_changes(site, usual).output
    finally:
        assert not site.module("pve3", "node_maintenance", state="absent")["failed"]


def test_an_osd_that_is_down(site, usual):
    number = json.loads(site.run("pve1", ["ceph", "osd", "ls-tree", "pve2", "-f", "json"]))[0]
    unit = f"ceph-osd@{number}"
    folder = f"/run/systemd/system/{unit}.service.d"
    broken = r"[Service]\nExecStartPre=/bin/false\nRestart=no\n"
    script = f"mkdir {folder} && printf '{broken}' > {folder}/dead.conf && systemctl daemon-reload && ! systemctl restart {unit}"
    site.run("pve2", ["sh", "-c", script])
    try:
        until(lambda: "OSD_DOWN" in checks(site), "Ceph misses the OSD")
        assert_changes(site, usual, f"osd.{number} is down")
        refused = site.module("pve3", "node_maintenance", guests={"*": "interrupt"}, patience=5)
        assert refused["failed"] and "OSD_DOWN" in refused["msg"]
    finally:
        site.run("pve2", ["sh", "-c", f"rm -r {folder} && systemctl daemon-reload"])
    site.converge(playbook="ceph.yml")
    until(lambda: not checks(site), "Ceph is healthy")


def stop_an_osd(site, node, verb="stop"):
    unit = f"ceph-osd@{json.loads(site.run('pve1', ['ceph', 'osd', 'ls-tree', node, '-f', 'json']))[0]}"
    site.run(node, ["systemctl", *verb.split(), unit])
    until(lambda: "OSD_DOWN" in checks(site), "Ceph misses the OSD")
    return unit


def test_an_osd_that_is_stopped(site, usual):
    stop_an_osd(site, "pve1")
    assert_changes(site, usual)
    until(lambda: not checks(site), "Ceph is healthy")


def test_an_osd_that_cannot_be_started(site, usual):
    unit = stop_an_osd(site, "pve3", "mask --now")
    try:
        assert "cannot be started" in assert_changes(site, usual, "is down").output
    finally:
        site.run("pve3", ["sh", "-ec", f"systemctl unmask {unit}; systemctl start {unit}"])
    until(lambda: not checks(site), "Ceph is healthy")


def test_a_backup_server_that_is_off(site, usual):
    site.rack.cut("pbs1")
    try:
        # the connection of the last run is still open, and takes a while to notice
        assert site.module("pbs1", "node_info")["unreachable"]
        assert_changes(site, usual, "pbs1 is off", waits=SSH_TIMEOUT)
    finally:
        site.rack.start("pbs1")


def test_a_first_node_that_is_cut_off(site):
    def route(verb):
        for address in ("10.98.0.12", "10.98.0.13", "10.99.0.12", "10.99.0.13"):
            site.run("pve1", ["ip", "route", verb, "blackhole", address])

    def quorate(node):
        return json.loads(site.run(node, ["cat", "/etc/pve/.members"]))["cluster"]["quorate"]

    def with_user(name, playbook):
        return site.play("-e", json.dumps({"pve_access_users": [{"userid": f"{name}@pve"}]}), playbook=playbook)

    route("add")
    try:
        until(lambda: not quorate("pve1") and quorate("pve2"), "pve1 has lost its quorum")
        plan = with_user("first", "plan.yml")
        assert "create user first@pve" in plan.output and "has to postpone pve1" in plan.output, plan.output
        assert "which is offline" not in plan.output
        with_user("first", "site.yml").assert_refused("pve1 is cut off", "pve2, pve3 have quorum")
        single = with_user("second", "access.yml")
        assert single.code == 0 and "pve1 is cut off" in single.output, single.output
        assert {"user:first@pve", "user:second@pve"} <= set(
            re.findall(r"user:[^:]+", site.run("pve2", ["cat", "/etc/pve/user.cfg"]))
        )
    finally:
        route("del")
    until(lambda: quorate("pve1"), "pve1 is back")


def test_a_node_that_is_off(site, usual, tmp_path):
    site.rack.cut("pve3")
    try:
        until(lambda: "offline" in [row["status"] for row in get(site, "/nodes")], "the cluster misses pve3")
        until(lambda: {"MON_DOWN", "OSD_DOWN"} <= checks(site), "Ceph misses pve3")
        # as for the backup server
        assert site.module("pve3", "node_info")["unreachable"]
        assert_changes(site, usual, "pve3 is off", waits=SSH_TIMEOUT)
        limited, seconds = change(site, "--limit", "!pve3")
        print(f"{seconds:.0f} s with --limit")
        limited.assert_refused("pve3", task="Fail if a host is off, or the cluster is not healthy")
        # our callback does not show that a node outside --limit was asked in vain
        assert len([one for one in limited.failures if "outside --limit" not in one.task]) == 1, limited.output
        plan = site.play("-e", json.dumps({"pve_access_groups": [{"groupid": "night"}]}), playbook="plan.yml")
        plan.assert_refused("pve3")
        assert "create group night" in plan.output and "has to postpone pve3" in plan.output
        gathered = site.play("-e", f"pve_gather_directory={tmp_path}", playbook="gather.yml")
        assert gathered.code != 0 and "pve3: not in the inventory" in gathered.output
        assert "alice@pve" in (tmp_path / "group_vars/pve/access.yml").read_text()
    finally:
        site.rack.start("pve3")
