# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: guests
short_description: Use the guests of a Proxmox VE cluster as hosts
version_added: 0.1.0
description:
  - Adds the running virtual machines and containers of a cluster to the inventory. Templates are always left out.
  - The name of the configuration file has to end in C(guests.yml) or C(guests.yaml).
  - Makes a single API request unless O(addresses) is set. The API user needs the role C(PVEAuditor) on C(/vms).
options:
  plugin:
    description: Name of this plugin.
    type: str
    required: true
    choices: [baremetal.proxmox.guests]
  addresses:
    description:
      - Where the plugin finds C(ansible_host), the first address of the first interface that has one. All addresses are in
        C(proxmox_addresses).
      - V(none) leaves it to DNS to resolve the names of the guests.
      - V(config) reads the fixed addresses of containers and cloud-init from the configuration of each guest.
      - V(agent) asks each running guest. Virtual machines need the QEMU guest agent. In Proxmox VE 8, the API user also needs the
        privilege C(VM.Monitor).
      - Guests without an address are listed in a warning.
    type: str
    choices: [none, config, agent]
    default: none
  hostname:
    description:
      - What guests are called in the inventory.
      - With V(name), the VMID is appended to names that several guests share, such as C(web-110), or that belong to a group.
      - With the others, the name of a host does not depend on other guests.
    type: str
    choices: [name, vmid, name-vmid]
    default: name
  include_stopped:
    description: Whether to include guests that are not running.
    type: bool
    default: false
  filters:
    description:
      - Jinja conditions. Only guests that meet all of them are included.
      - All variables of the guests can be used, except C(proxmox_addresses).
    type: list
    elements: str
    default: []
  keyed_groups:
    description:
      - Groups named after the values of variables. See P(ansible.builtin.constructed#inventory) for the format.
      - By default, there are groups such as C(tag_web), C(pool_prod), C(node_pve1), and C(type_qemu) or C(type_lxc).
    type: list
    elements: dict
    default:
      - {prefix: tag, key: proxmox_tags}
      - {prefix: pool, key: 'proxmox_pool or []'}
      - {prefix: node, key: proxmox_node}
      - {prefix: type, key: proxmox_type}
  api_host:
    description:
      - Address or name of a node.
      - If unset, the plugin connects to the machine it runs on, which has to be a node, as root.
    env: [{name: PROXMOX_API_HOST}]
  api_port: {env: [{name: PROXMOX_API_PORT}]}
  api_user: {env: [{name: PROXMOX_API_USER}]}
  api_password: {env: [{name: PROXMOX_API_PASSWORD}]}
  api_token_id: {env: [{name: PROXMOX_API_TOKEN_ID}]}
  api_token_secret: {env: [{name: PROXMOX_API_TOKEN_SECRET}]}
  api_ca_path: {env: [{name: PROXMOX_API_CA_PATH}]}
  api_fingerprint: {env: [{name: PROXMOX_API_FINGERPRINT}]}
  validate_certs: {env: [{name: PROXMOX_VALIDATE_CERTS}]}
  api_timeout: {env: [{name: PROXMOX_API_TIMEOUT}]}
extends_documentation_fragment:
  - baremetal.proxmox.connection
  - constructed
  - inventory_cache
notes:
  - "Hosts have the variables C(proxmox_vmid), C(proxmox_name), C(proxmox_type) (V(qemu) or V(lxc)), C(proxmox_node),
    C(proxmox_status), C(proxmox_pool), the list C(proxmox_tags), and with O(addresses) the list C(proxmox_addresses)."
  - Proxmox VE updates the status of guests every 10 seconds.
  - With O(addresses=agent), the guest itself decides to which address Ansible connects. Keep checking SSH host keys.
seealso:
  - module: baremetal.proxmox.vm
  - module: baremetal.proxmox.container
"""

EXAMPLES = r"""
# lab.guests.yml, with the secret in the environment variable PROXMOX_API_TOKEN_SECRET
plugin: baremetal.proxmox.guests
api_host: pve1.example.org
api_token_id: ansible@pve!inventory
addresses: agent

---
# Only production, including stopped guests, connected to by the address in the management network
plugin: baremetal.proxmox.guests
api_host: pve1.example.org
api_token_id: ansible@pve!inventory
addresses: config
include_stopped: true
filters:
  - proxmox_pool == 'prod'
  - "'manual' not in proxmox_tags"
compose:
  ansible_host: proxmox_addresses | select('match', '10[.]20[.]') | first
  ansible_user: "'admin' if proxmox_type == 'qemu' else 'root'"
groups:
  databases: inventory_hostname is match('db')
"""

from collections.abc import Collection, Iterable
from contextlib import closing
from functools import cached_property
from math import inf
from typing import Any

from ansible import constants as C
from ansible.errors import AnsibleParserError
from ansible.inventory.data import InventoryData
from ansible.plugins.inventory import BaseInventoryPlugin, Cacheable, Constructable

from ..module_utils.api.client import CONNECTION_SPEC, Client, asking
from ..module_utils.core.errors import InputError, ProxmoxError
from ..module_utils.core.findings import first_of
from ..plugin_utils.guests import discovery as guests

# Seconds for one question about one guest. Proxmox VE gives up on a guest agent after 8.
TIMEOUT = 10
# Guests that a warning lists
SHOWN = 8


def _some(names: Collection[Any]) -> str:
    return first_of(sorted(names), SHOWN)


class InventoryModule(BaseInventoryPlugin, Constructable, Cacheable):
    NAME = "baremetal.proxmox.guests"

    def verify_file(self, path: str) -> bool:
        return super().verify_file(path) and path.endswith(("guests.yml", "guests.yaml"))

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        super().parse(inventory, loader, path, cache)
        if unknown := set(self._read_config_data(path)) - set(self.option_definitions):
            raise AnsibleParserError(f"{min(map(str, unknown))}: unknown option.")
        key, caching, source = self.get_cache_key(path), self.get_option("cache"), self.get_option("addresses")
        try:
            known = dict(self._cache[key]) if caching and cache else {}
        except KeyError:
            known = {}
        try:
            if "guests" not in known:
                known["guests"] = self._guests()
            rows = [row for row in known["guests"] if self._included(row)]
            if source != "none":
                known[source] = self._addresses(source, rows, known.get(source, {}))
        except ProxmoxError as error:
            # with a cause, Ansible shows the sentence several times
            raise AnsibleParserError(str(error)) from None
        if caching:
            self._cache[key] = known
        hosts = {row["vmid"]: self._variables(row, known.get(source)) for row in rows}
        names = self._names(known["guests"], hosts)
        for vmid, variables in hosts.items():
            self._add(names[vmid], variables)

    # -- what the cluster says

    def _guests(self) -> list[guests.Row]:
        with closing(self._connect()) as client:
            rows, failures = guests.listed(client, lambda: self._connect(TIMEOUT))
        self._warn("Left out, because their status is unknown", failures)
        if not rows and not failures:
            # Proxmox VE leaves out what a user may not see, and answers without an error
            self.display.warning(
                f"Found no guests. If there are any, {asking(self._connection)} needs VM.Audit on /vms."
            )
        return rows

    def _addresses(self, source: str, rows: list[guests.Row], known: dict[str, list[str]]) -> dict[str, list[str]]:
        """By VMID, which is a text in the cache. Asks for those that are not known yet."""
        running = [row for row in rows if source == "config" or row["status"] == "running"]
        new = [row for row in running if str(row["vmid"]) not in known]
        found, failures = guests.ask(lambda: self._connect(TIMEOUT), new, guests.SOURCES[source])
        if without := [vmid for vmid, addresses in found.items() if not addresses]:
            failures["none found"] = without
        self._warn("Guests without an address", failures)
        return {**known, **{str(row["vmid"]): found.get(row["vmid"], []) for row in new}}

    @cached_property
    def _connection(self) -> dict[str, Any]:
        return {name: self.templar.template(self.get_option(name)) for name in CONNECTION_SPEC}

    def _connect(self, timeout: float = inf) -> Client:
        client = Client.from_options({**self._connection, "api_timeout": min(timeout, self._connection["api_timeout"])})
        if not client.installed:
            raise InputError("api_host: required, because this machine is not a Proxmox VE node.")
        return client

    def _warn(self, what: str, failures: guests.Failures) -> None:
        if failures:
            reasons = (f"{_some(vmids)} ({reason})" for reason, vmids in failures.items())
            self.display.warning(f"{what}: {'; '.join(reasons)}")

    # -- what the inventory gets

    def _included(self, row: guests.Row) -> bool:
        if row["status"] != "running" and not self.get_option("include_stopped"):
            return False
        variables = guests.variables(row)
        for condition in self.get_option("filters"):
            try:
                if not self._compose(condition, variables):
                    return False
            except Exception as error:
                raise AnsibleParserError(f"filters: {condition}: {error}") from None
        return True

    def _variables(self, row: guests.Row, addresses: dict[str, list[str]] | None) -> dict[str, Any]:
        variables = guests.variables(row)
        if addresses is not None:
            variables["proxmox_addresses"] = addresses.get(str(row["vmid"]), [])
            if variables["proxmox_addresses"]:
                variables["ansible_host"] = variables["proxmox_addresses"][0]
        return variables

    def _names(self, rows: Iterable[guests.Row], hosts: dict[int, dict[str, Any]]) -> dict[int, str]:
        """Those of guests that are left out count, too: a name never changes hands when one starts and another one stops."""
        form = {"name": "{name}", "vmid": "{vmid}", "name-vmid": "{name}-{vmid}"}[self.get_option("hostname")]
        names = {row["vmid"]: form.format_map(row) for row in rows}
        result = guests.unique(names, {*self.inventory.groups, *self._groups(hosts), *C.LOCALHOST})
        if renamed := [result[vmid] for vmid in hosts if result[vmid] != names[vmid]]:
            self.display.warning(
                f"The VMID was appended to names that several guests share or that belong to a group: {_some(renamed)}"
            )
        return result

    def _groups(self, hosts: dict[int, dict[str, Any]]) -> set[str]:
        """The groups that the options make. Ansible takes a host with such a name for the group."""
        inventory, self.inventory = self.inventory, InventoryData()
        try:
            for vmid, variables in hosts.items():
                # no group has a hyphen
                self._add(f"{variables['proxmox_name']}-{vmid}", variables)
            return {*self.inventory.groups, *self.get_option("groups")}
        finally:
            self.inventory = inventory

    def _add(self, host: str, variables: dict[str, Any]) -> None:
        self.inventory.add_host(host)
        for name, value in variables.items():
            self.inventory.set_variable(host, name, value)
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), self.inventory.get_host(host).get_vars(), host, strict)
        self._add_host_to_composed_groups(self.get_option("groups"), {}, host, strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), {}, host, strict)
