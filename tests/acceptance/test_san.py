"""A LUN that a machine reaches through two portals of an iSCSI SAN, which runs on the machine itself."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from pve_rehearsal.rack import processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import Site
from test_disks import archive, assert_refused, storage

pytestmark = pytest.mark.qemu

SPEC = {"backend": "metal", "networks": {"management": {"cidr": "10.99.0.0/24"}}, "nodes": [{"name": "pve1"}]}
INITIATOR = "iqn.2026-01.org.example:pve1"
TARGET = "iqn.2026-01.org.example:san"
# tgt derives it from the numbers of target and LUN
WWID = "360000000000000000e00000000010001"
SAN = f"""
set -e
truncate -s 256M /srv/lun
tgtadm --lld iscsi --op new --mode target --tid 1 --targetname {TARGET}
tgtadm --lld iscsi --op new --mode logicalunit --tid 1 --lun 1 --backing-store /srv/lun
tgtadm --lld iscsi --op bind --mode target --tid 1 --initiator-name {INITIATOR}
"""
LOGIN = """
set -e
for portal in 10.99.0.11 127.0.0.1; do iscsiadm --mode discovery --type sendtargets --portal $portal; done
iscsiadm --mode node --login
"""


@pytest.fixture(scope="module", name="site")
def fixture_site() -> Iterator[Site]:
    name = "acceptance-san"
    with Rack.running(parse_spec(SPEC, "the test", name)) as rack:
        yield Site(rack)


def test_a_lun_with_two_paths(site: Site) -> None:
    packages = site.module("pve1", "packages", name=["tgt", "multipath-tools"], update=True)
    assert not packages["failed"], packages
    site.run("pve1", ["sh", "-c", SAN])
    # the SAN shows the LUN to this name only
    named = site.module("pve1", "node_settings", config={"iscsi_initiator": INITIATOR})
    assert (named["failed"], named["changed"], named["reboot_required"]) == (False, True, []), named
    site.run("pve1", ["sh", "-c", LOGIN])

    site.rack.exec("pve1", ["tar", "-xzC", "/root"], check=True, input=archive())
    site.run("pve1", ["udevadm", "settle", "--timeout=600"])
    group = {"name": "guests", "wwid": WWID}
    assert_refused(storage(site, group, shared=True), "pve_host_multipath_wwids")
    assert site.run("pve1", ["pvs", "--noheadings"]).split() == []

    config = {"iscsi_initiator": INITIATOR, "multipath_wwids": [WWID]}
    predicted = site.module("pve1", "node_settings", check=True, config=config)
    result = site.module("pve1", "node_settings", config=config)
    assert (result["failed"], result["changed"], predicted["changed"]) == (False, True, True), result
    assert WWID in result["diff"] and result["diff"] == predicted["diff"]

    def paths() -> bool:
        return site.run("pve1", ["multipath", "-ll", WWID]).count("active ready running") == 2

    processes.wait_until(paths, 120, "the LUN has two paths")
    site.run("pve1", ["udevadm", "settle", "--timeout=600"])
    planned = storage(site, group, shared=True, check=True)
    created = storage(site, group, shared=True)
    assert created.get("changes") == planned["changes"] != [], created
    assert site.run("pve1", ["vgs", "--noheadings", "-o", "pv_name", "guests"]).split() == [f"/dev/mapper/{WWID}"]
    site.run("pve1", ["lvcreate", "-L", "8M", "-n", "vm-100-disk-0", "guests"])
    assert storage(site, group, shared=True).get("changes") == []
    assert_refused(storage(site, {"name": "other", "wwid": WWID}, shared=True), WWID, "vgname")
    assert site.run("pve1", ["lvs", "--noheadings", "-o", "lv_full_name"]).split() == ["guests/vm-100-disk-0"]
    assert storage(site, gather=True)["pve_storage_shared"] == [group]
    assert not site.module("pve1", "node_settings", config=config)["changed"]
