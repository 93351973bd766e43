"""What every playbook has to say for itself, whatever the site's own ansible.cfg says."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from site_playbook import Play

PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"
IMPORT = "ansible.builtin.import_playbook"
PLAYS = {
    f"{path.stem}: {play['name']}": play
    for path in sorted(PLAYBOOKS.glob("*.yml"))
    for play in yaml.safe_load(path.read_text())
    if "ansible.builtin.import_playbook" not in play
}


@pytest.mark.parametrize("play", PLAYS.values(), ids=PLAYS.keys())
def test_hosts_go_through_a_play_together(play: dict) -> None:
    """With strategy = free, all members of a cluster changed their network, or rebooted, at the same second."""
    assert play.get("strategy") == "ansible.builtin.linear"


def imports(name: str) -> list[tuple[str, dict]]:
    plays = yaml.safe_load((PLAYBOOKS / name).read_text())
    found = []
    for one in (one for one in plays if IMPORT in one):
        names = (
            [inner for inner, _variables in imports(one[IMPORT])]
            if one[IMPORT].startswith("restore_phases/")
            else [one[IMPORT]]
        )
        found += [(Path(name).name, one.get("vars", {})) for name in names]
    return found


def test_restore_has_the_phases_of_site() -> None:
    """A restore makes no plan, which packages.yml needs, and creates the resources of the guests before it restores them."""
    expected = [one for one in imports("site.yml") if one[0] not in ("compare.yml", "packages.yml")]
    resources = [name for name, _variables in expected].index("resources.yml")
    expected.insert(resources, ("resources.yml", {**expected[resources][1], "__pve_before_guests": True}))
    assert imports("restore.yml") == [*expected, ("record.yml", {})]
    assert all(IMPORT in one for one in yaml.safe_load((PLAYBOOKS / "site.yml").read_text()))


def test_guests_without_packages_and_pairs_cost_nothing(play: Play) -> None:
    run = play(PLAYBOOKS.parent / "tests" / "inventories" / "good" / "bonds.yml", playbook="guest_system.yml")
    assert (run.code, run.connected, "WARNING" in run.output) == (0, False, False), run.output


@pytest.mark.parametrize("limit", [("--limit", "pve1"), ()])
def test_extra_variables_for_one_host_need_a_limit(play: Play, tmp_path: Path, limit: tuple) -> None:
    (tmp_path / "hosts").write_text("[pve]\npve1 ansible_host=192.0.2.11\npve2 ansible_host=192.0.2.12\n")
    given = '{"pve_network_interfaces": [{"name": "eno1", "addresses": ["192.0.2.11/24"]}]}'
    run = play(tmp_path / "hosts", *limit, "-e", given, playbook="network.yml")
    assert run.connected == bool(limit), run.output


def test_no_directory_hides_a_playbook() -> None:
    """Ansible resolves baremetal.proxmox.NAME to a directory of that name before it tries NAME.yml."""
    assert [file.name for file in PLAYBOOKS.glob("*.yml") if file.with_suffix("").exists()] == []


def records(name):
    """Yield for each task whether it records the end of a run that is not part of site.yml."""
    for one in yaml.safe_load((PLAYBOOKS / name).read_text()):
        if IMPORT in one:
            yield from (ends and one.get("vars", {}).get("pve_history_end", True) for ends in records(one[IMPORT]))
        else:
            yield from ("baremetal.proxmox.history_record" in task for task in one.get("tasks", ()))


# These only read, or start work that a later phase completes
UNRECORDED = {f"{name}.yml" for name in ("validate", "compare", "preflight", "packages", "verify", "report")}
PHASES = sorted({name for name, _variables in imports("site.yml")} - UNRECORDED)


@pytest.mark.parametrize("name", [*PHASES, "guest.yml", "backup_server_recovery.yml", "upgrade.yml", "drill.yml"])
def test_only_the_last_task_records_the_end(name):
    *earlier, last = records(name)
    assert (any(earlier), last) == (False, True)


def list_tasks(name):
    return [task for play in yaml.safe_load((PLAYBOOKS / name).read_text()) for task in play.get("tasks", ())]


def list_included(tasks):
    """Return the role and its file, or None for another kind of task."""
    roles = [task.get("ansible.builtin.include_role") for task in tasks]
    return [role and (role["name"].rpartition(".")[2], role.get("tasks_from", "main")) for role in roles]


FOR_THE_CLUSTER = """
access alerts backup backup_server_guest ceph ceph_upgrade certificate datacenter drill firewall guest guest_template ha mapping
patch qdevice resources sdn security storage upgrade
"""


@pytest.mark.parametrize("name", FOR_THE_CLUSTER.split())
def test_hosts_that_have_not_joined_leave_before_the_work(name):
    """Otherwise, a standalone host that is listed first would get the objects of the cluster."""
    harmless = {"ansible.builtin.meta", "ansible.builtin.set_fact"}
    included = list_included(task for task in list_tasks(f"{name}.yml") if harmless.isdisjoint(task))
    first = next(one for one in included if one != ("pve_validate", "phase"))
    assert first == ("pve_validate", "joined" if name == "ceph_upgrade" else "members")


def test_an_upgrade_holds_the_cluster_from_its_search_to_its_last_node():
    """Also while it passes a node without updates, so that a second run cannot overtake it."""
    tasks = list_tasks("upgrade.yml")
    gates = {index: task for index, task in enumerate(tasks) if "baremetal.proxmox.cluster_gate" in task}
    states = [(task["baremetal.proxmox.cluster_gate"]["state"], "when" in task) for task in gates.values()]
    assert states == [("locked", False), ("unlocked", False)]
    work = [index for index, one in enumerate(list_included(tasks)) if one and one[0] == "pve_upgrade"]
    assert min(gates) < min(work) < max(work) < max(gates)
