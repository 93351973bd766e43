"""The same playbook again: it changes nothing and asks little. This takes the place of Molecule's own idempotence step."""

from __future__ import annotations

import re

from ansible_collections.baremetal.proxmox.tests.infra.run import ansible, raw
from ansible_collections.baremetal.proxmox.tests.infra.test_pair import ADDRESSES

# The most that a run without changes may cost. On each host, one execution reads it and one compares it. In a guest with packages
# or a shared address, one looks for Python and one does the rest.
EXECUTIONS = 2
# Guests cost a call each. Their health checks ask each node for its containers, its tasks and the volumes of some storages.
# The SDN zones that test_plan.py leaves cost one call on each node.
API_CALLS = 72


def api_calls() -> int:
    """Without those that the nodes make among themselves."""
    output = raw("pve", r"""grep -Ec '"peer": "(::1|127\.)' /var/log/pve-standin/requests.jsonl""")
    return sum(int(lines) for lines in re.findall(r"(?m)^(\d+)\r?$", output))


def test_it_changes_nothing_and_asks_little() -> None:
    before = api_calls()
    output = ansible("ansible-playbook", "playbooks/site.yml", "-vvv")
    calls = api_calls() - before
    recap = dict(re.findall(r"(?m)^(\S+) +: ok=\d+ +changed=(\d+) ", output))
    assert recap and set(recap.values()) == {"0"}, re.findall(r"(?m)^TASK .*\n(?:(?!TASK ).*\n)*?changed: .*", output)
    executions = re.findall(r"(?m)^<(\S+)> SSH: EXEC ssh ", output)
    counts = {host: executions.count(host) for host in set(executions)}
    assert counts.keys() > set(ADDRESSES.values())
    assert max(counts.values()) <= EXECUTIONS, counts
    assert 0 < calls <= API_CALLS, calls


def test_verification_passes_with_its_further_checks() -> None:
    """On its own, it also compares the disks, the realms and the record."""
    assert "Compare ZFS pools and OSDs" in ansible("ansible-playbook", "playbooks/verify.yml")
