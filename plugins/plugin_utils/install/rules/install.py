# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Machines that C(playbooks/install.yml) installs: those with a BMC, or with a method that needs none."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.security.keys import login_problem, public_key
from ...inventory.inventory import Host, Inventory
from .. import answer as install_answer
from .. import controller, methods
from ..disk_filter import also_selected
from ..images import PBS, PVE

BMC = "pve_install_bmc_address"


def machines(inventory: Inventory) -> Iterator[Finding]:
    for host in _installed(inventory):
        for name in ("pve_install_bmc_username", "pve_install_bmc_password"):
            if host.get(BMC) is not None and not host.get(name) and name not in host.broken:
                yield host.place(name).finding(f"required with {BMC}")
        product = PVE if host.name in inventory.hosts else PBS
        if not host.get(product.iso) and not host.get(product.media):
            problem = f"required: the ISO image of {product.title} on the controller"
            yield _with_alternative(host, host.place(product.iso).finding(problem))
        given = {name: host.get(product.own(name)) for name in install_answer.VARIABLES}
        given["pve_install_method"] = _method(host).name
        for finding in install_answer.problems(given, product, installing=False):
            if finding.path.partition("[")[0].partition(".")[0] not in host.broken:
                yield _with_alternative(host, replace(finding, host=host.name))
        if host.get("pve_install_reinstall") and not host.get("pve_allow_reinstall"):
            problem, hint = "ignored without -e pve_allow_reinstall=true", "Remove it once the machine is installed"
            yield host.place("pve_install_reinstall").finding(problem, hint, warning=True)


def _with_alternative(host: Host, finding: Finding) -> Finding:
    """Whoever names a BMC and no disks may not want an installation at all."""
    has_disks = host.get("pve_install_disks") or host.get("pve_install_answer")
    if has_disks or not host.get(BMC) or not finding.problem.startswith("required"):
        return finding
    alternative = f"{BMC} asks for an installation. For power control alone, use pve_power_bmc instead"
    return replace(finding, hint=". ".join(filter(None, [finding.hint, alternative])))


def controller_address(inventory: Inventory) -> Iterator[Finding]:
    for host in _installed(inventory):
        ports = {"pve_install_port": host.get("pve_install_port")}
        if _method(host).over_network:
            ports["pve_install_boot_port"] = host.get("pve_install_boot_port")
        for finding in controller.problems(host.get(controller.ADDRESS), ports):
            yield replace(finding, host=host.name)


def ssh_keys(inventory: Inventory) -> Iterator[Finding]:
    for host in _installed(inventory):
        for place, line in host.items("pve_install_ssh_keys"):
            if public_key(line) and (problem := login_problem(line)):
                yield place.finding(problem, warning=True)


def data_disks(inventory: Inventory) -> Iterator[Finding]:
    """The installer must not erase the disks of OSDs and storages."""
    for host in _installed(inventory):
        disks = [disk for disk in host.get("pve_install_disks", ()) if disk]
        for variable in ("pve_ceph_osds", "pve_storage_local", "pbs_server_disks"):
            for disk in also_selected(disks, _paths(host.get(variable))):
                hint = "If it is another disk, use the names with wwn- or nvme-eui. for the system"
                yield host.place("pve_install_disks").finding(f"the installer would erase {disk} of {variable}", hint)


def _paths(value: object) -> Iterator[str]:
    if isinstance(value, (Mapping, list)):
        for one in value.values() if isinstance(value, Mapping) else value:
            yield from _paths(one)
    elif isinstance(value, str) and value.startswith("/dev/disk/by-id/"):
        yield value


def duplicates(inventory: Inventory) -> Iterator[Finding]:
    """A machine has one name."""
    for variable in ("pve_install_serial", "pve_install_mac"):
        owners: dict[str, str] = {}
        for host in _installed(inventory):
            value = str(host.get(variable) or "").lower()
            if value and owners.setdefault(value, host.name) != host.name:
                yield host.place(variable).finding(f"'{value}' is already used by {owners[value]}")


def _method(host: Host) -> methods.Method:
    return methods.chosen(host.get("pve_install_method"), host.get("pve_install_bmc_protocol"))


def _installed(inventory: Inventory) -> Iterator[Host]:
    for host in inventory.all():
        if host.get(BMC) is not None or methods.chosen(host.get("pve_install_method")) is not methods.MEDIA:
            yield host


RULES = (machines, controller_address, ssh_keys, data_disks, duplicates)
