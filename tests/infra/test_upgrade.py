"""The upgrade of one node. tests/acceptance upgrades whole racks, also to the next release."""

from __future__ import annotations

import json
import os

import pytest
from run import ansible

NODE, VM = "pve3", 140
# As if older versions were installed. A new kernel requires a reboot.
OUTDATE = r"""
sed -Ei '/^Package: (pve-manager|proxmox-kernel-.*-pve-signed)$/,/^$/ s/^Version: .*/Version: 1.0/' /var/lib/dpkg/status
apt-get clean
"""
BOOT = "cat /proc/sys/kernel/random/boot_id"


def upgrade(node: str, **variables: object) -> str:
    """Only one, because all nodes have a reboot pending."""
    given = json.dumps({"pve_upgrade_guests": {"*": "interrupt"}, **variables})
    words = ["playbooks/upgrade.yml", "-e", given, "--limit", node]
    return ansible("ansible-playbook", *words, callback="baremetal.proxmox.phases")


@pytest.mark.usefixtures("impatient_ssh")
def test_guests_leave_and_return(site) -> None:
    """The VM moves while it runs. The containers have local disks, so they are off meanwhile."""
    site.start_vm_on_ceph(NODE, VM)
    before, boot = site.guests(), site.shell(NODE, BOOT)
    running = {vmid for vmid, (node, state, _tags) in before.items() if (node, state) == (NODE, "running")}
    assert running > {VM}
    site.shell(NODE, OUTDATE)
    output = upgrade(NODE)
    print(output)
    assert output.index(f"{NODE}: download ") < output.index(f"{NODE}: migrate guest {VM} ")
    for vmid in running - {VM}:
        assert f"{NODE}: stop guest {vmid} " in output
    site.shell(NODE, "dpkg --compare-versions $(dpkg-query --show --showformat='${Version}' pve-manager) gt 8")
    assert site.shell(NODE, BOOT) != boot
    assert site.guests() == before


@pytest.mark.skipif(os.environ["RACK_RELEASE"] != "bookworm", reason="there is no next release")
def test_the_next_release_is_refused_with_glusterfs(site) -> None:
    before = site.guests()
    site.shell("pve1", "pvesm add glusterfs old --server 10.99.0.1 --volume old --disable 1")
    with pytest.raises(AssertionError, match=r"glusterfs.*\bold\b"):
        upgrade("pve1", pve_upgrade_to=9)
    site.shell("pve1", "pvesm remove old")
    assert site.guests() == before
    site.shell("pve1", "grep '^12' /etc/debian_version && ! grep -r trixie /etc/apt/sources.list*")
