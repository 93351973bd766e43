"""shutdown.yml and startup.yml on the demo."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

import builds
import pytest
import redfish
from pve_rehearsal.rack import processes
from site_under_test import Site
from watching import assert_unchanged, returned

BUILD = builds.DEMO
NODES = ("pve1", "pve2", "pve3")
RECORD = "/etc/pve/priv/baremetal-proxmox-shutdown.json"
HOLD = "/etc/systemd/system/pve-guests.service.d/baremetal-proxmox-shutdown.conf"
CONTAINER = 120
BOOTING = "Wait for the nodes to answer"


@pytest.fixture(scope="module")
def site(rack):
    made = Site(rack)
    for vmid, onboot in ((901, "1"), (902, "0")):
        if vmid not in guests(made):
            made.run("pve2", ["pvesh", "create", "/nodes/pve2/qemu", "--vmid", str(vmid), "--onboot", onboot])
    made.run("pve1", ["pvesh", "set", "/cluster/ha/resources/vm:110", "--state", "started"])
    processes.wait_until(lambda: guests(made)[110][1] == "running", 60, "HA starts its guest", interval=1)
    # A rule keeps it apart from 111, and HA may enforce that when it takes both over again
    if guests(made)[110][0] == guests(made)[111][0]:
        made.run("pve1", ["pvesh", "create", "/nodes/pve1/qemu/110/migrate", "--target", "pve2", "--online", "1"])
        processes.wait_until(lambda: guests(made).get(110) == ("pve2", "running"), 60, "HA moves its guest", interval=1)
    if guests(made)[902][1] == "stopped":
        made.run("pve2", ["pvesh", "create", "/nodes/pve2/qemu/902/status/start"])
    return made


class Powered(redfish.Machine):
    def __init__(self, rack, name):
        super().__init__(name)
        self.rack = rack

    running = property(lambda self: self.rack.leader(self.serial) is not None, lambda _self, _value: None)

    def boot(self, device, image):
        self.rack.start(self.serial, wait=False)

    def cut(self):
        raise AssertionError("the power was cut")


def get(site, path, *options):
    return json.loads(site.run("pve1", ["pvesh", "get", path, *options, "--output-format", "json"]))


def guests(site):
    paths = [(node, f"/nodes/{node}/{kind}") for node in NODES for kind in ("qemu", "lxc")]
    return {int(row["vmid"]): (node, row["status"]) for node, path in paths for row in get(site, path)}


def state(site):
    return {
        "guests": guests(site),
        "ha": {row["sid"]: row.get("state", "started") for row in get(site, "/cluster/ha/resources")},
        "armed": [
            row.get("armed-state") for row in get(site, "/cluster/ha/status/current") if row["type"] == "fencing"
        ],
        "flags": json.loads(site.run("pve1", ["ceph", "osd", "dump", "-f", "json"]))["flags"],
        "left": [(node, path) for node in NODES for path in (RECORD, HOLD) if site.rack.read(node, path) is not None],
    }


def confirmation(site):
    name = next(row["name"] for row in get(site, "/cluster/status") if row["type"] == "cluster")
    return ["-e", f"pve_power_confirm={name}"]


def inside(site, script):
    return site.run(guests(site)[CONTAINER][0], ["pct", "exec", str(CONTAINER), "--", "sh", "-c", script])


def on(site):
    return [name for name in site.nodes if site.rack.leader(name)]


def test_stop_and_start_through_bmcs(site, tmp_path):
    checksum = inside(site, "head -c 4M /dev/urandom > /root/data; sha256sum /root/data")
    before, confirmed = state(site), confirmation(site)
    assert (before["guests"][901][1], before["guests"][902][1]) == ("stopped", "running")
    assert "started" in before["ha"].values()
    with redfish.serve(tmp_path, [Powered(site.rack, name) for name in site.nodes]) as bmc:
        login = {"username": redfish.USER, "password": redfish.PASSWORD, "ca_path": str(tmp_path / "bmc.pem")}
        variables = {"pve_power_bmc": {"address": bmc.address, "serial": "{{ inventory_hostname }}", **login}}
        (tmp_path / "bmc.json").write_text(json.dumps(variables | {"pve_power_others": ["pbs1"]}))
        given = ["-e", f"@{tmp_path}/bmc.json"]
        site.converge(*given, *confirmed, playbook="shutdown.yml")
        assert on(site) == []
        assert_unchanged(site.converge(*given, *confirmed, playbook="shutdown.yml"))
        started = site.converge(*given, playbook="startup.yml")
    assert redfish.PASSWORD not in started.output
    assert on(site) == site.nodes
    assert state(site) == before
    assert site.run("pve1", ["ceph", "health"]).strip() == "HEALTH_OK"
    assert inside(site, "sha256sum /root/data") == checksum
    site.converge(playbook="verify.yml")


def test_refusals_and_check_mode_change_nothing(site):
    before = state(site)
    for arguments, task, names in (
        ([], "Check the request", ["pve_power_confirm"]),
        (["-e", "pve_power_confirm=mistyped"], "Check the cluster", ["pve_power_confirm", "mistyped"]),
        ([*confirmation(site), "--limit", "pve1,pve2"], "Require all nodes", ["--limit", "pve3"]),
    ):
        run = site.play(*arguments, playbook="shutdown.yml")
        run.assert_refused(*names, task=task)
        assert_unchanged(run)
    changes = returned(site.converge("--check", "-v", playbook="shutdown.yml"), "changes")
    predicted = {(one["action"], one.get("item") or one["vmid"]) for one in changes}
    assert {("shut down", 902), ("turn off", "pve3")} <= predicted
    assert on(site) == site.nodes
    assert_unchanged(site.converge(playbook="startup.yml"))
    assert state(site) == before


def test_killed_shutdown_is_finished_and_started_by_buttons(site):
    site.run("pve1", ["ceph", "osd", "set", "noscrub"])
    before, confirmed = state(site), confirmation(site)
    with site.running(*confirmed, playbook="shutdown.yml") as running:
        running.until(lambda: site.rack.read("pve1", RECORD), "the record", 120)
        running.interrupt()
    for playbook in ("site.yml", "verify.yml"):
        run = site.play(playbook=playbook)
        run.assert_refused("startup.yml")
        assert_unchanged(run)
    site.converge(*confirmed, playbook="shutdown.yml")
    processes.wait_until(lambda: on(site) == ["pbs1"], 180, "the nodes are off", interval=1)
    with site.running(playbook="startup.yml") as running:
        running.until_task(BOOTING)
        assert on(site) == ["pbs1"]
        with ThreadPoolExecutor() as pool:
            list(pool.map(site.rack.start, NODES))
        run = running.result(900)
    assert run.code == 0, run.output
    assert state(site) == before
    site.run("pve1", ["ceph", "osd", "unset", "noscrub"])


def test_last_node_goes_off_without_quorum_and_a_bmc_fails(site, tmp_path):
    before, confirmed = state(site), confirmation(site)
    for node in NODES:
        assert site.module(node, "node_power", state="held")["changed"]
    assert site.module("pve1", "cluster_power", state="stopped", confirm=confirmed[1].partition("=")[2])["changed"]
    for wanted, nodes in (("idle", NODES), ("off", NODES[1:])):
        assert all(site.module(node, "node_power", state=wanted)["changed"] for node in nodes)
    processes.wait_until(lambda: on(site) == ["pve1", "pbs1"], 180, "two nodes are off", interval=1)
    site.converge(*confirmed, playbook="shutdown.yml")
    processes.wait_until(lambda: on(site) == ["pbs1"], 180, "the last node is off", interval=1)
    with redfish.serve(tmp_path, [Powered(site.rack, name) for name in NODES]) as bmc:
        password = f"{{{{ 'mistyped' if inventory_hostname == 'pve2' else '{redfish.PASSWORD}' }}}}"
        login = {"username": redfish.USER, "password": password, "ca_path": str(bmc.certificate)}
        given = {"pve_power_bmc": {"address": bmc.address, "serial": "{{ inventory_hostname }}", **login}}
        with site.running("-e", json.dumps(given), playbook="startup.yml") as running:
            assert [one.host for one in running.until_task(BOOTING).failures] == ["pve2"]
            assert "pve2" not in on(site)
            site.rack.start("pve2")
            run = running.result(900)
    assert run.code == 0, run.output
    assert state(site) == before
