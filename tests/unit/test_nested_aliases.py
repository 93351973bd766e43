# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Twelve lines of YAML can stand for 9 ** 12 values. Nothing may expand them."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks import vaults
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.raw import is_vaulted
from validate_in_process import judge

LEVELS = 12
NESTED = "level0: &level0 [tree]\n" + "".join(
    f"level{number + 1}: &level{number + 1} [{', '.join([f'*level{number}'] * 9)}]\n" for number in range(LEVELS)
)
TOP = f"level{LEVELS}"


def write(directory, text, group="all"):
    hosts = "[pve]\npve1 ansible_host=192.0.2.11\n[pve:vars]\npve_cluster_name=test\n[other]\nweb1\n"
    (directory / "hosts.ini").write_text(hosts)
    (directory / "group_vars").mkdir()
    (directory / f"group_vars/{group}.yml").write_text(NESTED + text)
    return directory / "hosts.ini"


@pytest.mark.parametrize(("text", "code"), [("", 0), (f"pve_host_packages: *{TOP}", 2)])
def test_playbook_ends_with_the_callback_of_the_project(play, tmp_path, text, code):
    run = play(write(tmp_path, text), playbook="validate.yml", ANSIBLE_STDOUT_CALLBACK="baremetal.proxmox.phases")
    assert run.code == code, run.output
    assert ("exceeds the limit of 2000000 values" in run.output) == bool(code)


@pytest.mark.parametrize(
    "text",
    [
        f"pve_host_packages: '{{{{ {TOP} }}}}'",
        f"between: {{key: '{{{{ {TOP} }}}}'}}\npve_host_sysctl: '{{{{ between }}}}'",
        # the default of pve_ceph_mgrs refers to it
        f"pve_ceph_mons: *{TOP}",
    ],
)
def test_template_that_leads_to_them_is_refused(tmp_path, text):
    errors = judge(write(tmp_path, text)).errors
    assert any("exceeds the limit of 2000000 values" in error for error in errors)


def test_template_may_refer_to_a_few_levels(tmp_path):
    assert judge(write(tmp_path, "pve_host_packages: '{{ level3 | flatten | unique }}'")).errors == []


def test_search_for_the_users_of_a_misplaced_variable(tmp_path):
    verdict = judge(write(tmp_path, f"pve_host_swappiness: 1\npbs_other: *{TOP}", "other"))
    assert any("pve_host_swappiness: ignored" in str(finding) for finding in verdict.findings)


def test_search_for_secrets_of_hooks():
    value = ["x"]
    for _level in range(LEVELS):
        value = [value] * 9
    assert (is_vaulted(value), list(vaults.texts_in(value))) == (False, ["x"])
