# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What each inventory variable may hold, put together from the roles, the resources and the modules."""

from __future__ import annotations

import importlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from types import ModuleType
from typing import Any, Literal

from doc_tables import markdown
from generated import PLUGINS, ROOT, load

Option = Mapping[str, Any]
# Variables that a module gets as its option C(config), although they hold no resources
_CONFIGS = {
    "pve_network_interfaces": "node_network",
    "pbs_server_interfaces": "node_network",
    "pve_ceph_mgr_modules": "ceph_mgr_module",
}
# Keys of a guest that take more than the option of its module, such as a name for a VMID, or any empty value
_OWN_FORMS = ("address", "clone", "create_only", "packages", "source", "storage", "timezone", "vlan")
# For the reference: what the keys take that have no type in an argument spec
_GUEST_TYPES = {
    **dict.fromkeys(("image", "source", "iso", "storage", "locale", "timezone", "network", "bridge"), "str"),
    **dict.fromkeys(("address", "address6", "gateway", "gateway6"), "str"),
    **dict.fromkeys(("ssh_keys", "packages", "create_only"), "list of str"),
    "clone": "int or str",
    "disk": "int or str",
    "vlan": "int",
}
_OTHER_TYPES = {
    ("pve_guest_vms", "clone"): "int or str",
    ("pve_guest_containers", "clone"): "int or str",
    ("pve_network_interfaces", "bridge_vids"): "int, str or list",
    ("pbs_server_interfaces", "bridge_vids"): "int, str or list",
    ("pve_backup_storages", "prune_backups"): "dict or str",
    ("pve_backup_files", "encryption_key"): "str or dict",
}


@dataclass
class Shape:
    """C(type) is that of an argument spec. C(each): the items of a list, or the values of a dictionary with free keys.

    C(aliases): the keys by their other names. C(dashes): a key may have dashes for its underscores.
    C(unknown): what the validation does with other keys. C(also): the JSON types of short forms.
    C(foreign): by the value of the key C(kind), the keys that it excludes.
    C(takes): for the reference, what a value of the type C(raw) may be.
    """

    type: str = "raw"
    text: str = ""
    choices: list[object] = field(default_factory=list)
    keys: dict[str, Shape] = field(default_factory=dict)
    each: Shape | None = None
    aliases: dict[str, str] = field(default_factory=dict)
    dashes: bool = False
    unknown: Literal["refuses", "refuses unless null", "warns"] = "refuses"
    also: tuple[str, ...] = ()
    foreign: dict[str, list[str]] = field(default_factory=dict)
    takes: str = "any"

    @property
    def item(self) -> Shape:
        return self.each or self


def plugin(name: str) -> ModuleType:
    return importlib.import_module(f"{PLUGINS}.{name}")


def variables(configs: Mapping[Any, Option], generated: Mapping[str, str]) -> dict[str, Shape]:
    """C(configs): the documented option of each resource. C(generated): files that are not written yet."""

    def read(path: str) -> str:
        return generated.get(path) or (ROOT / path).read_text()

    found: dict[str, Shape] = {}
    for path in sorted(ROOT.glob("roles/*/meta/argument_specs.yml")):
        entries = load(read(str(path.relative_to(ROOT))))["argument_specs"]
        for entry in entries.values():
            for name, option in (entry.get("options") or {}).items():
                # another entry point may repeat a variable of the main one
                found.setdefault(name, _of_option(option))
    details = {resource.variable: _of_resource(resource, config) for resource, config in configs.items()}
    for name, module in _CONFIGS.items():
        documentation = read(f"plugins/modules/{module}.py").split('"""')[1]
        details[name] = _of_option(load(documentation)["options"]["config"])
    guest = _guest(details)
    details["pve_guests"] = Shape("list", each=guest)
    details["pve_guest_defaults"] = replace(guest, unknown="warns", foreign={})
    details["pve_networks"] = Shape("dict", each=_of_option(plugin("plugin_utils.network.rules.networks").ENTRY))
    details |= _preflight()
    for name, shape in details.items():
        found[name] = replace(shape, text=found[name].text)
    for (name, key), takes in _OTHER_TYPES.items():
        found[name].item.keys[key].takes = takes
    found["pve_restore_guests"].also = ("object",)
    found["pve_restore_guests"].item.also = ("number",)
    for name in plugin("plugin_utils.inventory.forms").ORDERED:
        found[name].also = ("array",)
    return found


def _of_option(option: Option) -> Shape:
    """Read an option of an argument spec, or of the documentation of a module."""
    is_list = option.get("type") == "list"
    kind = option.get("elements", "raw") if is_list else option.get("type", "str")
    shape = Shape(kind, choices=list(option.get("choices", ())))
    for name, inner in (option.get("options") or option.get("suboptions") or {}).items():
        shape.keys[name] = _of_option(inner)
        shape.aliases |= dict.fromkeys(inner.get("aliases", ()), name)
    if is_list:
        return Shape("list", _text(option), each=shape)
    return replace(shape, text=_text(option))


def _text(option: Option) -> str:
    description = option.get("description", "")
    sentences = [description] if isinstance(description, str) else list(description)
    if option.get("required"):
        sentences.append("Required.")
    if option.get("default") not in (None, "", [], {}):
        default = option["default"]
        sentences.append(f"Default: `{default if isinstance(default, str) else json.dumps(default)}`.")
    return markdown(" ".join(sentences)).strip()


def _of_resource(resource: Any, config: Option) -> Shape:
    shape = _of_option(config)
    if resource.listed:
        return shape
    item = shape.item
    item.dashes = True
    (meant,) = resource().canonical({"name": None})
    if meant != "name" and meant in item.keys:
        item.aliases["name"] = meant
    by_slot = {part.option for part in getattr(resource, "parts", ()) if not part.single}
    for one in resource.fields:
        value = item.keys[one.option]
        if one.option in by_slot:
            value.each = Shape("dict")
        if one.kind.keys:
            _add_properties(value.item, (one.kind.entry or one.kind).keys)
        if one.kind.typed and value.type == "int":
            # a size with its unit
            value.type = "str"
    return shape


def _add_properties(shape: Shape, keys: Iterable[str]) -> None:
    """Add the keys of one of Proxmox's property strings."""
    shape.keys = {key: Shape() for key in keys}
    shape.dashes = True
    shape.unknown = "refuses unless null"


def _guest(resources: Mapping[str, Shape]) -> Shape:
    """Return an entry of C(pve_guests): the options of both modules, and the keys that are translated for them."""
    keys = plugin("plugin_utils.inventory.guest_keys")
    guest = _either(resources["pve_guest_vms"].item, resources["pve_guest_containers"].item)
    guest.aliases = {}
    for name in sorted(set().union(*keys.TRANSLATED.values())):
        guest.keys.setdefault(name, Shape())
    guest.keys |= {name: _of_option(form) for name, form in keys.FORM.items()}
    for name in _OWN_FORMS:
        guest.keys[name] = Shape(text=guest.keys[name].text)
    for name, takes in _GUEST_TYPES.items():
        guest.keys[name] = replace(guest.keys[name], takes=takes)
    firewall = resources["pve_guest_firewalls"].item
    settings = {name: one for name, one in firewall.keys.items() if name != "vmid"}
    guest.keys["firewall"] = replace(firewall, keys=settings, aliases={})
    main = {name: replace(guest.keys[name], text=text) for name, text in _guest_texts()}
    guest.keys = main | {name: one for name, one in guest.keys.items() if name not in main}
    for kind, valid in keys.VALID.items():
        guest.foreign[kind] = sorted(guest.keys.keys() - valid - {"name"})
        for name in guest.foreign[kind]:
            guest.keys[name] = replace(guest.keys[name], text=f"{guest.keys[name].text} Not valid with `kind: {kind}`.")
    return guest


def _either(vm: Shape, container: Shape) -> Shape:
    """Return a shape that accepts the values of both."""
    text = vm.text if vm.text == container.text else f"VM: {vm.text}\n\nContainer: {container.text}"
    if vm.type != container.type:
        return Shape(text=text)
    both = replace(vm, text=text, choices=[], keys=vm.keys | container.keys)
    if vm.choices and container.choices:
        both.choices = list(dict.fromkeys(vm.choices + container.choices))
    if vm.each and container.each:
        both.each = _either(vm.each, container.each)
    for name in vm.keys.keys() & container.keys.keys():
        both.keys[name] = _either(vm.keys[name], container.keys[name])
    return both


def _guest_texts() -> Iterator[tuple[str, str]]:
    """Yield the keys in the table of the role's README, each with its description."""
    page = (ROOT / "roles/pve_guest/README.md").read_text()
    table = page[page.index("| Key | Default for a new guest |") :].partition("\n\n")[0]
    for row in table.splitlines()[2:]:
        names, default, text = map(str.strip, row.strip("|").split("|"))
        text = re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", text)
        if "," in names:
            text = f"{names}: {text}"
        if default:
            text += f" Default for a new guest: {default}."
        for name in re.findall(r"\w+", names):
            yield name, text


def _preflight() -> dict[str, Shape]:
    limits = plugin("plugin_utils.preflight.limits")
    requirements = {}
    for name, value in limits.LIMITS.items():
        requirements[name] = _of_option(
            {"type": "float", "description": "Threshold of a preflight check.", "default": value}
        )
    requirements |= {name: _of_option({"type": "list", "default": value}) for name, value in limits.LISTS.items()}
    levels = {name: _of_option({"choices": limits.LEVELS, "default": level}) for name, level in limits.FINDINGS.items()}
    requirements["levels"] = Shape("dict", "The level of each check.", keys=levels, also=("array",))
    reasons = dict.fromkeys(limits.FINDINGS, Shape("str", "Your reason for accepting a failure of this check."))
    return {
        "pve_preflight_requirements": Shape("dict", keys=requirements),
        "pve_preflight_overrides": Shape("dict", keys=reasons),
    }
