# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A week's changes, as today's code plans them. 0.7.0 has planned the same for tests/stored/0.7.0/plan-of-a-week."""

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wording import changes_in
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import line
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.network.test_change import World
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import compared

INTERFACES = """\
auto lo
iface lo inet loopback

auto ens18
iface ens18 inet static
\taddress 10.99.0.11/24
\tgateway 10.99.0.1

auto ens19
iface ens19 inet static
\taddress 10.99.1.11/24
\tmtu 1500

auto ens20
iface ens20 inet static
\taddress 10.99.2.11/24
\tmtu 1500

source /etc/network/interfaces.d/*
"""


def plan_network(root, *, mtu=9000):
    world = World(root)
    world.write("etc/network/interfaces", INTERFACES)
    bridge = {"bridge_ports": ["ens18"], "addresses": ["10.99.0.11/24"], "gateway": "10.99.0.1"}
    config = [{"name": "ens18"}, {"name": "vmbr0", "type": "bridge", **bridge}]
    config.append({"name": "ens19", "addresses": ["10.99.1.11/24"], "mtu": mtu})
    result = world.change(config, check_mode=True)
    return [line(STEPS["network.change"], "pve1", change) for change in changes_in(result)]


def plan_resources(root, monkeypatch, *, group="ops", role="PVEAuditor", schedule="02:00", memory=1024, tag=30):
    api = StandIn(root, monkeypatch, "9.2")
    api.write("storage.cfg", "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,backup\n")
    api.write("nodes/pve1/qemu-server/101.conf", "name: app1\nmemory: 512\n")
    guest = {"vmid": 102, "name": "app2", "node": "pve1", "memory": memory}
    guest |= {
        "disks": {"scsi0": {"storage": "local", "size": "2G"}},
        "networks": {"net0": {"bridge": "vmbr0", "tag": tag}},
    }
    configs = {
        "group": [{"groupid": "ops"}, {"groupid": "guests"}],
        "user": [{"userid": "bob@pve", "groups": [group], "password": "correct-horse"}],
        "token": [{"tokenid": "bob@pve!laptop"}],
        "acl": [{"path": "/", "ugid": "ops", "roleid": role}],
        "vm": [{"vmid": 101, "memory": memory}, guest],
        "backup_job": [{"id": "nightly", "storage": "local", "all": True, "schedule": schedule}],
    }
    modules = {name: {"config": config} for name, config in configs.items()}
    step = {"step": "resources", "id": "resources.cluster", "modules": modules}
    return [one for one in compared(api, monkeypatch, step)["planned"] if one["kind"] == "change"]
