"""Drift in every phase: plan.yml names all of it and writes nothing, and site.yml does exactly what was approved."""

from __future__ import annotations

import json
import os
import random
import re
from pathlib import Path

import logging_hooks
import plan_lines
import pytest
from ansible_collections.baremetal.proxmox.tests.infra.run import ansible, raw
from pve_rehearsal.rack.rack import Rack

SEED = int(os.environ.get("DRIFT_SEED", "1"))
NODES = ("pve1", "pve2", "pve3")
OWN_CERTIFICATE = "cd /etc/pve/local; cp pve-ssl.key pveproxy-ssl.key; cp pve-ssl.pem pveproxy-ssl.pem"
# What the plan has to say, the hosts to choose from, and the command. No later step depends on these, so most steps are skipped.
SETTINGS = [
    # first, because the nodes reload their networks in the background
    (
        "outer: mtu",
        NODES,
        "pvesh create /cluster/sdn/zones --zone outer --type simple --mtu 1300; pvesh set /cluster/sdn",
    ),
    ("branch: cidr", NODES, "pvesh create /cluster/firewall/aliases --name branch --cidr 203.0.113.0/24"),
    ("keyboard", NODES, "pvesh set /cluster/options --keyboard en-us"),
    ("create user alice@pve", NODES, "pvesh delete /access/users/alice@pve"),
    ("group operators", NODES, "pvesh set /access/groups/operators --comment other"),
    ("role Operator", NODES, "pvesh set /access/roles/Operator --privs VM.Audit"),
    ("create acl", NODES, "pvesh set /access/acl --path /vms --groups operators --roles Operator --delete 1"),
    ("storage guests", NODES, "pvesh set /storage/guests --content images"),
    ("storage backup", NODES, "pvesh delete /storage/backup"),
    ("licence", NODES, "pvesh delete /cluster/mapping/usb/licence"),
    ("trouble", NODES, "pvesh delete /cluster/notifications/matchers/trouble"),
    ("vm:111", NODES, "pvesh delete /cluster/ha/resources/vm:111"),
    ("backup_job weekly", NODES, "pvesh delete /cluster/backup/weekly"),
    ("container 120: memory", ["pve1"], "pvesh set /nodes/pve1/lxc/120/config --memory 300"),
    ("description", NODES, "pvesh set /nodes/$(hostname)/config --description other"),
    ("modules-load.d", NODES, "rm /etc/modules-load.d/baremetal-proxmox.conf"),
    ("proxmox.sources", NODES, "rm /etc/apt/sources.list.d/proxmox.sources"),
    ("pve-host.gpg", NODES, "rm /etc/apt/keyrings/pve-host.gpg"),
    ("60baremetal-proxmox", NODES, "rm /etc/apt/apt.conf.d/60baremetal-proxmox"),
    ("localtime", NODES, "ln -sf /usr/share/zoneinfo/UTC /etc/localtime"),
    ("sysctl.d", NODES, "rm /etc/sysctl.d/zz-baremetal-proxmox.conf"),
    ("enable corosync", NODES, "systemctl disable corosync"),
    ("enable pveproxy", NODES, "systemctl disable pveproxy"),
    ("enable pve-ha-lrm", NODES, "systemctl disable pve-ha-lrm"),
    ("remove the certificate", NODES, OWN_CERTIFICATE),
    ("osd_memory_target", NODES, "ceph config rm osd osd_memory_target"),
    ("install unbound", ["pve1"], "pct exec 120 -- /bin/sh -lc 'dpkg --remove unbound'"),
    ("keepalived.conf", ["pve1"], "pct exec 120 -- /bin/sh -c 'echo >> /etc/keepalived/keepalived.conf'"),
]
# After these, all later steps run. They also do after a hook, so the hooks are tested in the same run.
FOUNDATIONS = [
    ("the network", NODES, r"sed -i 's/^iface \(\S*\) inet manual/auto \1\n&/' /etc/network/interfaces"),
    ("host name", NODES, 'sed -i "/ $(hostname)$/d" /etc/hosts'),
    ("install chrony", NODES, "apt-get remove --yes chrony"),
    ("start pvestatd", NODES, "systemctl stop pvestatd"),
    ("start pvescheduler", NODES, "systemctl stop pvescheduler"),
    ("start mnt-pve-scratch.mount", ["pve3"], "systemctl stop mnt-pve-scratch.mount"),
    ("finish cluster_links", NODES, "cd /etc/pve; cat corosync.conf > priv/corosync.conf.before-link-change"),
    ("ceph_pool vms", NODES, "ceph osd pool set vms min_size 1"),
    ("pbs_verify_job weekly", ["pbs1"], "rm /etc/proxmox-backup/verification.cfg"),
]
# The inventory of the rack says nothing about these phases
MORE = {
    "pve_certificate_absent": True,
    "pve_firewall_aliases": [{"name": "office", "cidr": "192.0.2.0/24"}, {"name": "branch", "cidr": "198.51.100.0/24"}],
    "pve_sdn_zones": [{"zone": "inner", "type": "simple"}, {"zone": "outer", "type": "simple", "mtu": 1400}],
}
ROUNDS = [SETTINGS, FOUNDATIONS] if os.environ["RACK_RELEASE"] == "trixie" else [SETTINGS + FOUNDATIONS]


def state() -> list[str]:
    """What a run could write: the files, and the requests to the API that are no questions."""
    # The HA managers write their status all the time
    files = (
        "find /etc /var/lib/baremetal-proxmox -type f ! -path '/etc/pve/.*' ! -name '*_status*' -exec sha256sum {} +"
    )
    writes = 'grep -v \'"method": *"GET"\' /var/log/pve-standin/requests.jsonl | grep -vc access/ticket'
    # The hosts answer in any order
    return sorted(re.split(r"(?m)^(?=\S+ \| CHANGED)", raw("all", f"{files} 2>/dev/null | sort; {writes}; true")))


def play(name: str, **variables) -> str:
    given = json.dumps(MORE | variables, default=str)
    return ansible("ansible-playbook", f"playbooks/{name}.yml", "-e", given, callback=plan_lines.CALLBACK)


def plan(file: Path, **variables) -> list[tuple[str, str]]:
    print(play("plan", pve_plan_file=file, **variables))
    return plan_lines.of_plan(file)


def without_hooks(lines: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Their lines have paths, at which a run wraps them."""
    return [(host, what) for host, what in lines if what.split()[0] != "run"]


@pytest.mark.parametrize("drift", ROUNDS)
def test_the_plan_is_what_the_run_does(tmp_path: Path, drift: list) -> None:
    choice, rack = random.Random(SEED).choice, Rack.find()
    for _text, hosts, command in drift:
        done = rack.exec(choice(hosts), ["sh", "-ec", command], capture_output=True, text=True)
        assert done.returncode == 0, (command, done.stdout, done.stderr)
    before, file, short = state(), tmp_path / "plan.json", tmp_path / "short.json"
    log = tmp_path / "hooks.log"
    hooks = {"pve_task_hooks": logging_hooks.write(log)} if drift is FOUNDATIONS else {}
    planned = plan(file, **hooks)
    assert [text for text, _hosts, _command in drift if not any(text in what for _host, what in planned)] == []
    if drift is SETTINGS:
        short.write_text(json.dumps([one for one in json.loads(file.read_text()) if "alice" not in one["change"]]))
        with pytest.raises(AssertionError, match=r"(?s)pve_plan_approved.*alice@pve"):
            play("site", pve_plan_approved=short)
    assert state() == before and not log.exists()

    output = play("site", pve_plan_approved=file, **hooks)
    print(output)
    assert without_hooks(plan_lines.of_run(output)) == without_hooks(plan_lines.as_shown(planned))
    if hooks:
        places = logging_hooks.list_planned(file)
        assert (list(dict(places)), dict(places)["before", "backup_server"]) == (logging_hooks.PLACES, {"pbs1"})
        assert logging_hooks.list_runs(log) == places
    assert plan(file) == []
