"""Writes the inventory of the three machines into one file, for a controller inside the rack's network."""

from __future__ import annotations

import shlex
from pathlib import Path
from typing import Any

import redfish
import yaml
from pve_rehearsal.rack.rack import Rack

HERE = Path(__file__).resolve().parent
FILE = "inventory.yml"


def write(rack: Rack, bmc: redfish.Bmc, iso: Path, output: Path, *, nested_kvm: bool) -> None:
    of_rack = rack.inventory()
    variables = of_rack["all"]["vars"] | _load("cluster.yml") | _installation(rack, bmc, iso)
    if rack.spec.installed:
        variables |= _load("stand_in.yml")
    variables["rack_has_nested_kvm"] = nested_kvm
    if not nested_kvm:
        reason = "the host offers no nested virtualization"
        variables["pve_preflight_overrides"] = {"cpu_virtualization": reason, "kvm_usable": reason}
    variables["pve_accept_files"] = [str(output / "acceptance.html"), str(output / "acceptance.json")]
    inventory = {"pve": {"hosts": of_rack["_meta"]["hostvars"], "vars": variables}}
    (output / FILE).write_text(yaml.safe_dump(inventory, sort_keys=False))


def _load(name: str) -> dict[str, Any]:
    return dict(yaml.safe_load((HERE / name).read_text()))


def _installation(rack: Rack, bmc: redfish.Bmc, iso: Path) -> dict[str, Any]:
    known_hosts = rack.directory / "known_hosts"
    # Without the rack's ProxyCommand, because install.yml recognizes a bare machine by the error of ssh itself
    ssh_options = ["-o", f"UserKnownHostsFile={known_hosts}", "-o", "GlobalKnownHostsFile=/dev/null"]
    return {
        "ansible_ssh_common_args": shlex.join([*ssh_options, "-o", "IdentitiesOnly=yes"]),
        "pve_install_bmc_address": bmc.address,
        "pve_install_bmc_username": redfish.USER,
        "pve_install_bmc_password": redfish.PASSWORD,
        "pve_install_bmc_ca_path": str(bmc.certificate),
        "pve_install_iso": str(iso),
        "pve_install_ssh_keys": [(rack.directory / "id_ed25519.pub").read_text().strip()],
        "pve_install_known_hosts": str(known_hosts),
        "pve_install_directory": str(rack.directory / "install"),
    }
