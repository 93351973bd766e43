"""shutdown.yml and startup.yml on the demo."""

from __future__ import annotations

import json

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
