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
from exported_vms import EXPORT, IMPORTED, OVF
from preflight_under_test import Preflight, networks
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import SPEC, Run, Site, difference, site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

# Of all racks here: a new one takes the place of the last, and /etc/pve has the name in it
NAME = "site"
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
def test_imported_disks_have_the_same_content(first: Site):
    first.run("pve1", ["pvesm", "set", "local", "--content", "backup,images,import,iso,rootdir,snippets,vztmpl"])
    first.rack.exec("pve1", ["sh", "-ec", EXPORT], input=OVF, text=True, check=True)
    common = {"kind": "vm", "node": "pve1", "storage": "guests", "onboot": False, "running": False}
    guests = [{**common, **one} for one in IMPORTED]
    # The rack's default for the memory would replace that of the OVF
    variables = json.dumps({"pve_guests": guests, "pve_guest_pairs": [], "pve_guest_defaults": {}})
    first.converge("-e", variables, playbook="guest.yml")
    for one in IMPORTED:
        (disk,) = first.run("pve1", ["find", f"/srv/guests/images/{one['vmid']}", "-type", "f"]).split()
        assert "identical" in first.run("pve1", ["qemu-img", "compare", "/srv/old/disk.raw", disk])
    settings = json.loads(first.run("pve1", ["pvesh", "get", "/nodes/pve1/qemu/903/config", "--output-format", "json"]))
    assert (settings["name"], settings["cores"], str(settings["memory"]), settings["ostype"]) == (
        "mail",
        2,
        "1024",
        "l26",
    )
    assert settings["net0"].startswith("vmxnet3=")
    assert settings["scsi0"].startswith("guests:903/")
    assert set(first.converge("-e", variables, playbook="guest.yml").changed.values()) == {0}


@pytest.mark.usefixtures("undisturbed")
def test_the_playbook_of_mappings_restores_one(first: Site):
    first.run("pve1", ["pvesh", "delete", "/cluster/mapping/usb/licence"])
    first.converge(playbook="mapping.yml")
    assert "0529:0001" in first.run("pve1", ["cat", "/etc/pve/mapping/usb.cfg"])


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


def test_a_run_that_was_killed_is_completed_by_the_next(undisturbed: Undisturbed):
    """One kill in each play that changes something, at a random moment.

    Each run has to get through the play in which the one before was killed.
    """
    with site(NAME) as fresh:
        for heading, seconds in undisturbed.plays.items():
            _kill_in(fresh, heading, seconds * random.random())
        _assert_completed(fresh, undisturbed)
