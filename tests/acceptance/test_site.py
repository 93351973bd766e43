"""What a run of site.yml must be, seen on machines. The tests that share a rack build on each other."""

from __future__ import annotations

import json
import random
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
import yaml
from preflight_under_test import Preflight, networks
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, SPEC, Run, Site, difference, site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

# Of all racks here: a new one takes the place of the last, and /etc/pve has the name in it
NAME = "site"
ROUNDS = 2
# What is made anew for each token and guest, and the SSH key of the rack
RANDOM = re.compile(
    r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?:[0-9A-F]{2}:){5}[0-9A-F]{2}|ctime=\d+|^sshkeys: .*"
    r"|rtime=\d+,uid=[a-z2-7]{20}",
    re.MULTILINE,
)


@dataclass(frozen=True)
class Undisturbed:
    """`files`: /etc/pve after the run. `plays`: {heading: seconds} of the plays that have changed something."""

    files: dict[str, str]
    plays: dict[str, float]


@pytest.fixture(name="first", scope="module")
def fixture_first() -> Iterator[Site]:
    with site(NAME) as fresh:
        yield fresh


@pytest.fixture(name="undisturbed", scope="module")
def fixture_undisturbed(first: Site) -> Undisturbed:
    """Makes a cluster of the first rack."""
    plays = {}
    heading, begin, changed = "", 0.0, False
    with first.running() as running:
        for line in running.lines():
            changed = changed or line.startswith("changed: ")
            if line.startswith("PLAY "):
                if changed:
                    plays[heading] = time.monotonic() - begin
                heading, begin, changed = line, time.monotonic(), False
        run = running.result()
    assert run.code == 0, run.output
    # at least network, host, cluster, resources and the systems of the guests
    assert len(plays) >= 5, run.output
    return Undisturbed(_comparable(first), plays)


@pytest.fixture(name="unjoined", scope="module")
def fixture_unjoined() -> Iterator[Site]:
    with site(NAME) as fresh:
        yield fresh


def _comparable(fresh: Site) -> dict[str, str]:
    return {path: RANDOM.sub("random", content) for path, content in fresh.cluster_files("pve1").items()}


def _snapshots(fresh: Site, *tops: str) -> dict[str, str]:
    """{node:path: content}"""
    return {f"{node}:{path}": content for node in fresh.nodes for path, content in fresh.snapshot(node, *tops).items()}


def _assert_unchanged(fresh: Site, run: Run) -> None:
    """The recap also has the guests."""
    assert run.changed.keys() >= set(fresh.nodes), run.output
    assert set(run.changed.values()) == {0}, run.output


def _assert_completed(fresh: Site, undisturbed: Undisturbed) -> None:
    fresh.converge()
    assert difference(undisturbed.files, _comparable(fresh)) == {}
    _assert_unchanged(fresh, fresh.converge())


def _wait_for(condition: Callable[[], bool], seconds: float, what: str) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"waited {seconds} s for {what}"
        time.sleep(0.05)


def test_check_mode_writes_nothing_on_bare_machines(first: Site):
    before = _snapshots(first, "/etc", "/usr/bin", "/var/lib/dpkg")
    run = first.converge("--check", "--diff")
    assert all(run.changed[node] > 0 for node in first.nodes), run.output
    assert difference(before, _snapshots(first, "/etc", "/usr/bin", "/var/lib/dpkg")) == {}


@pytest.mark.usefixtures("undisturbed")
@pytest.mark.parametrize("arguments", [("--check", "--diff"), ()], ids=["check", "run"])
def test_the_second_run_changes_nothing(first: Site, arguments: tuple[str, ...]):
    before, writes = _snapshots(first, "/etc"), [first.writes(node) for node in first.nodes]
    _assert_unchanged(first, first.converge(*arguments))
    assert difference(before, _snapshots(first, "/etc")) == {}
    assert [first.writes(node) for node in first.nodes] == writes


@pytest.mark.usefixtures("undisturbed")
def test_preflight_invents_nothing_on_a_cluster(first: Site, tmp_path: Path):
    assert Preflight(first, tmp_path).found(pve_networks=networks()) == set()


@pytest.mark.usefixtures("undisturbed")
def test_a_fourth_machine_joins_and_nothing_else_changes(first: Site):
    before = _snapshots(first, "/etc")
    grown = Site(Rack.bring_up(load_spec(SPEC, NAME, "trixie", 4)), skip="ceph")
    run = grown.converge()
    assert [host for host, count in run.changed.items() if count] == ["pve4"], run.output
    assert all("name: pve4" in grown.run(node, ["cat", "/etc/pve/corosync.conf"]) for node in grown.nodes)
    changed = {path.partition(":")[2] for path in difference(before, _snapshots(first, "/etc"))}
    assert {path for path in changed if "/nodes/pve4" not in path} <= {
        "/etc/corosync/corosync.conf",
        "/etc/pve/corosync.conf",
        "/etc/pve/priv/authorized_keys",
        "/etc/pve/priv/known_hosts",
        "/etc/pve/priv/pve-root-ca.srl",
    }
    _assert_unchanged(grown, grown.converge())


@pytest.mark.usefixtures("undisturbed")
def test_a_node_without_their_bridge_gets_no_guests(tmp_path: Path):
    """It is the emptiest one. If this test runs alone, the same run adds it to the cluster."""
    grown = Site(Rack.bring_up(load_spec(SPEC, NAME, "trixie", 4)), skip="ceph")
    inventory = ROOT / "inventories/rack/group_vars"
    usual = yaml.safe_load("".join((inventory / f"{name}.yml").read_text()[3:] for name in ("pve", "guests", "ha")))
    variables = {
        "usual_interfaces": usual["pve_network_interfaces"],
        "guest_bridge": [{"name": "vmbr1", "type": "bridge"}],
        "pve_network_interfaces": "{{ usual_interfaces + ([] if inventory_hostname == 'pve4' else guest_bridge) }}",
        "pve_guest_vms": [
            {"vmid": vmid, "memory": 64, "running": True, "networks": {"net0": {"bridge": "vmbr1"}}}
            for vmid in (140, 141)
        ],
        "pve_guests": [
            *usual["pve_guests"],
            {"name": "lab", "kind": "container", "vmid": 142, "bridge": "vmbr1", "image": "{{ rack_template }}"},
        ],
        "pve_ha_guests": [*usual["pve_ha_guests"], {"sid": "vm:141"}],
    }
    (tmp_path / "bridge.json").write_text(json.dumps(variables))
    arguments = ("-e", f"@{tmp_path}/bridge.json")

    def locate() -> dict[int, tuple[str, str]]:
        rows = json.loads(
            grown.run("pve1", ["pvesh", "get", "/cluster/resources", "--type=vm", "--output-format=json"])
        )
        return {row["vmid"]: (row["node"], row["status"]) for row in rows if row["vmid"] in (140, 141, 142)}

    plan = " ".join(grown.converge(*arguments, playbook="plan.yml").output.split())
    assert "HA may move the guest to pve4, but pve4 lacks the bridge vmbr1" in plan, plan
    grown.converge(*arguments, "--skip-tags", "ha,verify")
    places = locate()
    assert len(places) == 3 and all(node != "pve4" and status == "running" for node, status in places.values()), places
    home = places[140][0]
    drain = grown.module(home, "node_maintenance", guests={"*": "interrupt"})
    assert not drain["failed"], drain
    assert locate()[140] in {(node, "running") for node in ("pve1", "pve2", "pve3") if node != home}
    assert not grown.module(home, "node_maintenance", state="absent")["failed"]


@pytest.mark.usefixtures("undisturbed")
def test_a_member_that_is_down_is_told_and_stops_nobody_else(first: Site):
    others = [node.name for node in first.rack.spec.nodes if node.name != "pve3"]
    first.rack.cut("pve3")

    def has_left() -> bool:
        status = first.rack.exec("pve1", ["pvecm", "status"], capture_output=True, text=True).stdout
        return f"Total votes:      {len(others)}" in status

    _wait_for(has_left, 60, "pve3 to leave")
    run = first.play(playbook="verify.yml")
    run.assert_refused("pve3", role="pve_verify")
    *findings, ids = run.failures[-1].result["msg"]
    assert len([finding for finding in findings if "pve3" in finding]) == 1, run.output
    assert "node/pve3" in ids
    assert first.converge("--limit", "pve1", "--tags", "host,cluster,storage").changed == {"pve1": 0}


def test_limit_does_not_make_another_machine_the_first(unjoined: Site):
    run = unjoined.play("--limit", "pve2")
    run.assert_refused("pve_cluster_members", "pve1", "--limit")
    assert (run.failures[-1].host, run.failures[-1].role) == ("pve2", "pve_cluster")
    assert [node for node in unjoined.nodes if unjoined.rack.read(node, "/etc/corosync/corosync.conf")] == []


def test_a_member_of_another_cluster_is_refused_by_name(unjoined: Site):
    """Its network and that of pve1 differ from the inventory, and stay so."""
    unjoined.converge("--limit", "pve3", playbook="host.yml")
    unjoined.run("pve3", ["pvecm", "create", "lab"])
    writable = ["sh", "-c", "pvecm status | grep -q 'Quorate: *Yes' && touch /etc/pve/x && rm /etc/pve/x"]
    _wait_for(lambda: unjoined.rack.exec("pve3", writable).returncode == 0, 60, "the quorum of pve3")
    before = _snapshots(unjoined, "/etc")
    run = unjoined.play()
    run.assert_refused("pve3", "pve_cluster_name", "'rack'", "'lab'")
    _assert_unchanged(unjoined, run)
    assert difference(before, _snapshots(unjoined, "/etc")) == {}


def _kill_in(fresh: Site, heading: str, seconds: float) -> None:
    """Starts a run, and kills it so long after this play has begun, at the latest when the play ends."""
    with fresh.running() as running:
        assert heading in running.lines(), f"the run has ended before {heading}{running.output}"
        end = time.monotonic() + seconds

        def plays_since() -> list[str]:
            return re.findall(r"^PLAY .*", running.output.partition(heading)[2], re.MULTILINE)

        running.until(lambda: time.monotonic() > end or plays_since(), "the moment of the kill", seconds + 60)
    # other plays follow the last one that changes something, unless the run has failed
    assert not any(line.startswith("PLAY RECAP") for line in plays_since()[:1]), running.output
    print(f"killed {seconds:.1f} s into {heading}at: {running.task}")


@pytest.mark.parametrize("part", range(ROUNDS))
def test_a_run_that_was_killed_is_completed_by_the_next(undisturbed: Undisturbed, part: int):
    """One kill in each play that changes something, at a random moment in this part of it.

    Each run has to get through the play in which the one before was killed.
    """
    with site(NAME) as fresh:
        for heading, seconds in undisturbed.plays.items():
            _kill_in(fresh, heading, seconds * (part + random.random()) / ROUNDS)
        _assert_completed(fresh, undisturbed)


@pytest.mark.parametrize("stage", ["/etc/corosync/authkey", "/var/lib/pve-cluster/backup"])
def test_a_node_that_was_cut_in_its_join_is_joined_by_the_next_run(undisturbed: Undisturbed, stage: str):
    """The plug is pulled when pvecm add has left the named file behind."""
    there = ["sh", "-c", f'test -e {stage} && test -n "$(ls -A {stage})"']
    with site(NAME) as fresh:
        with fresh.running() as running:
            running.until_task("Create the cluster or complete the membership")
            running.until(lambda: fresh.rack.exec("pve2", there).returncode == 0, stage, 600)
            fresh.rack.cut("pve2")
            run = running.result(900)
        assert run.code != 0, run.output
        fresh.rack.start("pve2")
        _assert_completed(fresh, undisturbed)
