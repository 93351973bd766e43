"""The upgrade of a Ceph release on real daemons, from Pacific in Debian 12 to Reef in Debian 13."""

from __future__ import annotations

import functools
import itertools
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest
import selfsigned
from ceph_under_test import Ceph
from site_under_test import ROOT, Rack, Run, Site, load_spec
from watching import assert_unchanged, returned

VARIABLES = {
    "pve_ceph_osds": [{"device": "{{ rack_disks[0] }}"}],
    "pve_ceph_mds": ["pve1", "pve2", "pve3"],
    "pve_ceph_rgw": ["pve2", "s3"],
    "pve_ceph_pools": [{"name": "vms", "pg_num": 8, "pg_autoscale_mode": "off"}],
    "pve_ceph_filesystems": [{"name": "cephfs", "pg_num": 8}],
    "pve_ceph_settings": [
        {"who": "global", "name": "mon_warn_on_slow_ping_time", "value": 10000},
        {"who": "global", "name": "osd_pool_default_pg_autoscale_mode", "value": "off"},
        {"who": "global", "name": "osd_pool_default_pg_num", "value": 4},
    ],
}
# What the managers of Debian 13 need on the rack
MANAGER_FILES = ROOT / "rehearsal/src/pve_rehearsal/standin/packaging/files/pve-manager/trixie"
ORDER = ("mon", "mgr", "osd", "mds", "rgw")
# Writes an object each second. When Ceph has taken it, logs its name and the state of the cluster.
CLIENT = """
import itertools, json, rados, time
cluster = rados.Rados(conffile="/etc/ceph/ceph.conf")
cluster.connect()
pool, log = cluster.open_ioctx("vms"), open("/root/client.log", "w", buffering=1)
def ask(prefix):
    return json.loads(cluster.mon_command(json.dumps({"prefix": prefix, "format": "json"}), b"")[1])
for number in itertools.count():
    pool.write_full(f"object{number}", f"object{number}".encode() * 4096)
    osds, fs = ask("osd dump"), ask("fs dump")["filesystems"][0]["mdsmap"]
    row = {kind: sorted(text.split()[4] for text in found) for kind, found in ask("versions").items()}
    row.update(object=f"object{number}", time=time.time(), servers=len(fs["info"]))
    row.update(noout="noout" in osds["flags"], required=osds["require_osd_release"])
    print(json.dumps(row), file=log)
    time.sleep(1)
"""
READER = """
import rados, sys
with rados.Rados(conffile="/etc/ceph/ceph.conf") as cluster, cluster.open_ioctx("vms") as pool:
    print(sum(pool.read(name, 2**20) == name.encode() * 4096 for name in sys.argv[1:]))
"""


@functools.cache
def certificate() -> dict[str, str]:
    with tempfile.TemporaryDirectory() as folder:
        pem, key = Path(folder, "s3.pem"), Path(folder, "s3.key")
        selfsigned.make(pem, key, subject="/CN=s3")
        return {"pve_ceph_rgw_certificate": pem.read_text(), "pve_ceph_rgw_key": key.read_text()}


def build(made: Ceph) -> None:
    """With two active metadata servers, and one in standby-replay."""
    made.run("s3", "apt-get update && apt-get install --yes python3")
    for playbook in ("host.yml", "cluster.yml", "ceph.yml"):
        made.site.converge(*to("quincy"), playbook=playbook)
    for setting in ("standby_count_wanted 0", "max_mds 2", "allow_standby_replay true"):
        made.run("pve1", f"ceph fs set cephfs {setting}")


def offer_reef(made: Ceph, node: str) -> None:
    source = "sed -n '1,/^Signed-By/{s/^Suites:.*/Suites: trixie/;p}' debian.sources > reef.sources"
    made.run(node, f"cd /etc/apt/sources.list.d && {source}")
    # Reef brings along parts of Debian 13, but the machine has to stay one with Debian 12
    made.run(node, "dpkg-divert --no-rename /usr/lib/os-release")
    for file in MANAGER_FILES.glob("**/ceph-mgr*/*.*"):
        made.run(node, f"install -Dm644 /dev/stdin /{file.relative_to(MANAGER_FILES)}", file.read_text())


@pytest.fixture(scope="module", name="made")
def fixture_made() -> Iterator[Ceph]:
    with Rack.running(load_spec(ROOT / "tests/rack/specs/s3.yml", "ceph-upgrade", "bookworm")) as rack:
        made = Ceph(Site(rack))
        made.site.nodes.remove("s3")
        build(made)
        yield made


def to(release: str) -> tuple[str, str]:
    """The rack's Ceph repositories are empty: the packages come from Debian."""
    url = "{{ rack_repository_url }}/debian/ceph-" + release
    return "-e", json.dumps({**VARIABLES, **certificate(), "pve_ceph_release": release, "pve_ceph_repository_url": url})


def log(made: Ceph) -> list[dict]:
    return [json.loads(line) for line in made.run("pve1", "cat /root/client.log").splitlines()]


def attempt(made: Ceph, *arguments: str) -> Run:
    return made.site.play(*arguments, playbook="ceph_upgrade.yml")


def kill_at(made: Ceph, kind: str) -> None:
    """Kill a run as soon as the first daemon of this kind has the new release."""
    with made.site.running(*to("reef"), playbook="ceph_upgrade.yml") as running:
        running.until(lambda: any("reef" in row.get(kind, ()) for row in log(made)), f"a new {kind}", 1200, interval=1)
        running.interrupt()


def test_refusals_and_check_mode_leave_ceph_alone(made: Ceph):
    attempt(made, *to("squid")).assert_refused("pve_ceph_release", "pacific", "squid")
    attempt(made, *to("reef"), "--limit", "pve1").assert_refused("--limit", "pve2", "pve3")
    # the repositories do not have it yet
    attempt(made, *to("reef")).assert_refused("reef", "pve_ceph_repository_url")
    run = made.site.converge(*to("reef"), "--check", "--diff", "-v", playbook="ceph_upgrade.yml")
    restarts = re.findall(r"restart (\w+)\.", " ".join(map(str, returned(run, "changes"))))
    assert restarts == [kind for kind in ORDER[:-1] for _node in made.nodes]
    assert "noout" not in made.json("osd", "dump")["flags"]
    assert ["pacific" in text for text in made.json("versions")["overall"]] == [True]


def test_a_killed_run_is_completed(made: Ceph):
    made.everywhere("sources", lambda node: offer_reef(made, node), [*made.nodes, "s3"])
    made.run(
        "pve1", "cat > /root/client.py; touch /root/client.log; systemd-run -u client python3 /root/client.py", CLIENT
    )
    kill_at(made, "osd")
    made.site.converge(*to("reef"), playbook="ceph_upgrade.yml")
    filesystem = made.json("fs", "get", "cephfs")["mdsmap"]
    assert (filesystem["max_mds"], filesystem["flags_state"]["allow_standby_replay"]) == (2, True)
    assert made.json("health")["checks"] == {}


def test_daemons_were_upgraded_in_order(made: Ceph):
    rows = log(made)
    assert [rows[0][kind] for kind in ORDER] == [["pacific"]] * 5
    assert [rows[-1][kind] for kind in ORDER] == [["reef"]] * 5
    assert (rows[-1]["noout"], rows[-1]["required"]) == (False, "reef")
    for earlier, later in itertools.pairwise((*ORDER, "required")):
        assert not [row for row in rows if "pacific" in row.get(earlier, ()) and "reef" in row.get(later, ())]
    assert {row["noout"] for row in rows if len(row["osd"]) > 1} == {True}
    assert max(row["servers"] for row in rows if len(row["mds"]) > 1) == 1


def test_objects_written_meanwhile_are_read_back(made: Ceph):
    made.run("pve1", "systemctl is-active client && systemctl stop client")
    rows = log(made)
    assert int(made.site.run("pve3", ["python3", "-c", READER, *(row["object"] for row in rows)])) == len(rows)
    pause = max(second["time"] - first["time"] for first, second in itertools.pairwise(rows))
    print(f"{len(rows)} objects, longest pause {pause:.0f} s")
    assert pause < 60


def test_a_second_run_changes_nothing_and_a_downgrade_is_refused(made: Ceph):
    assert_unchanged(made.site.converge(*to("reef"), playbook="ceph_upgrade.yml"))
    run = attempt(made, *to("quincy"))
    run.assert_refused("pve_ceph_release", "reef", "quincy")
    assert_unchanged(run)


def test_other_playbooks_keep_the_installed_release(made: Ceph):
    run = made.site.play(*to("squid"), playbook="ceph.yml")
    run.assert_refused("pve_ceph_release", "squid", "reef")
    assert_unchanged(run)
