"""The gate's wait for Ceph while no manager runs."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.sparing import Daemons
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph


def daemons(available, state="active+clean"):
    checks = {} if available else {"MGR_DOWN": {"severity": "HEALTH_WARN", "summary": {"message": "no active mgr"}}}
    answers = {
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
    return Daemons(FakeCeph(answers), "pve1")


def test_only_a_step_that_says_so_does_without_a_manager():
    daemons(available=False).until_healthy([], Deadline(0), manager=False)
    with pytest.raises(Timeout, match="no active manager"):
        daemons(available=False).until_healthy(["MGR_DOWN"], Deadline(0))


def test_what_a_manager_reports_still_counts():
    with pytest.raises(Timeout, match="degraded"):
        daemons(available=True, state="active+degraded").until_healthy([], Deadline(0), manager=False)
