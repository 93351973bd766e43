"""The validation and the modules agree about each variable that is an option."""

import importlib
import re
from dataclasses import is_dataclass
from pathlib import Path

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import (
    options_of,
    read_options,
    read_value,
    spec_of,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.host.options import HostOptions, SettingsOptions
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.inventory import Inventory, Reader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Values, arguments
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.rules.options import options

PLUGINS = Path(variables.__file__).parents[2]
# Each option with a check has to accept one of these, and to refuse one
SCALARS = [
    *(-1, 0, 1, 10, 3600, 10**9),
    *("", " ", "two words", "a\nb", "../x", "$(reboot)", "x", " x ", "8G", "ipmi", "Europe/Vienna", "192.0.2.1"),
    "6.17.13-2-pve",
    "2026-11-21",
    *("8d", "ECDHE+AESGCM", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + "A" * 43),
    "iqn.2026-01.org.example:pve1",
]
VALUES = [
    *SCALARS,
    {},
    {"swappiness": 10},
    {"vm.swappiness": 10},
    {"vm.x": [1]},
    {"kvm": "a=1"},
    {"a b": "c"},
    {"a": ""},
    {"server": "x"},
    {"server": "x", "sender": "rack@example.org"},
    {"address": "192.0.2.1", "guests": ["192.0.2.2"]},
]


def list_kinds(kind):
    yield kind
    for option in options_of(kind).values():
        if is_dataclass(option.element):
            yield from list_kinds(option.element)


def list_declared():
    for file in sorted(PLUGINS.glob("modules/*.py")):
        if found := re.search(
            r"from \.\.(module_utils\.\S+) import (\w+)\n\n\ndef main.*\n    \2\(\)", file.read_text()
        ):
            operation = getattr(
                importlib.import_module(f"ansible_collections.baremetal.proxmox.plugins.{found[1]}"), found[2]
            )
            for kind in list_kinds(operation.options) if is_dataclass(getattr(operation, "options", None)) else ():
                for name, option in options_of(kind).items():
                    yield from ((variable, (kind, name)) for variable in option.variables)


DECLARED = dict(list_declared())


def validate(variable, value):
    """Return the value that a step would pass on, and whether the validation accepts it."""
    reader = Reader(DataLoader(), {})
    host = reader.host("pve1", {variable: value}, SPECS.of("", [variable]))
    if reader.findings:
        return value, None
    return host.values[variable], not list(options(Inventory("pve", {"pve1": host})))


def module_accepts(kind, name, value):
    checked = ArgumentSpecValidator({name: spec_of(kind)[name]}).validate({name: value})
    findings = list(checked.error_messages)
    if not findings:
        read_value(options_of(kind)[name], checked.validated_parameters[name], name, findings)
    return not findings


def test_each_generated_variable_is_found():
    files = PLUGINS.parent.glob("roles/*/meta/argument_specs.yml")
    assert {name for file in files for name in re.findall(r"(\w+):  # generated", file.read_text())} == DECLARED.keys()


@pytest.mark.parametrize("variable", DECLARED)
def test_validation_and_module_agree(variable):
    kind, name = DECLARED[variable]
    option, spec = options_of(kind)[name], spec_of(kind)[name]
    values = [*VALUES, *spec.get("choices", ()), True]
    verdicts = set()
    for value in [[one] for one in values] if spec["type"] == "list" else values:
        passed_on, is_valid = validate(variable, value)
        # None: it has the wrong type, which stops the run before any module
        if is_valid is not None:
            assert module_accepts(kind, name, passed_on) is is_valid, value
            verdicts.add(is_valid)
    assert verdicts >= ({True, False} if option.has_check else {True})


def test_setting_without_its_path_is_refused():
    assert validate("pve_host_sysctl", {"swappiness": 10})[1] is False


@pytest.mark.parametrize("role", ["pve_host", "pbs_server"])
def test_message_of_the_module_names_the_variable_that_the_step_has_used(role):
    values = Values("pve1", {f"{role}_cmdline": ["quiet", "a b"]}, DataLoader())
    given = arguments(SettingsOptions, config=values.fill(role, HostOptions))
    variables.adopt({variables.KEY: given.variables})
    with pytest.raises(Refused, match=rf"^{role}_cmdline\[1\]: expected a single parameter"):
        read_options(SettingsOptions, given)
    variables.adopt({})
    with pytest.raises(Refused, match=r"^config.cmdline\[1\]: expected a single parameter"):
        read_options(SettingsOptions, given)


def test_step_cannot_pick_a_variable_that_no_role_has():
    with pytest.raises(NameError, match="pve_recover_wokers"):
        Values("pve1", {}, DataLoader()).pick(workers="pve_recover_wokers")
