# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of each host, templated on the controller."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible.template import Templar

from ...module_utils.core import deprecated
from ...module_utils.core.findings import Finding, did_you_mean
from ...module_utils.core.masking import masked
from ...module_utils.resources.all import RESOURCES
from ..findings import HIDDEN, Place, looks_secret
from .specs import NOTHING, Checker, Specs, nullable, summary

# Ansible's types of a single encrypted value, up to 2.18 and from 2.19 on
_VAULTED = frozenset({"AnsibleVaultEncryptedUnicode", "EncryptedString"})


@dataclass
class Host:
    """One host. C(values): checked and converted, including role defaults; C(given): variables that the inventory sets.

    C(broken): variables with a finding. C(networks): the valid declared networks, by name.
    """

    name: str
    values: dict[str, Any] = field(default_factory=dict)
    given: frozenset[str] = frozenset()
    broken: frozenset[str] = frozenset()
    connection: Mapping[str, Any] = field(default_factory=dict)
    networks: dict[str, Any] = field(default_factory=dict)

    def get(self, variable: str, default: Any = None) -> Any:
        value = self.values.get(variable)
        return default if value is None else value

    def items(self, variable: str) -> Iterator[tuple[Place, Any]]:
        """The valid items of a list, each with its place."""
        for index, item in enumerate(self.get(variable, ())):
            if item is not None:
                yield self.place(variable).item(index), item

    def place(self, variable: str) -> Place:
        return Place(self.name, variable, looks_secret(variable))


@dataclass
class Inventory:
    """The hosts that the playbooks target, in order. C(pattern): selects them.

    C(servers): backup servers, which may be among them. C(everyone): the names of all hosts of the inventory.
    """

    pattern: str
    hosts: dict[str, Host]
    specs: Specs
    skipped: frozenset[str] = frozenset()
    servers: dict[str, Host] = field(default_factory=dict)
    everyone: frozenset[str] = frozenset()

    def __iter__(self) -> Iterator[Host]:
        return iter(self.hosts.values())

    def __len__(self) -> int:
        return len(self.hosts)

    def all(self) -> list[Host]:
        return list({**self.hosts, **self.servers}.values())


def plain(value: Any) -> Any:
    """Without the types in which Ansible wraps values. Decrypts single encrypted values."""
    if isinstance(value, Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [plain(item) for item in value]
    if value is None or isinstance(value, (bool, int, float)):
        return value
    return str.__str__(value) if isinstance(value, str) else str(value)


def without(value: Any, omit: Any) -> Any:
    """Without C(omit) in lists and dictionaries, as Ansible passes options to a module."""
    if not isinstance(omit, str):
        # since ansible-core 2.19, templating leaves it out
        return value
    if isinstance(value, dict):
        return {key: without(item, omit) for key, item in value.items() if item != omit}
    return [without(item, omit) for item in value if item != omit] if isinstance(value, list) else value


def _vaulted(value: Any) -> Iterator[Any]:
    if type(value).__name__ in _VAULTED:
        yield value
    elif isinstance(value, Mapping):
        for item in value.values():
            yield from _vaulted(item)
    elif isinstance(value, (list, tuple)):
        for item in value:
            yield from _vaulted(item)


class Reader:
    """Reads hosts one by one, and collects findings and secrets."""

    def __init__(self, specs: Specs, loader: Any, common: Mapping[str, Any], skipped: Iterable[str] = ()) -> None:
        """C(common): variables that Ansible sets in a play. C(skipped): roles that this run skips."""
        self.specs = specs
        self.loader = loader
        self.common = common
        self.skipped = frozenset(skipped)
        self.findings: list[Finding] = []
        self.secrets: set[str] = set()

    def host(self, name: str, variables: Mapping[str, Any]) -> Host:
        """C(variables): from the inventory and the command line, not templated yet."""
        templar = Templar(loader=self.loader, variables={**self.specs.defaults, **self.common, **variables})
        self._note_vaulted(variables)
        checker, defaults = Checker(), Checker()
        given = frozenset(variable for variable in self.specs.options if variable in variables)
        values: dict[str, Any] = {}
        broken = set()
        for variable, option in self.specs.options.items():
            place = Place(name, "").inside(variable, option)
            if variable not in variables and variable not in self.specs.defaults:
                if option.get("required") and self.specs.roles[variable] not in self.skipped:
                    checker.findings.append(place.finding("required", summary(option)))
                continue
            try:
                written = variables[variable] if variable in variables else self.specs.defaults[variable]
                value = without(plain(templar.template(written)), self.common.get("omit"))
            except Exception as error:  # any error of a template or a vault is a finding
                finding = replace(place.finding(f"templating failed: {_reason(error)}"), pending=True)
                (checker if variable in given else defaults).findings.append(finding)
                broken.add(variable)
                continue
            self._note_secret(place, option, value)
            if value is None and nullable(option):
                continue
            judge = checker if variable in given else defaults
            before = len(judge.findings)
            result = judge.value(place, option, value)
            if result is not NOTHING:
                values[variable] = result
            if len(judge.findings) > before:
                broken.add(variable)
        # a default that depends on a broken variable adds nothing
        self.findings += checker.findings or defaults.findings
        return Host(name, values, given, frozenset(broken), self._connection(templar, variables))

    @staticmethod
    def _connection(templar: Templar, variables: Mapping[str, Any]) -> dict[str, Any]:
        result = {}
        for variable in ("ansible_host", "ansible_port"):
            try:
                result[variable] = plain(templar.template(variables.get(variable)))
            except Exception:  # reported where it is used
                result[variable] = None
        return result

    def _note_vaulted(self, variables: Mapping[str, Any]) -> None:
        for value in (item for name, item in variables.items() if name not in self.common for item in _vaulted(item)):
            try:
                self._keep_secret(str(value))
            except Exception:  # without its key it cannot be shown either, and is reported where it is used
                continue

    def _note_secret(self, place: Place, option: Mapping[str, Any], value: Any) -> None:
        if place.secret and not isinstance(value, (dict, list)):
            self._keep_secret(str(value))
        elif isinstance(value, dict):
            for key, item in value.items():
                inner = (option.get("options") or {}).get(key, {})
                self._note_secret(place.inside(key, inner), inner, item)
        elif isinstance(value, list):
            for item in value:
                self._note_secret(place, option, item)

    def _keep_secret(self, text: str) -> None:
        if text:
            self.secrets.add(text)

    def without_secrets(self, findings: Sequence[Finding]) -> list[Finding]:
        """The last step before anything is shown: masks every value that was read as a secret."""
        return [
            replace(
                finding, **{name: masked(getattr(finding, name), self.secrets, HIDDEN) for name in ("problem", "hint")}
            )
            for finding in findings
        ]


def _reason(error: BaseException) -> str:
    """Ansible's error message on one line."""
    text = " ".join(str(getattr(error, "message", None) or error).split())
    return text.rstrip(".") or type(error).__name__


# What the role lae.proxmox calls the same thing, apart from the lists of resources (docs/lae-proxmox.md)
LAE = {
    "pve_ceph_enabled": "pve_ceph_mons",
    "pve_ceph_mds_group": "pve_ceph_mds",
    "pve_ceph_mgr_group": "pve_ceph_mgrs",
    "pve_ceph_mon_group": "pve_ceph_mons",
    "pve_ceph_repository_line": "pve_ceph_repository",
    "pve_cluster_addr0": "pve_cluster_links",
    "pve_cluster_addr1": "pve_cluster_links",
    "pve_cluster_clustername": "pve_cluster_name",
    "pve_cluster_enabled": "pve_cluster_name",
    "pve_cluster_ha_groups": "pve_ha_placement",
    "pve_domains_cfg": "pve_access_realms",
    "pve_extra_packages": "pve_host_packages",
    "pve_group": "pve_hosts",
    "pve_pcie_passthrough_enabled": "pve_host_cmdline",
    "pve_pools": "pve_access_pools",
    "pve_reboot_on_kernel_update": "pve_host_reboot",
    "pve_repository": "pve_host_repository",
    "pve_repository_line": "pve_host_repository",
    "pve_ssl_certificate": "pve_certificate_pem",
    "pve_ssl_private_key": "pve_certificate_key",
    "pve_watchdog": "pve_host_watchdog",
    "pve_zfs_create_volumes": "pve_storage_local",
}


def other_names() -> dict[str, str]:
    """Variables of other collections and what they are called here."""
    return {**LAE, **{peer: one.variable for one in RESOURCES for peer in one.peers if one.variable}}


def unknown_variables(name: str, variables: Iterable[str], specs: Specs, prefixes: Sequence[str]) -> Iterator[Finding]:
    """Variables with a prefix of the collection that no role reads."""
    others = other_names()
    known = {*specs.options, *deprecated.VARIABLES, *deprecated.RESULTS, *deprecated.RESULTS.values()}
    for variable in variables:
        if variable in others:
            yield Finding(variable, f"unknown variable (did you mean `{others[variable]}`?)", host=name, pending=True)
        elif variable.startswith(tuple(prefixes)) and variable not in known:
            yield Finding(variable, f"unknown variable{did_you_mean(variable, specs.options)}", host=name, pending=True)
