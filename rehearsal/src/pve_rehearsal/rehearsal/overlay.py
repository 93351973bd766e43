# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A second source for the inventory, whose host_vars take the place of what the twin cannot have."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rehearsal import machine
from pve_rehearsal.rehearsal.addresses import login_address, parsed
from pve_rehearsal.rehearsal.interfaces import VARIABLE
from pve_rehearsal.rehearsal.model import Host, Note, Replaced

SSH_ARGS = "-o ControlMaster=auto -o ControlPersist=120s -o ServerAliveInterval=10 -o ServerAliveCountMax=60"
LOGIN = "login.yml"
# For real runs only
_PLAN = ("pve_plan_approved", "pve_plan_fail", "pve_plan_file", "pve_report_archive")


def login(rack_dir: Path) -> dict[str, Any]:
    """Under all names that Ansible has for them. The keys of the machines are known, those of new guests are not."""
    settings = (
        f'UserKnownHostsFile="{rack_dir}/known_hosts"',
        "GlobalKnownHostsFile=/dev/null",
        "StrictHostKeyChecking=accept-new",
        "IdentitiesOnly=yes",
    )
    common = shlex.join(["-F", "none", *(word for one in settings for word in ("-o", one))])
    return {
        **dict.fromkeys(("ansible_user", "ansible_ssh_user"), "root"),
        **dict.fromkeys(("ansible_port", "ansible_ssh_port"), 22),
        **dict.fromkeys(("ansible_private_key_file", "ansible_ssh_private_key_file"), str(rack_dir / "id_ed25519")),
        **dict.fromkeys(("ansible_password", "ansible_ssh_pass", "ansible_ssh_password", "ansible_ssh_extra_args"), ""),
        "ansible_ssh_args": SSH_ARGS,
        "ansible_ssh_common_args": common,
    }


def names(hosts: list[Host]) -> dict[str, str]:
    """What the controller has to resolve: {name: address}."""
    return {
        name: str(login_address(host))
        for host in hosts
        for name in ((host.name, host.others.get("ansible_host", "")) if host.group else ())
        if name.split() == [name] and not parsed(name) and name != "localhost"
    }


def _own(host: Host, rack_dir: Path) -> dict[str, Any]:
    found = login(rack_dir) | {name: None for name in _PLAN if name in host.given}
    found |= {"ansible_connection": "ssh", "ansible_python_interpreter": "/usr/bin/python3"}
    # ansible_host may be part of other values
    found["ansible_ssh_host"] = str(login_address(host))
    if host.group == "pve" and (items := machine.listed(host, "given")) != host.given.get(VARIABLE, []):
        found[VARIABLE] = items
    return found


def notes(hosts: list[Host]) -> Iterator[Note]:
    for host in filter(lambda one: one.group, hosts):
        yield from (Note(host.name, name, "is not set") for name in _PLAN if name in host.given)
        if (given := parsed(host.others.get("ansible_host"))) and given != login_address(host):
            yield Note(host.name, "ansible_host", f"the controller connects to {login_address(host)}")
        for name, usual in (("ansible_user", "root"), ("ansible_port", "22"), ("ansible_connection", "ssh")):
            if host.others.get(name, usual) != usual:
                yield Note(host.name, name, f"is {usual}")


class _Dumper(yaml.SafeDumper):
    def ignore_aliases(self, data: Any) -> bool:
        return True


def _text(dumper: _Dumper, text: str) -> yaml.ScalarNode:
    """Values have been templated once, and stay as they are."""
    tag = "!unsafe" if any(start in text for start in ("{{", "{%", "{#")) else "tag:yaml.org,2002:str"
    return dumper.represent_scalar(tag, text, style='"')


_Dumper.add_representer(str, _text)


def write(directory: Path, hosts: list[Host], replaced: Replaced, rack_dir: Path) -> None:
    """The source is the file `hosts.yml` in `directory`. LOGIN is for -e, so that no playbook overrides it."""
    files = {"hosts.yml": {"all": {}}, "group_vars/all.yml": login(rack_dir)}
    # Guests have arguments of their own
    files[LOGIN] = {name: value for name, value in login(rack_dir).items() if name != "ansible_ssh_args"}
    for host in hosts:
        found = _own(host, rack_dir) | replaced.variables.get(host.name, {}) if host.group else login(rack_dir)
        if stuck := sorted(found.keys() & set(host.extra) - files[LOGIN].keys()):
            raise RackError(f"{host.name}: {stuck[0]}: the twin has to replace it, so it cannot be in VARS")
        files[f"host_vars/{host.name}.yml"] = found
    for name, variables in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(yaml.dump(variables, Dumper=_Dumper, sort_keys=False, width=1 << 20))
