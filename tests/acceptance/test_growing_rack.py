"""What a rack meets in its first weeks: a cleanup of packages, a disk of an old Ceph cluster, and other full ratios."""

from __future__ import annotations

import json
import uuid
from pathlib import Path

import builds
import pytest
from ceph_under_test import SPARE, Ceph, osds
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site

BUILD = builds.CEPH
NODE = "pve3"
OLD_CLUSTER = "0dd0dd00-1111-4222-8333-444444444444"
# As on a host from Debian's installer. Neither package may stop the network.
REPLACED_IFUPDOWN = r"""
set -e
export DEBIAN_FRONTEND=noninteractive
policy=/usr/sbin/policy-rc.d
[ ! -e $policy ] || mv $policy /root/policy-rc.d
printf '#!/bin/sh\nexit 101\n' > $policy
chmod +x $policy
apt-get -q update
mkdir /root/packages
cd /root/packages
apt-get -q download ifupdown ifupdown2
dpkg --force-depends --remove ifupdown2
dpkg --force-confnew --install ifupdown_*.deb
dpkg --force-depends --remove ifupdown
dpkg --force-confnew --install ifupdown2_*.deb
rm $policy
[ ! -e /root/policy-rc.d ] || mv /root/policy-rc.d $policy
systemctl enable networking
"""
REMAINS = "dpkg-query --show --showformat '${db:Status-Status}' ifupdown 2>/dev/null || true"
ENABLED = "systemctl is-enabled networking || true"
OLD_OSD = f"""
set -e
mkdir /root/old-osd
ln -s {SPARE} /root/old-osd/block
ceph-osd --conf /dev/null --no-mon-config --fsid {OLD_CLUSTER} --id 77 --mkfs --osd-data /root/old-osd \\
    --osd-uuid {uuid.uuid4()} --osd-objectstore bluestore
"""
HASH = f"head -c 16M {SPARE} | sha256sum"


@pytest.fixture
def ceph(rack: Rack) -> Ceph:
    return Ceph(Site(rack, skip="guest"))


def extra(tmp_path: Path, **variables: object) -> list[str]:
    (tmp_path / "extra.json").write_text(json.dumps(variables))
    return ["-e", f"@{tmp_path / 'extra.json'}"]


def test_the_full_ratios_are_set_and_restored(ceph: Ceph, tmp_path: Path):
    def read() -> list[float]:
        osd_map = ceph.json("osd", "dump")
        return [round(osd_map[f"{name}_ratio"], 4) for name in wanted]

    wanted = {"nearfull": 0.6, "backfillfull": 0.7, "full": 0.8}
    config = [{"who": "global", "name": f"mon_osd_{name}_ratio", "value": value} for name, value in wanted.items()]
    assert ceph.site.module("pve1", "ceph_config", check=True, config=config)["changed"]
    assert ceph.site.module("pve1", "ceph_config", config=config[2:])["failed"], "below the other two"
    assert read() == [0.85, 0.9, 0.95]
    ceph.site.converge(*extra(tmp_path, pve_ceph_settings=config), playbook="ceph.yml")
    assert read() == [0.6, 0.7, 0.8]
    assert ceph.site.module("pve1", "ceph_config", config=config)["changed"] is False
    gathered = ceph.site.module("pve1", "ceph_config", state="gathered")["gathered"]
    assert {"who": "global", "name": "mon_osd_full_ratio", "value": "0.800000"} in gathered
    assert not ceph.site.module("pve1", "ceph_config", config=config, state="deleted")["failed"]
    assert read() == [0.85, 0.9, 0.95]


def test_the_network_survives_a_cleanup_and_a_reboot(ceph: Ceph):
    site = ceph.site
    ceph.run(NODE, REPLACED_IFUPDOWN)
    assert ceph.run(NODE, REMAINS) == "config-files"
    site.converge("--tags", "host")
    assert ceph.run(NODE, REMAINS) != "config-files"
    ceph.run(NODE, "apt-get -qy purge '~c'")
    assert ceph.run(NODE, ENABLED).strip() == "enabled"

    ceph.run(NODE, "systemctl disable networking")
    assert "networking.service" in site.converge(playbook="verify.yml").output
    refused = site.module(NODE, "cluster_gate", state="entered", step="reboot", force=True)
    assert refused["failed"] and "networking.service" in refused["msg"], refused
    site.converge("--tags", "host")
    assert ceph.run(NODE, ENABLED).strip() == "enabled"

    site.rack.reboot(NODE)
    ceph.command(NODE, ["systemctl", "is-system-running", "--wait"])
    assert ceph.run(NODE, "systemctl is-active networking").strip() == "active"
    ceph.settle()


def test_a_disk_of_an_old_cluster_is_only_wiped_with_its_fsid(ceph: Ceph, tmp_path: Path):
    def arguments(*fsids: str) -> list[str]:
        table = {name: [{"device": disk} for disk in found[:2]] for name, found in disks.items()}
        table[NODE].append({"device": spare, "wipe": True, "wipe_fsids": list(fsids)})
        chosen = "{{ disks_of_test[inventory_hostname] }}"
        return [*extra(tmp_path, disks_of_test=table, pve_ceph_osds=chosen), "-e", "ceph_allow_wipe=true"]

    disks = {name: ceph.variables(name)["rack_disks"] for name in ceph.nodes}
    spare, own = disks[NODE][2], ceph.json("osd", "dump")["fsid"]
    ceph.run(NODE, OLD_OSD)
    before, known = ceph.run(NODE, HASH), {row["uuid"] for row in osds(ceph)}
    refused = ceph.site.play(*arguments(), playbook="preflight.yml")
    refused.assert_refused("1 problems", role="pve_preflight")
    assert f"FAIL     {NODE}: osd_device_empty" in refused.output and f"wipe_fsids: [{OLD_CLUSTER}]" in refused.output
    entry = {"device": spare, "wipe": True, "wipe_fsids": [OLD_CLUSTER, own]}
    assert ceph.site.module(NODE, "ceph_osd", config=[entry], allow_wipe=True)["failed"]
    assert ceph.run(NODE, HASH) == before

    ceph.site.converge(*arguments(OLD_CLUSTER), "--tags", "preflight,ceph")
    after = {row["uuid"] for row in osds(ceph) if row["up"]}
    assert known < after and len(after) == len(known) + 1
