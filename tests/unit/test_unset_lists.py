# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A list that the run does not see is not managed, and a variable that it does not know stops it."""

import pytest
import yaml
from ansible import template
from ansible.errors import AnsibleLookupError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError, Refused
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory import removed
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.presence import LISTS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Values
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import declarations
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from site_playbook import ROOT
from validate_in_process import judge

# As inside of the roles
DEFAULTS = SPECS.defaults
OVERRIDDEN = {name: "overridden" for name, one in SPECS.options.items() if "overridden" in one.get("choices", ())}
REPLACEMENTS = {
    "pve_ceph_config": "pve_ceph_settings",
    "pve_ha_watchdog": "pve_host_watchdog",
    "pve_mapping_config": "pve_mapping_resources",
    "pve_storage_config": "pve_storage_definitions",
}


def run(**variables):
    own = {"inventory_hostname": "pve1", "inventory_hostname_short": "pve1", "groups": {"pve": ["pve1"]}}
    play = {"ansible_play_hosts": ["pve1"], "ansible_play_hosts_all": ["pve1"]}
    return Run({**own, **play, **variables}, DataLoader())


def busy_modules(**variables):
    host = run(**variables).own
    config = {module: options for part in resources.OF_CLUSTER.values() for module, options in part(host).items()}
    return {name for name, runner in batch.runners(config).items() if not batch.is_idle(runner, config[name])}


def validated(tmp_path, variables, **options):
    own = {"ansible_host": "192.0.2.11", "pve_cluster_name": "test", **variables}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": own}}}))
    return judge(tmp_path / "hosts.yml", **options)


@pytest.mark.parametrize("defaults", [{}, DEFAULTS])
def test_no_list_of_objects_is_set_by_default(defaults):
    host = run(**defaults).own
    assert [name for name in (*LISTS, "pve_guests") if name in host.values] == []
    assert [kind for kind in declarations.KINDS if declarations.is_set(host, kind)] == []


@pytest.mark.parametrize("defaults", [{}, DEFAULTS])
def test_overridden_removes_nothing_without_a_list(defaults):
    assert busy_modules(**defaults | OVERRIDDEN) == set()


@pytest.mark.parametrize(
    ("variable", "modules"),
    [
        ("pve_storage_definitions", {"storage"}),
        ("pve_mapping_resources", {"hardware_mapping"}),
        ("pve_guests", {"vm", "container"}),
        ("pve_guest_vms", {"vm"}),
    ],
)
def test_empty_list_is_managed(variable, modules):
    assert busy_modules(**DEFAULTS | OVERRIDDEN | {variable: []}) == modules


def test_pve_guests_sets_the_state_of_both_kinds():
    host = run(pve_guests=[], pve_guest_state="deleted").own
    assert [declarations.state_of(host, kind) for kind in ("vm", "container")] == ["deleted", "deleted"]


def test_reference_to_a_list_that_is_not_set_is_no_empty_list():
    text = template.trust_as_template("{{ pve_guests }}")
    with pytest.raises(Refused, match="'pve_guests' is undefined"):
        Values("pve1", {**DEFAULTS, "pve_guest_vms": text}, DataLoader()).get("pve_guest_vms")


def refusal_of(variable):
    return f"pve1: {variable}: this variable has been removed. Rename it to `{REPLACEMENTS[variable]}`"


def test_each_removed_variable_has_a_replacement_that_exists():
    assert removed.REMOVED.keys() == REPLACEMENTS.keys()
    assert set(REPLACEMENTS.values()) <= SPECS.options.keys()
    assert REPLACEMENTS.keys().isdisjoint([*SPECS.options, *DEFAULTS])


@pytest.mark.parametrize("partial", [False, True])
@pytest.mark.parametrize("variable", REPLACEMENTS)
def test_playbooks_refuse_a_removed_variable(tmp_path, variable, partial):
    assert validated(tmp_path, {variable: []}, partial=partial).errors == [refusal_of(variable)]


@pytest.mark.parametrize("variable", REPLACEMENTS)
def test_roles_refuse_a_removed_variable(variable):
    inside_role = run(**DEFAULTS, **{variable: []})
    with pytest.raises(InputError, match=refusal_of(variable)):
        tasks.task(inside_role, "storage.shared")
    with pytest.raises(AnsibleLookupError, match=refusal_of(variable)):
        list(tasks.looked_up(["ceph"], inside_role.variables, DataLoader()))
    assert tasks.task(run(**DEFAULTS), "storage.shared").problems == []


@pytest.mark.slow
@pytest.mark.parametrize("reads_first", [False, True])
def test_each_role_refuses_removed_variables(play, tmp_path, reads_first):
    """Only the preflight checks connect before that, to read the hardware."""
    roles = sorted(role.name for role in (ROOT / "roles").iterdir() if (role.name == "pve_preflight") is reads_first)
    attempts = []
    for role in roles:
        attempt = {"include_role": {"name": f"baremetal.proxmox.{role}", "rolespec_validate": False}}
        keep = {"set_fact": {"refusals": f"{{{{ refusals | combine({{'{role}': ansible_failed_result | string}}) }}}}"}}
        attempts.append({"block": [attempt], "rescue": [keep]})
    save = {"content": "{{ refusals | to_json }}", "dest": str(tmp_path / "refusals")}
    attempts.append({"copy": save, "delegate_to": "localhost"})
    own = {"refusals": {}, "pve_cluster_name": "test", **{variable: [] for variable in REPLACEMENTS}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": {"pve1": own}}}))
    (tmp_path / "play.yml").write_text(yaml.safe_dump([{"hosts": "pve", "gather_facts": False, "tasks": attempts}]))
    ended = play(tmp_path / "hosts.yml", playbook=str(tmp_path / "play.yml"))
    assert (ended.code, ended.connected) == (0, reads_first), ended.output
    refusals = yaml.safe_load((tmp_path / "refusals").read_text())
    for variable in REPLACEMENTS:
        assert [role for role in roles if refusal_of(variable) not in refusals.get(role, "")] == []


@pytest.mark.parametrize(("variable", "replacement"), REPLACEMENTS.items())
def test_removed_variable_is_no_empty_list(variable, replacement):
    variables = DEFAULTS | OVERRIDDEN | {variable: []}
    assert replacement not in run(**variables).own.values
    assert busy_modules(**variables) == set()


@pytest.mark.parametrize("variable", ["pve_storage_defintions", "pve_storages", "pve_manage_ssh"])
def test_unknown_variable_stops_a_single_phase(tmp_path, variable):
    (error,) = validated(tmp_path, {variable: []}, partial=True).errors
    assert error.startswith(f"pve1: {variable}: unknown variable")


@pytest.mark.parametrize(
    "consent",
    [
        {"pve_recover_confirm": "pve1"},
        {"pve_accept_confirm": "test"},
        {"pve_install_confirm": "pve1"},
        {"pve_restore_replace": ["120 dns"]},
        {"pve_restore_confirm": "prod"},
    ],
)
def test_consent_is_only_valid_as_an_extra_variable(tmp_path, consent):
    (error,) = validated(tmp_path, consent).errors
    assert f"{next(iter(consent))}: only valid as an extra variable" in error
    assert validated(tmp_path, {}, extra=consent).errors == []


def test_absent_ceph_setting_requires_monitors(tmp_path):
    setting = {"who": "osd", "name": "osd_memory_target", "state": "absent"}
    errors = validated(tmp_path, {"pve_ceph_settings": [setting]}).errors
    assert any("pve_ceph_settings: pve_ceph_mons is required to remove" in error for error in errors)
