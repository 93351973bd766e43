"""Every list with the state `overridden` on a cluster with everything in use: nothing goes that anybody needs."""

from __future__ import annotations

import json

import builds
import pytest
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site, difference

BUILD = builds.DEMO
LISTS = {
    "pve_sdn_zones": [{"zone": "lan", "type": "simple"}],
    "pve_sdn_vnets": [{"vnet": "office", "zone": "lan"}],
    "pve_sdn_subnets": [{"vnet": "office", "subnet": "10.50.0.0/24", "gateway": "10.50.0.1"}],
    "pve_firewall_aliases": [{"name": "office", "cidr": "10.50.0.0/24"}],
    "pve_firewall_ipsets": [{"name": "trusted", "members": [{"cidr": "office"}]}],
    "pve_firewall_groups": [{"group": "ssh", "rules": [{"type": "in", "action": "ACCEPT", "macro": "SSH"}]}],
    "pve_firewall_rules": [{"type": "in", "action": "ACCEPT", "source": "+trusted"}],
}
OVERRIDDEN = {
    f"pve_{name}_state": "overridden"
    for name in ("storage", "mapping", "access", "datacenter", "sdn", "firewall", "backup_jobs", "ha")
}
# made by hand: a guest uses the first of each kind, nobody the second
BY_HAND = """
set -e
for id in archive2 unused; do pvesh create /storage --storage $id --type dir --path /srv/$id --content images; done
for id in gpu unused; do pvesh create /cluster/mapping/usb --id $id --map node=pve1,id=0529:0002; done
pvesh create /cluster/sdn/zones --zone lab --type simple
for id in lab1 unused; do pvesh create /cluster/sdn/vnets --vnet $id --zone lab; done
pvesh set /cluster/sdn
for id in web unused; do pvesh create /cluster/firewall/groups --group $id; done
pvesh set /nodes/pve1/qemu/110/config --scsi3 archive2:1,format=qcow2
cat >> /etc/pve/nodes/pve1/qemu-server/110.conf <<END
usb0: mapping=gpu
net3: virtio=BC:24:11:00:00:03,bridge=lab1
END
mkdir -p /etc/pve/firewall
printf '[RULES]\\n\\nGROUP web\\n' > /etc/pve/firewall/110.fw
"""
USED = {
    "storage.cfg": "dir: archive2",
    "mapping/usb.cfg": "gpu",
    "sdn/zones.cfg": "simple: lab",
    "sdn/vnets.cfg": "vnet: lab1",
    "firewall/cluster.fw": "[group web]",
}


@pytest.fixture(scope="module", name="made")
def fixture_made(rack: Rack) -> Site:
    return Site(rack)


def test_nothing_goes_that_is_needed(made: Site):
    made.converge("-e", json.dumps(LISTS))
    expected = made.cluster_files("pve1")
    run = made.converge("-e", json.dumps({**LISTS, **OVERRIDDEN}))
    assert set(run.changed.values()) == {0}, run.output
    assert difference(expected, made.cluster_files("pve1")) == {}

    made.run("pve1", ["sh", "-c", BY_HAND])
    run = made.converge("-e", json.dumps({**LISTS, **OVERRIDDEN}))
    # a warning names each
    assert [name for name in ("archive2", "usb:gpu", "lab1", "web") if f"'{name}'" not in run.output] == [], run.output
    files = made.snapshot("pve1", "/etc/pve")
    assert [path for path, content in files.items() if "unused" in path + content] == []
    again = made.converge("-e", json.dumps({**LISTS, **OVERRIDDEN}))
    assert set(again.changed.values()) == {0}, again.output
    files = made.snapshot("pve1", "/etc/pve")
    assert [path for path, entry in USED.items() if entry not in files[f"/etc/pve/{path}"]] == []
