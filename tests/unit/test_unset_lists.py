# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A list that the run does not see is not managed, and a variable that it does not know stops it."""

import pytest
import yaml
from ansible import template
from ansible.errors import AnsibleLookupError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import batch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases import declarations, resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation import removed
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.presence import LISTS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.values import SPECS, Values
from validate_in_process import judge

# As inside of the roles
DEFAULTS = {**SPECS.defaults, **SPECS.referable}
OVERRIDDEN = {name: "overridden" for name, one in SPECS.options.items() if "overridden" in one.get("choices", ())}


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
        ("pve_storage_config", {"storage"}),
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


def test_template_may_refer_to_a_list_that_is_not_set():
    text = template.trust_as_template("{{ pve_ceph_pools + pve_guests + pve_storage_definitions }}")
    assert Values("pve1", {"pve_host_packages": text}, DataLoader())["pve_host_packages"] == []


@pytest.fixture
def removed_variable(monkeypatch):
    monkeypatch.setitem(removed.REMOVED, "pve_storage_list", "Rename it to `pve_storage_definitions`")
    return "pve1: pve_storage_list: this variable has been removed. Rename it to `pve_storage_definitions`"


@pytest.mark.parametrize("partial", [False, True])
def test_playbooks_refuse_a_removed_variable(tmp_path, removed_variable, partial):
    assert validated(tmp_path, {"pve_storage_list": []}, partial=partial).errors == [removed_variable]


def test_roles_refuse_a_removed_variable(removed_variable):
    with pytest.raises(InputError, match=removed_variable):
        tasks.task(run(pve_storage_list=[]), "storage.shared")
    with pytest.raises(AnsibleLookupError, match=removed_variable):
        list(tasks.looked_up(["ceph"], run(pve_storage_list=[]).variables, DataLoader()))
    assert tasks.task(run(), "storage.shared").problems == []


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
