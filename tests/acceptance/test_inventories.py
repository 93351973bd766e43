"""The example inventories, built on racks with their addresses. What the machines of a rack lack is replaced."""

from __future__ import annotations

import json
import os
import re
import subprocess
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from rack import disks
from rack.rack import Rack
from rack.spec import parse_spec
from site_under_test import PATIENCE, RECAP, ROOT

# What any inventory needs on a rack
FOR_RACKS = re.compile(r"(pve_host|pbs_server)_(repository_url|keyring_\w+)|pve_preflight_\w+")
NETWORKS = {"management": "192.0.2.0/24", "cluster": "198.51.100.0/24", "storage": "203.0.113.0/24"}
# The installer of Proxmox VE makes one, with other names of NICs
BRIDGE = [
    {"name": "ens18", "type": "eth"},
    {
        "name": "vmbr0",
        "type": "bridge",
        "bridge_ports": ["ens18"],
        "addresses": ["{{ ansible_host }}/24"],
        "gateway": "192.0.2.1",
    },
]
SPECS: dict[str, dict[str, Any]] = {
    "three_node": {
        "networks": {name: {"cidr": cidr} for name, cidr in NETWORKS.items()},
        "nodes": [{"name": "pve1"}, {"name": "pve2"}, {"name": "pve3"}],
    },
    "two_node": {
        "networks": {"management": {"cidr": NETWORKS["management"]}},
        "nodes": [
            {"name": "edge1"},
            {"name": "edge2"},
            {"name": "backup", "group": "pbs", "nics": [{"network": "management", "address": "192.0.2.20"}]},
        ],
    },
    "single": {
        "networks": {"management": {"cidr": NETWORKS["management"]}},
        "nodes": [{"name": "pve1", "disks": [{"size": "8G"}]}],
    },
    "rented": {
        "networks": {"management": {"cidr": NETWORKS["management"]}},
        "nodes": [{"name": "pve1"}],
    },
    "mesh": {
        # Each cable is a network with two ports, whose addresses nobody uses
        "networks": {
            "management": {"cidr": NETWORKS["management"]},
            **{f"cable{number}": {"cidr": f"10.98.{number}.0/24"} for number in range(3)},
        },
        "nodes": [
            {
                "name": f"pve{number + 1}",
                "disks": [{"size": "10G"}],
                "nics": [
                    {"network": "management", "address": "auto"},
                    {"network": f"cable{number}"},
                    {"network": f"cable{(number - 1) % 3}"},
                ],
            }
            for number in range(3)
        ],
    },
    "homelab": {
        "networks": {
            "management": {"cidr": "192.168.10.0/24"},
            "servers": {"cidr": "192.168.30.0/24"},
            "home": {"cidr": "192.168.40.0/24"},
        },
        "nodes": [{"name": name} for name in ("pve1", "pve2", "pve3", "pve4")],
    },
}
VLANS = [10, 30, 40]
WITHOUT_BACKUPS = ["--limit", "pve", "--skip-tags", "backup"]
# of the inventories that name more than one
COMMANDS = {"homelab": [WITHOUT_BACKUPS, []]}
SEEN = """
set -e
zpool list -H -o name,health
lvs --noheadings -o lv_name,lv_layout pve/data
ip -brief -4 address show vmbr0.10
bridge -compressvlans vlan show dev ens19
pvecm status
"""


def replaced(name: str, rack: Rack) -> dict[str, Any]:
    """The networks have no jumbo frames, the kernel has no ZFS, and there is no NFS server."""
    common = DataLoader().load_from_file(str(ROOT / f"inventories/{name}/group_vars/pve.yml"))
    if name == "three_node":
        return {"pve_networks": {one: {**net, "mtu": 1500} for one, net in common["pve_networks"].items()}}
    if name == "two_node":
        (local,) = common["pve_storage_definitions"]
        place = {"storage": local["storage"], "type": "dir", "path": "/srv/guests", "content": local["content"]}
        # only ZFS can replicate
        return {
            "pve_storage_definitions": [place],
            "pve_datacenter_replication_jobs": [],
            "pve_guest_defaults": common["pve_guest_defaults"]
            | {"ssh_keys": [(rack.directory / "id_ed25519.pub").read_text().strip()]},
            "pve_network_interfaces": BRIDGE,
        }
    if name == "rented":
        keys = [(rack.directory / "id_ed25519.pub").read_text().strip()]
        # /proc/sys is read-only in containers
        return {
            "uplink": "ens18",
            "forwarding": "/bin/true",
            "pve_guest_defaults": common["pve_guest_defaults"] | {"ssh_keys": keys},
        }
    if name == "mesh":
        ceph = DataLoader().load_from_file(str(ROOT / "inventories/rack/group_vars/ceph.yml"))
        return {
            "nics": {"lan": "ens18", "next": "ens19", "previous": "ens20"},
            "mesh_mtu": 1500,
            "first_disks": {node.name: disks.by_id(node, 0) for node in rack.spec.nodes},
            "pve_ceph_osds": [{"device": "{{ first_disks[inventory_hostname_short] }}"}],
            **{variable: ceph[variable] for variable in ("pve_ceph_repository_url", "pve_ceph_settings")},
        }
    if name == "homelab":
        return homelab(common, rack)
    local, nas = common["pve_storage_definitions"]
    return {
        "pve_storage_local": [{"name": "tank", "type": "ext4", "devices": [disks.by_id(rack.spec.nodes[0], 0)]}],
        "pve_storage_definitions": [
            local,
            {"storage": "nas", "type": "dir", "path": "/srv/nas", "content": nas["content"]},
        ],
        "pve_network_interfaces": BRIDGE,
    }


def homelab(common: dict[str, Any], rack: Rack) -> dict[str, Any]:
    """For each VLAN a NIC, and the bridge that Proxmox VE would make for it; test_the_homelab_on_hardware has VLANs."""
    bridges = [
        {
            "name": "vmbr0v10",
            "bridge_ports": ["ens18"],
            "addresses": ["{{ ansible_host }}/24"],
            "gateway": "192.168.10.1",
        },
        {"name": "vmbr0v30", "bridge_ports": ["ens19"]},
        {"name": "vmbr0v40", "bridge_ports": ["ens20"]},
        {"name": "vmbr0"},
    ]
    # The image of the VM is not on a mirror of Debian
    *containers, build = common["pve_guests"]
    del build["image"]
    image = common["pve_guest_defaults"].pop("image")
    return {
        "pve_network_interfaces": [
            *({"name": name, "type": "eth"} for name in ("ens18", "ens19", "ens20")),
            *({"type": "bridge", **bridge} for bridge in bridges),
        ],
        "pve_storage_local": [],
        "pve_storage_definitions": [
            {"storage": one["storage"], "type": "dir", "content": one.get("content", ["images", "rootdir"])}
            | {"path": one.get("path", f"/srv/{one['storage']}")}
            for one in common["pve_storage_definitions"]
        ],
        "pve_guest_images": common["pve_guest_images"][:1],
        "pve_guests": [*({"image": image, **one} for one in containers), build],
        "pve_guest_defaults": common["pve_guest_defaults"]
        | {"ssh_keys": [(rack.directory / "id_ed25519.pub").read_text().strip()]},
    }


def play(name: str, rack: Rack, inventory: dict[str, Any], *commands: list[str]) -> None:
    """The last one changes nothing."""
    environment = {**os.environ, "RACK_NAME": rack.name, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_STDOUT_CALLBACK": "default"}
    found = subprocess.run(
        [ROOT / "inventories/rack/hosts.sh"], env=environment, capture_output=True, text=True, check=True
    )
    given = json.loads(found.stdout)["all"]["vars"]
    for group in ("pve", "pbs"):
        common = DataLoader().load_from_file(str(ROOT / f"inventories/rack/group_vars/{group}.yml"))
        given |= {variable: value for variable, value in common.items() if FOR_RACKS.fullmatch(variable)}
    given |= inventory
    # the machines' keys are known, and those of new guests not
    given["ansible_ssh_common_args"] = given["ansible_ssh_common_args"].replace("Checking=yes", "Checking=accept-new")
    for number, options in enumerate(commands, 1):
        done = subprocess.run(
            ["ansible-playbook", "-i", f"inventories/{name}", "playbooks/site.yml", "-e", json.dumps(given), *options],
            cwd=ROOT,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        assert any(int(row[2]) for row in RECAP.findall(done.stdout)) == (number < len(commands)), done.stdout


@pytest.mark.parametrize("name", SPECS)
def test_an_example_becomes_a_cluster(name: str) -> None:
    with Rack.running(parse_spec(SPECS[name], "the test", f"example-{name.replace('_', '-')}")) as rack:
        play(name, rack, replaced(name, rack), *COMMANDS.get(name, [[]]), [])


def hardware() -> dict[str, Any]:
    """The homelab with the NIC that the machines were installed over beside the one of the inventory."""
    common = DataLoader().load_from_file(str(ROOT / "inventories/homelab/group_vars/pve.yml"))
    card, bridge, vlan = common["pve_network_interfaces"]
    number = "{{ (groups.pve + groups.pbs).index(inventory_hostname) + 11 }}"
    return PATIENCE | {
        "ansible_host": f"10.99.0.{number}",
        "ssd": "/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{{ inventory_hostname_short }}-disk1",
        "pve_networks": common["pve_networks"]
        | {
            "installation": {"cidr": "10.99.0.0/24", "purposes": ["management"]},
            "management": common["pve_networks"]["management"] | {"purposes": ["cluster"]},
        },
        "pve_network_interfaces": [
            card | {"name": "ens18", "addresses": [f"10.99.0.{number}/24"]},
            card | {"name": "ens19"},
            bridge | {"bridge_ports": ["ens19"]},
            vlan | {"addresses": [f"192.168.10.{number}/24"]},
        ],
        # Guests are only configuration on machines
        "pve_guest_images": [],
        "pve_guest_pairs": [],
        "pve_guest_defaults": {"memory": 256, "disk": "1G", "running": False},
        "pve_guests": [
            {"name": "build", "kind": "vm", "address": "192.168.30.80"},
            {"name": "postgres", "kind": "vm", "address": "192.168.30.70", "tags": ["database"]},
        ],
    }


def test_the_homelab_on_hardware() -> None:
    """With its VLANs, LVM and ZFS."""
    spec = {
        "backend": "metal",
        "installed": True,
        "zfs": True,
        "networks": {
            "installation": {"cidr": "10.99.0.0/24"},
            "lan": {"cidr": "10.98.0.0/24"},
            **{f"vlan{vlan}": {"cidr": f"192.168.{vlan}.0/24", "parent": "lan", "vlan": vlan} for vlan in VLANS},
        },
        "defaults": {
            "memory": "2G",
            "nics": [{"network": "installation", "address": "auto"}, {"network": "lan", "tagged": VLANS}],
            "disks": [{"size": "4G", "ssd": True}, {"size": "4G", "ssd": True}],
        },
        "nodes": SPECS["homelab"]["nodes"],
    }
    with Rack.running(parse_spec(spec, "the test", "example-homelab-metal")) as rack:
        for node in rack.spec.nodes:
            # as the installer leaves it
            disk = f"/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{node.name}-disk2"
            for command in (["vgcreate", "pve", disk], ["lvcreate", "--size", "3G", "--thinpool", "pve/data"]):
                rack.exec(node.name, command, check=True)
        play("homelab", rack, hardware(), WITHOUT_BACKUPS, WITHOUT_BACKUPS)
        seen = rack.exec("pve4", ["sh", "-c", SEEN], check=True, capture_output=True, text=True).stdout
        for part in (r"^tank\s+ONLINE$", r"data\s+thin,pool", "192.168.10.14/24", r"\b2-4094$", r"^Total votes:\s+5$"):
            assert re.search(part, seen, re.MULTILINE), seen
