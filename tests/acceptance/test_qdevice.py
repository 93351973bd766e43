"""Two nodes whose backup server has the third vote, and playbooks/recover.yml on them. Each test continues the one before."""

from __future__ import annotations

import re

import builds
import pytest
from contracts_on_rack import assert_contracts
from pve_rehearsal.rack import processes
from site_under_test import Run, Site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.BARE_EDGE
QDEVICE = ("-e", "pve_cluster_qdevice=pbs1")
VOTING = "A,V,NMW"
# The next start fails and uses up systemd's limit, as happens by chance right after the QDevice was removed
SPOIL_START = r"""
mkdir -p /run/systemd/system/corosync-qdevice.service.d
printf '%s\n' '[Unit]' StartLimitIntervalSec=1h StartLimitBurst=1 '[Service]' 'ExecStartPre=sh -c "! rm /run/spoiled"' \
  > /run/systemd/system/corosync-qdevice.service.d/spoiled.conf
touch /run/spoiled
systemctl daemon-reload
"""


@pytest.fixture(scope="module", name="site")
def fixture_site(rack):
    site = Site(rack, skip="ceph,guest")
    site.converge(*QDEVICE)
    return site


def states(site: Site, node: str) -> list[str]:
    """Those of the QDevice on the nodes that are online."""
    return re.findall(r"^ *\S+ +1 +(NR|N?A,N?V,N?MW) ", quorum(site, node), re.MULTILINE)


def quorum(site: Site, node: str) -> str:
    return site.run(node, ["sh", "-c", "corosync-quorumtool -s || true"])


def lose(site: Site, node: str, survivor: str) -> None:
    """The survivor keeps its quorum, which it can only do with the vote of the QDevice."""
    site.rack.cut(node)
    processes.wait_until(lambda: states(site, survivor) == [VOTING], 90, f"the vote for {survivor}", interval=1)
    write = ["timeout", "60", "sh", "-c", f"until echo {node} > /etc/pve/lost; do sleep 1; done"]
    site.run(survivor, write)


def recover(site: Site, node: str, *arguments: str) -> Run:
    request = ("-e", f"pve_recover_node={node}", "-e", f"pve_recover_confirm={node}")
    run = site.converge(*QDEVICE, *request, *arguments, playbook="recover.yml")
    print(run.output)
    return run


def test_the_recorded_answers_agree_with_corosync(site: Site):
    assert_contracts(site.rack, "qdevice")


def test_no_node_is_root_on_the_backup_server(site: Site):
    key, file = site.run("pve1", ["cat", "/root/.ssh/id_rsa.pub"]).strip(), "/root/.ssh/authorized_keys"
    before = site.run("pbs1", ["cat", file])
    assert key.split()[1] not in before
    site.run("pbs1", ["sh", "-c", f"echo '{key}' >> {file}"])
    site.converge(*QDEVICE)
    assert site.run("pbs1", ["cat", file]) == before


def test_a_node_with_a_new_boot_disk_gets_the_vote_again(site):
    node, survivor = "pve1", "pve2"
    lose(site, node, survivor)
    host_key = ("-e", f"pve_recover_host_key={site.rack.reinstall(node)}")
    recover(site, node, *host_key, "--check")
    assert states(site, survivor) == [VOTING]
    site.run(survivor, ["sh", "-ec", SPOIL_START])
    recover(site, node, *host_key)
    assert states(site, node) == states(site, survivor) == [VOTING, VOTING]
    site.run(survivor, ["systemctl", "is-enabled", "corosync-qdevice"])
    assert set(site.converge(*QDEVICE).changed.values()) == {0}


def test_the_last_node_does_without_the_qdevice(site):
    lose(site, "pve2", "pve1")
    removal = ("-e", "pve_recover_remove=pve2")
    recover(site, "pve2", *removal, "--check")
    assert states(site, "pve1") == [VOTING]
    recover(site, "pve2", *removal)
    assert not re.search("device|pve2", site.run("pve1", ["cat", "/etc/pve/corosync.conf"]))
    site.run("pve1", ["systemctl", "restart", "corosync"])
    site.run("pve1", ["timeout", "60", "sh", "-c", "until rm /etc/pve/lost; do sleep 1; done"])


def test_a_new_machine_takes_the_name_of_the_removed_node(site):
    site.rack.replace("pve2")
    site.converge(*QDEVICE)
    assert states(site, "pve1") == states(site, "pve2") == [VOTING, VOTING]
