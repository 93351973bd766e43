# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the results of inventory_info on several hosts as the files of one inventory. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import yaml

from ...module_utils.definitions.kinds import split_list
from ...module_utils.gather import resources
from ...module_utils.host.options import map_variables
from ..common.yaml_quotes import choose_quotes

# Variables of the connection, which no host reports
CONNECTION = (
    "ansible_host", "ansible_port", "ansible_user", "ansible_connection", "ansible_python_interpreter",
    "ansible_ssh_private_key_file", "ansible_ssh_common_args", "ansible_ssh_extra_args", "ansible_ssh_executable",
    "ansible_control_path_dir", "ansible_become", "ansible_become_method", "ansible_become_user", "ansible_ssh_args",
)  # fmt: skip
CONNECTION_SECRETS = ("ansible_password", "ansible_ssh_pass", "ansible_ssh_password", "ansible_become_password")
# Lists of inventory names; the hosts report node names
_OF_HOSTS = ("pve_ceph_mons", "pve_ceph_mgrs", "pve_ceph_mds", "pve_ceph_rgw")
_NAMED_BY = {"pve": "pve_host", "pbs": "pbs_server"}
_NAMES = [f"{role}_{fact}" for role in _NAMED_BY.values() for fact in ("name", "domain", "address")]
_HOST_VARIABLES = (
    *_NAMES, "pve_network_interfaces", "pve_cluster_links", "pve_ceph_osds", "pve_datacenter_node_options",
    "pve_firewall_node_options", "pve_firewall_node_rules", "pve_storage_local", "pve_storage_datasets",
    "pve_storage_iscsi_logins", "pbs_server_interfaces", "pbs_server_disks",
)  # fmt: skip
# What inventory_info reports of a host and of its cluster. Any other variable could redirect other hosts or name files on the
# controller, so a host that reports one is not trusted.
_ANY = r"pve_ceph_(?:release|repository(?:_url)?)"
_REPORTED = {
    "host": re.compile(
        rf"pve_network_interfaces|pve_host_(?!keyring)[a-z_]+|pve_cluster_(?:name|links|votes)|pve_ceph_osds|{_ANY}"
        r"|pbs_server_(?:repository(?:_url)?|interfaces|disks|mounts)|pve_storage_local|pve_ceph_health_accept"
        rf"|{'|'.join(map_variables('pbs_server').values())}|pve_base_(?:proxy(?:_exceptions)?|ca_certificates)"
        r"|pve_alerts_(?:relay|syslog|watch(?:_interval)?|full_percent|backup_max_age)|pve_security_[a-z_]+"
        r"|pve_cluster_qdevice_address|pve_storage_(?:datasets|iscsi_logins)"
    ),
    "cluster": re.compile(
        rf"pve_ceph_(?:mons|mgrs|mds|rgw|mgr_modules|(?:cluster_)?network)|pve_ha_[a-z_]+|{_ANY}|pve_storage_shared"
        r"|pve_firewall_local_network_suffices|pve_guest_exclude_(?:tags|pools)"
    ),
}
_TABLES = {
    "host": {one.variable for part in ("node", "backup_server") for one in resources.of(part)},
    "cluster": {one.variable for part in ("cluster", "ceph") for one in resources.of(part)},
}
# The header of a template can choose other delimiters
_TEMPLATE = re.compile(r"\{[{%#]|^#jinja2:")
VAULT = "vault.yml.example"
HEADER = "# Gathered from the hosts by the playbook baremetal.proxmox.gather."


class Reference(str):
    """A template to write. Braces in any other text are literal."""


class _Dumper(yaml.SafeDumper):
    """Block style, with indented lists and literal blocks for several lines."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)

    def ignore_aliases(self, data: Any) -> bool:
        return True


def _text(dumper: yaml.SafeDumper, data: str) -> yaml.Node:
    if _TEMPLATE.search(data):
        return dumper.represent_scalar("!unsafe", data, style='"')
    if re.search("[\x85\u2028\u2029]", data):
        # line breaks for YAML, which only survive as escapes
        return dumper.represent_scalar("tag:yaml.org,2002:str", data, style='"')
    lines = data.split("\n")
    literal = len(lines) > 1 and not any(line != line.rstrip() for line in lines) and not data.startswith((" ", "\n"))
    return dumper.represent_scalar("tag:yaml.org,2002:str", data, style="|" if literal else choose_quotes(data))


def _reference(dumper: yaml.SafeDumper, data: Reference) -> yaml.Node:
    return dumper.represent_scalar("tag:yaml.org,2002:str", str(data), style='"')


_Dumper.add_representer(str, _text)
_Dumper.add_representer(Reference, _reference)


@dataclass
class Secret:
    """C(variable): its name in the vault; C(description): for the comment above it."""

    variable: str
    description: str


@dataclass
class _Group:
    """A group of the inventory: its hosts and their common variables."""

    name: str
    hosts: list[str]
    values: dict[str, Any] = field(default_factory=dict)
    secrets: list[Secret] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


@dataclass
class _Host:
    """The variables of one host."""

    values: dict[str, Any]
    notes: list[str]


@dataclass
class Machine:
    """The input for one host.

    found       RV(inventory) of inventory_info
    connection  variables of the connection; C(secret): names of those that are not written
    kept        variables to copy from the current inventory
    """

    name: str
    found: Mapping[str, Any]
    connection: Mapping[str, Any] = field(default_factory=dict)
    secret: Sequence[str] = ()
    kept: Mapping[str, Any] = field(default_factory=dict)


def _packages(machine: Machine) -> dict[str, list[str]]:
    """The packages that a node has for SDN complete the list of the current inventory, instead of replacing it."""
    kept, found = machine.kept.get("pve_host_packages"), machine.found["host"].get("pve_host_packages")
    if not (kept and found):
        return {}
    listed = split_list(kept)
    names = {re.split("[:=/]", name)[0] for name in listed}
    return {"pve_host_packages": [*listed, *(name for name in found if name not in names)]}


class Draft:
    """An inventory before it is written. C(groups): the hosts of each group. The first with a cluster provides its variables."""

    def __init__(self, groups: Mapping[str, Sequence[Machine]]) -> None:
        names = _VaultNames()
        self._own: dict[str, _Host] = {}
        self._groups = [_group(name, machines, names, self._own) for name, machines in groups.items() if machines]
        self._hosts = _hosts({machine.name: machine for some in groups.values() for machine in some}, self._groups)

    def owner(self, host: str, variable: str) -> _Host | _Group | None:
        """Where a host gets a variable from."""
        own = [self._own[host]] if host in self._own else []
        places: list[_Host | _Group] = [*own, *(group for group in self._groups if host in group.hosts)]
        return next((one for one in places if variable in one.values), None)

    def files(self, project: bool = False) -> dict[str, str]:
        """The contents by path."""
        made = {"hosts.yml": self._hosts}
        for group in self._groups:
            phases = _phases(group.values)
            for phase in dict.fromkeys([*phases, *(_phase(note.partition(":")[0]) for note in group.notes)]):
                about = [note for note in group.notes if _phase(note.partition(":")[0]) == phase]
                made[f"group_vars/{group.name}/{phase}.yml"] = _file(phases.get(phase, {}), about)
            if group.secrets:
                made[f"group_vars/{group.name}/{VAULT}"] = _vault(group, project)
        for host, one in sorted(self._own.items()):
            if one.values or one.notes:
                made[f"host_vars/{host}.yml"] = _file(one.values, one.notes)
        return made


def unexpected(found: Mapping[str, Any]) -> list[str]:
    """Reported variables that do not belong in an inventory."""
    return sorted(
        name
        for scope, form in _REPORTED.items()
        for name in map(str, found.get(scope) or {})
        if name not in _TABLES[scope] and not form.fullmatch(name)
    )


def notes(machine: Machine, scope: str) -> list[str]:
    return [note["text"] for note in machine.found["notes"] if note["scope"] == scope]


def _group(name: str, machines: Sequence[Machine], names: _VaultNames, own: dict[str, _Host]) -> _Group:
    group = _Group(name, [machine.name for machine in machines])
    hosts = {machine.found["name"].get("hostname"): machine.name for machine in machines}
    for machine in machines:
        if machine.name not in own:
            own[machine.name] = _Host(
                {**_name(machine), **machine.kept, **machine.found["host"], **_packages(machine)},
                notes(machine, "host"),
            )
            group.secrets += names.put(machine, "host", own[machine.name].values)
        if machine.found["cluster"] and not group.values:
            group.values = dict(machine.found["cluster"])
            group.secrets += names.put(machine, "cluster", group.values)
            group.notes += notes(machine, "cluster")
    for variable in _OF_HOSTS:
        known = group.values.get(variable, [])
        group.notes += [f"{variable}: {one} is not a host of this inventory" for one in known if one not in hosts]
        group.values |= {variable: [hosts[one] for one in known if one in hosts]} if known else {}
    common = _common([own[machine.name].values for machine in machines])
    group.values = {**group.values, **common}
    for machine in machines:
        mine = own[machine.name]
        mine.values = {variable: value for variable, value in mine.values.items() if variable not in common}
    return group


def _common(values: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Variables with the same value on all hosts, without those that belong to a host."""
    first, *others = values
    return {
        variable: value
        for variable, value in first.items()
        if variable not in _HOST_VARIABLES and all(variable in other and other[variable] == value for other in others)
    }


def _name(machine: Machine) -> dict[str, Any]:
    """Names and addresses that differ from the defaults of the roles (inventory name and C(ansible_host))."""
    about = machine.found["name"]
    short, _dot, domain = machine.name.partition(".")
    address = str(machine.connection.get("ansible_host", machine.name))
    real = [one for one in about.get("resolves_to", ()) if not one.startswith("127.") and one != "::1"]
    result = {}
    for role in [_NAMED_BY[product] for product in machine.found["products"]]:
        if about.get("hostname", short) != short:
            result[f"{role}_name"] = about["hostname"]
        if about.get("domain", domain) != domain:
            result[f"{role}_domain"] = about["domain"]
        if real and address not in real:
            result[f"{role}_address"] = real[0]
    return result


class _VaultNames:
    """Unique names of vault variables."""

    def __init__(self) -> None:
        self.taken: set[str] = set()

    def new(self, *words: str) -> str:
        base = "vault_" + "_".join(re.sub(r"[^a-z0-9]+", "_", word.lower()).strip("_") for word in words if word)
        name, number = base, 2
        while name in self.taken:
            name, number = f"{base}_{number}", number + 1
        self.taken.add(name)
        return name

    def put(self, machine: Machine, scope: str, variables: dict[str, Any]) -> list[Secret]:
        """Sets the secrets of a scope to references to the vault."""
        where = machine.name.partition(".")[0] if scope == "host" else ""
        made = []
        for secret in [one for one in machine.found["secrets"] if one["scope"] == scope]:
            item, table, option = secret["item"], secret["table"], secret["option"]
            name = self.new(where, table, item, option)
            value = variables[secret["variable"]]
            value = [dict(one) for one in value] if isinstance(value, list) else dict(value)
            target = value if secret["index"] is None else value[secret["index"]]
            # without a vault the option is omitted, and the secret stays unchanged
            target[option] = Reference("{{ " + name + " | default(omit) }}")
            variables[secret["variable"]] = value
            of = f"{table} '{item}'" if item else table
            made.append(Secret(name, f"{option} of {of}" + (f" on {machine.name}" if where else "")))
        return made


def _phase(variable: str) -> str:
    found = re.match(r"(?:pve|pbs)_([a-z0-9]+)", variable)
    return found[1] if found else "main"


def _phases(values: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    found: dict[str, dict[str, Any]] = {}
    for variable in values:
        found.setdefault(_phase(variable), {})[variable] = values[variable]
    return found


def _file(values: Mapping[str, Any], notes: Iterable[str] = ()) -> str:
    lines = ["---", HEADER]
    lines += [f"# Not included: {note}" for note in _one_line(notes)]
    parts = ["\n" + dump({variable: values[variable]}) for variable in values]
    return "\n".join(lines) + "\n" + "".join(parts)


def _one_line(notes: Iterable[str]) -> list[str]:
    """YAML refuses control characters, even in comments."""
    return ["".join(one if one.isprintable() else "?" for one in " ".join(note.split())) for note in notes]


def dump(value: Any) -> str:
    text: str = yaml.dump(
        value, Dumper=_Dumper, sort_keys=False, default_flow_style=False, allow_unicode=True, width=110
    )
    return text


def _hosts(machines: Mapping[str, Machine], groups: Sequence[_Group]) -> str:
    every = [machine.connection for machine in machines.values()]
    common = {
        name: value
        for name, value in every[0].items()
        if name != "ansible_host" and all(one.get(name) == value for one in every)
    }
    secret = sorted({name for machine in machines.values() for name in machine.secret})
    common |= {name: Reference("{{ vault_" + name + " }}") for name in secret}
    groups[0].secrets += [Secret(f"vault_{name}", f"{name} of the hosts") for name in secret]
    seen: set[str] = set()
    children: dict[str, Any] = {}
    for group in groups:
        hosts = {}
        for host in group.hosts:
            mine = {name: value for name, value in machines[host].connection.items() if name not in common}
            hosts[host] = mine if mine and host not in seen else None
            seen.add(host)
        children[group.name] = {"hosts": hosts}
    inventory = {"all": {**({"vars": common} if common else {}), "children": children}}
    return f"---\n{HEADER}\n" + dump(inventory).replace(": null\n", ":\n")


def _vault(group: _Group, project: bool) -> str:
    if project:
        advice = ["# Secrets are not gathered. Add these to ../all/secrets.yml, as README.md shows."]
    else:
        advice = [
            "# Secrets are not gathered. Copy this file to vault.yml, fill them in, and encrypt it:",
            "#   ansible-vault encrypt vault.yml",
        ]
    lines = ["---", *advice, "# Existing hosts keep their secrets without it. New or reinstalled hosts need them."]
    for one in sorted(group.secrets, key=lambda one: one.variable):
        lines += [f"# {line}" for line in _one_line([one.description, f"{one.variable}:"])]
    return "\n".join(lines) + "\n"
