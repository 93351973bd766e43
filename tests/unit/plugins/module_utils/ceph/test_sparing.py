"""The gate's wait for Ceph while no manager runs, or while it has warnings."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.sparing import Daemons
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph


def daemons(available, state="active+clean", warnings=(), warn=None, verdict=None):
    checks = {} if available else {"MGR_DOWN": {"severity": "HEALTH_WARN", "summary": {"message": "no active mgr"}}}
    checks |= {name: {"severity": "HEALTH_WARN", "summary": {"message": "so"}} for name in warnings}
    answers = {
        "mon ok-to-stop *": verdict,
        "osd tree": {"nodes": []},
        "osd metadata": [],
        "osd dump": {"osds": []},
        "mon dump": {"mons": [{"name": "pve1"}]},
        "quorum_status": {"quorum_names": ["pve1"], "monmap": {"mons": [{"name": "pve1"}]}},
        "status": {
            "mgrmap": {"available": available},
            "pgmap": {"num_pgs": 1, "pgs_by_state": [{"state_name": state, "count": 1}]},
        },
        "health *": {"checks": checks},
    }
    return Daemons(FakeCeph(answers), "pve1", warn)


def test_only_a_step_that_says_so_does_without_a_manager():
    daemons(available=False).until_healthy([], Deadline(0), manager=False)
    with pytest.raises(Timeout, match="no active manager"):
        daemons(available=False).until_healthy(["MGR_DOWN"], Deadline(0))


def test_what_a_manager_reports_still_counts():
    with pytest.raises(Timeout, match="degraded"):
        daemons(available=True, state="active+degraded").until_healthy([], Deadline(0), manager=False)


@pytest.mark.parametrize("wait", [Daemons.can_stop, Daemons.until_healthy])
@pytest.mark.parametrize("name", ["BLUESTORE_SLOW_OP_ALERT", "PG_NOT_SCRUBBED", "RECENT_CRASH", "LARGE_OMAP_OBJECTS"])
def test_an_advisory_check_warns_unless_it_is_accepted(wait, name):
    told = []
    wait(daemons(True, warnings=[name, "TELEMETRY_CHANGED"], warn=told.append), ["TELEMETRY_CHANGED"], Deadline(0))
    assert [name in line for line in told] == [True]


@pytest.mark.parametrize("name", ["PG_DEGRADED", "SLOW_OPS", "MON_CLOCK_SKEW", "OSD_NEARFULL", "OF_A_LATER_RELEASE"])
def test_other_warnings_block(name):
    with pytest.raises(Timeout, match=f"last seen: {name}"):
        daemons(True, warnings=["BLUESTORE_SLOW_OP_ALERT", name]).can_stop([], Deadline(0))


def test_an_advisory_check_does_not_replace_ok_to_stop():
    needed = CephError("mon ok-to-stop", 16, "not enough monitors")
    with pytest.raises(Timeout, match="not enough monitors"):
        daemons(True, warnings=["BLUESTORE_SLOW_OP_ALERT"], verdict=needed).can_stop([], Deadline(0))
