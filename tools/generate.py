"""Writes what is derived from the definitions of resources and operations in plugins/module_utils (make generate).

    plugins/modules/*.py                               their modules, with documentation
    plugins/module_utils/catalog/planned.py            the operations that the plan compares
    plugins/module_utils/catalog/locking.py            those that take the lock
    plugins/module_utils/catalog/all.py                the list of all definitions, in the order of their references
    plugins/module_utils/catalog/index.py              the same by module, for runs that import only a few
    plugins/module_utils/core/words/resource_names.py  what people call their objects
    roles/*/meta/argument_specs.yml                    the variables that hold resources, or are options of operations
    roles/*/defaults/main.yml                          the defaults that the argument specs have
    plugins/module_utils/catalog/variables.py the options that the validation checks
    meta/runtime.yml                                   action groups and action plugins of all modules
    docs/variables.md, docs/variables/*.md             all variables of the inventory
    schemas/*.json                                     the same for editors
    README.md, roles/*/README.md                       the tables of modules, variables and steps
    docs/health.md                                     the table of health
    plugins/plugin_utils/catalog/order.py              the order of the steps, from playbooks/site.yml
    playbooks/restore_phases/*.yml                     its phases for restore.yml
    plugins/plugin_utils/steps/registered.py           the variables that tasks register
    docs/plan.svg                                      the picture of a plan
    playbooks/vars/awx_surveys.yml                     questions of job templates in AWX

With --check it only compares, and names the files that are out of date. Both modes fail if a playbook would not run one of its
steps.
"""

from __future__ import annotations

import importlib
import re
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import doc_lists
import json_schema
import operation_modules
import registered
import role_variables
import site_order
import step_tasks
import variable_pages
import variable_shapes
from doc_tables import with_checks, with_modules, with_variables
from generated import (
    AUTHOR,
    HEADER,
    PLUGINS,
    ROOT,
    dump,
    file_of,
    load,
    module_file,
    of_spec,
    subclasses,
    version_added,
)
from plan_picture import picture

# -- the definitions


def definitions() -> list[Any]:
    """All resources that a module manages; what others refer to comes first."""
    base = importlib.import_module(f"{PLUGINS}.module_utils.definitions.resource").Resource
    found = [one for one in subclasses(base) if one.module and one.path]
    return in_order(sorted(found, key=lambda one: (one.module, one.__name__)))


def in_order(resources: Sequence[Any]) -> list[Any]:
    ordered: list[Any] = []

    def add(one: Any) -> None:
        if one in resources and one not in ordered:
            for needed in sorted(one.built_on(), key=lambda needed: needed.__name__):
                # a container is a guest
                for other in (other for other in resources if issubclass(other, needed)):
                    add(other)
            ordered.append(one)

    for one in resources:
        add(one)
    return ordered


# -- modules


def suboptions(resource: Any) -> dict[str, Any]:
    spec = resource().spec()
    described = {one.option: one for one in (resource.key, *resource.scope, *resource.fields)}
    if resource.discriminator:
        described[resource.discriminator.option] = resource.discriminator
    result = {}
    for name, option in spec.items():
        one = described.get(name)
        text = [*([one.doc] if isinstance(one.doc, str) else one.doc), *facts(resource, one)] if one else COMMON[name]
        if one is resource.key and name != "name" and resource().canonical({"name": ""}) == {name: ""}:
            text.append("Can also be written as C(name).")
        result[name] = documented(option, one.kind.option if one else {}, text)
        if name == "state" and not one and version_added(resource.module) != "0.5.0":
            result[name]["version_added"] = "0.5.0"
        if one and one.added:
            result[name]["version_added"] = one.added
    return result


COMMON = {
    "state": [
        "V(absent) removes this item. Only the keys that identify the item are required, and all other keys are ignored."
    ],
    "recreate": [
        "Delete and recreate the item if it differs in a setting that Proxmox cannot change in place. Otherwise, such a"
        " difference is an error. You have to provide the item's secrets again."
    ],
    "update_password": [
        "When to write the secrets that Proxmox does not return. V(on_change) writes one that differs from the stored one. A"
        " user's password is only written when its given value changes, so that a password which its owner has chosen stays.",
        "V(on_create) only writes them when the item is created. V(always) writes them on every run, which is always reported"
        " as a change.",
        "With O(api_host), V(on_change) compares with a hash of the last value that this controller has written, in"
        " C(~/.local/state/baremetal-proxmox).",
    ],
}


def documented(option: Mapping[str, Any], source: Mapping[str, Any], text: Sequence[str]) -> dict[str, Any]:
    """An option of an argument spec, as documentation has it."""
    result: dict[str, Any] = {"description": list(text) if len(text) > 1 else text[0]}
    result |= of_spec(option)
    if "version_added" in source:
        result["version_added"] = source["version_added"]
    if "options" in option:
        inner = source.get("options", {})
        result["suboptions"] = {
            name: documented(one, inner.get(name, {}), as_list(inner.get(name, {}).get("description", "")))
            for name, one in option["options"].items()
        }
    return result


def as_list(text: Any) -> list[str]:
    return [text] if isinstance(text, str) else list(text)


def facts(resource: Any, one: Any) -> Iterator[str]:
    """What the definition knows of a field: its types, its default, since when, and whether it can be changed."""
    if one.kind.keys:
        yield f"Keys are {listing('C', one.kind.keys)}."
    sentences = []
    with_it = [label for label, variant in resource.variants.items() if label and one.name in variant.names]
    needing = [label for label in with_it if one.name in resource.variants[label].needed]
    if with_it and len(with_it) < len(resource.variants):
        others = set(resource.variants) - set(with_it)
        sentences.append(f"Only for {types(with_it)}." if len(with_it) < 8 else f"Not for {types(others)}.")
    if needing:
        sentences.append("Required." if needing == with_it else f"Required for {types(needing)}.")
    elif one.required:
        sentences.append("Required to create the item.")
    fixed = [label for label, variant in resource.variants.items() if one.name in variant.fixed.split()]
    if fixed:
        what = "Only used at creation" if one.transient else "Cannot be changed after creation"
        every = len(fixed) == len(with_it or resource.variants)
        sentences.append(f"{what}." if every else f"{what} for {types(fixed)}.")
    if one.default is not None:
        sentences.append(f"Proxmox defaults to V({plain(one.default)}).")
    if one.since:
        sentences.append(f"Requires {resource.product} {dotted(one.since)} or later.")
    if one.until:
        sentences.append(f"Removed in {resource.product} {dotted(one.until)}.")
    if sentences:
        yield " ".join(sentences)


def types(names: Iterable[Any]) -> str:
    names = sorted(map(str, names))
    return f"type{'s' if len(names) > 1 else ''} {listing('V', names)}"


def listing(markup: str, names: Iterable[str]) -> str:
    *first, last = [f"{markup}({name})" for name in names]
    return f"{', '.join(first)} and {last}" if first else last


def plain(value: Any) -> str:
    if isinstance(value, list):
        return ", ".join(map(str, value))
    return str(value).lower() if isinstance(value, bool) else str(value)


def dotted(version: Sequence[int]) -> str:
    return ".".join(map(str, version))


HOW_TO_UNSET = "Use V(null) to unset a setting. O(state=merged) leaves omitted settings alone."


def config(resource: Any) -> dict[str, Any]:
    """The option that holds the items."""
    if resource.listed:
        (only,) = resource.fields
        return documented(only.spec(), only.kind.option, as_list(only.doc))
    if resource.single:
        text = f"The {resource.plural}. {HOW_TO_UNSET}"
        return {"description": text, "type": "dict", "suboptions": suboptions(resource)}
    text = f"List of {resource.plural}. {HOW_TO_UNSET}"
    return {"description": text, "type": "list", "elements": "dict", "suboptions": suboptions(resource)}


ALLOW_REMOVE = {
    "description": "Identifiers of items that may be removed. Removing them destroys their data.",
    "type": "list",
    "elements": "str",
    "default": [],
}


def documentation(resources: Sequence[Any], runner: Any) -> str:
    first = resources[0]
    lists = {"config": config(first)} if len(resources) == 1 else {one.option: config(one) for one in resources}
    further = {
        name: documented(option, option, as_list(option["description"])) for name, option in first.options.items()
    }
    allow = {"allow_remove": ALLOW_REMOVE} if first.guarded else {}
    plural = first.plural if len(resources) == 1 else first.together
    single = ["There is only one, so O(config) is a dict. O(state=deleted) unsets everything and needs no O(config)."]
    notes = [*first.notes, *(single if first.single and not first.listed else [])]
    notes += release(first) if len(resources) == 1 else []
    where = f" on {first.product}" if first.part == "backup_server" else ""
    return dump(
        {
            "module": first.module,
            "short_description": f"Manage {plural}{where}",
            "version_added": version_added(first.module),
            "description": list(first.description),
            "author": [AUTHOR],
            "extends_documentation_fragment": [f"baremetal.proxmox.{one}" for one in runner.fragments],
            **({"notes": notes} if notes else {}),
            "options": {**lists, **further, **allow},
        }
    )


def release(resource: Any) -> Iterator[str]:
    instead = f" Use M(baremetal.proxmox.{resource.instead}) otherwise." if resource.instead else ""
    if resource.since:
        yield f"Requires {resource.product} {dotted(resource.since)} or later.{instead}"
    if resource.until:
        yield f"Removed in {resource.product} {dotted(resource.until)}.{instead}"


def returned(resources: Sequence[Any]) -> str:
    first = resources[0]
    plural = first.plural if len(resources) == 1 else first.together
    shape = (
        {"type": "dict"}
        if len(resources) > 1 or (first.single and not first.listed)
        else {"type": "list", "elements": "dict"}
    )
    given = "in the format of O(config)" if len(resources) == 1 else "by option"
    changing = {"returned": "unless O(state=gathered)"}
    return dump(
        {
            "before": {"description": f"The {plural} before the run, {given}.", **changing, **shape},
            "after": {"description": f"The {plural} after the run. In check mode, a prediction.", **changing, **shape},
            "changes": {
                "description": "The changes in the order in which they were made.",
                **changing,
                "type": "list",
                "elements": "dict",
                "sample": [{"action": "update", "item": "name", "set": ["comment"]}],
            },
            "gathered": {"description": f"The {plural}, {given}.", "returned": "with O(state=gathered)", **shape},
            **(first.returns if hasattr(first, "returns") else {}),
        }
    )


def module(resources: Sequence[Any]) -> str:
    first = resources[0]
    place, _dot, name = first.runner.rpartition(".")
    runner = getattr(importlib.import_module(f"{PLUGINS}.module_utils.{place}"), name)
    source = file_of(first)
    imports = [f"from ..module_utils.{place} import {name}"]
    if len(resources) == 1:
        imports.append(f"from ..module_utils.{source} import {first.__name__}")
    argument = first.__name__ if len(resources) == 1 else ""
    parts = {"DOCUMENTATION": documentation(resources, runner), "EXAMPLES": first.examples.strip("\n") + "\n"}
    parts["RETURN"] = returned(resources)
    return module_file(source, parts, imports, f"{name}({argument})")


def modules(resources: Sequence[Any]) -> dict[str, str]:
    groups: dict[str, list[Any]] = {}
    for one in resources:
        groups.setdefault(one.module, []).append(one)
    return {f"plugins/modules/{name}.py": module(group) for name, group in groups.items()}


# -- the list of all definitions


def registry(resources: Sequence[Any]) -> str:
    base = importlib.import_module(f"{PLUGINS}.module_utils.definitions.resource").Resource
    places: dict[str, list[Any]] = {file_of(base): [base]}
    names: dict[Any, str] = {base: base.__name__}
    for one in resources:
        place = file_of(one)
        same = [other for other in resources if other.__name__ == one.__name__]
        family = place.replace(".", "_")
        names[one] = (
            one.__name__ if len(same) == 1 else "".join(map(str.capitalize, family.split("_")[:1])) + one.__name__
        )
        places.setdefault(place, []).append(one)
    imports = ""
    for place, some in sorted(places.items()):
        if unique := sorted(one.__name__ for one in some if names[one] == one.__name__):
            imports += f"from ..{place} import {', '.join(unique)}\n"
        for one in sorted((one for one in some if names[one] != one.__name__), key=lambda one: one.__name__):
            imports += f"from ..{place} import {one.__name__} as {names[one]}\n"
    return f"""\
{HEADER}
# Generated by "make generate".

\"\"\"All definitions; whatever an item may refer to comes before it.\"\"\"

from __future__ import annotations

{imports}
RESOURCES: tuple[type[Resource], ...] = ({"".join(f"{chr(10)}    {names[one]}," for one in resources)}
)
"""


def index(resources: Sequence[Any]) -> str:
    first: dict[str, str] = {}
    for one in resources:
        first.setdefault(one.module, f"{file_of(one)}.{one.__name__}")
    rows = "".join(f'    "{module}": "{place}",\n' for module, place in first.items())
    return f"""\
{HEADER}
# Generated by "make generate".

\"\"\"The definition of each module, in the order of all.py, without importing it.\"\"\"

from __future__ import annotations

DEFINITIONS = {{
{rows}}}
"""


def resource_names(resources: Sequence[Any]) -> str:
    """A module of a single word is a noun already. The objects of a backup server say so if a cluster has them, too."""
    of_cluster = {one.name for one in resources if one.part != "backup_server"}
    rows = ""
    for one in resources:
        if "_" in one.module or one.module == "acl":
            ambiguous = one.part == "backup_server" and one.name in of_cluster
            rows += f'    "{one.module}": "{"backup server " if ambiguous else ""}{one.name}",\n'
    return f"""\
{HEADER}
# Generated by "make generate".

\"\"\"What people call the objects of each resource module.\"\"\"

from __future__ import annotations

NAMES = {{
{rows}}}
"""


# -- meta/runtime.yml


def module_texts(generated: Mapping[str, str]) -> dict[str, str]:
    names = {path.stem for path in (ROOT / "plugins/modules").glob("*.py")}
    names |= {Path(path).stem for path in generated if path.startswith("plugins/modules/")}
    return {
        name: generated.get(f"plugins/modules/{name}.py") or (ROOT / f"plugins/modules/{name}.py").read_text()
        for name in names
    }


def runtime(generated: Mapping[str, str]) -> str:
    texts = module_texts(generated)
    own = {path.stem for path in (ROOT / "plugins/action").glob("[!_]*.py")}
    talking = {name for name, text in texts.items() if "- baremetal.proxmox.connection\n" in text}
    backup_server = {name for name in talking if "- baremetal.proxmox.connection.backup_server\n" in texts[name]}
    groups = {"proxmox": sorted(talking - backup_server), "backup_server": sorted(backup_server)}
    routed = {name: {"action_plugin": "baremetal.proxmox.node_module"} for name in sorted(texts.keys() - own)}
    meta = {"requires_ansible": ">=2.22.0", "action_groups": groups, "plugin_routing": {"modules": routed}}
    return f'---\n# Generated by "make generate".\n{dump(meta)}'


# -- variables


def described(resources: Sequence[Any]) -> list[Any]:
    """Those whose variable has the format of the module's option. C(pve_ceph_flags), a dict of flags, has not."""
    return [one for one in resources if one.variable and (one.single or one().inventory_value([]) == [])]


def argument_specs(resources: Sequence[Any]) -> dict[str, str]:
    """The options of the roles that hold resources are described by their definitions; all others are written by hand."""
    texts: dict[str, str] = {}
    for one in described(resources):
        path = f"roles/{role_variables.role_of(one.variable)}/meta/argument_specs.yml"
        text = texts.get(path) or (ROOT / path).read_text()
        block = re.compile(rf"^( +){one.variable}:\n(?:\1 +.*\n)+", re.MULTILINE)
        if not block.search(text):
            # the options of the role are the last thing in the file
            text = f"{text.rstrip()}\n      {one.variable}:\n        type: list\n"
        found = block.search(text)
        assert found, f"{path}: {one.variable} is not where the options are"
        indent = found[1]
        old = load(found[0])[one.variable]
        module = f"M(baremetal.proxmox.{one.module})"
        option = "C(config)" if not hasattr(one, "option") else f"C({one.option})"
        shape = {"type": "dict"} if one.single and not one.listed else {"type": "list", "elements": "dict"}
        plural = one.plural[0].upper() + one.plural[1:]
        new = {
            **shape,
            **{key: value for key, value in old.items() if key not in ("type", "elements", "description")},
            "description": f"{plural}, in the same format as the {option} option of the {module} module.",
        }
        lines = dump({one.variable: new}, 118 - len(indent)).splitlines()
        texts[path] = text.replace(found[0], "".join(f"{indent}{line}\n" for line in lines))
    return texts


# -- AWX

# Variables to ask for, by playbook or by the survey that a template names. AWX ignores all others at a launch.
QUESTIONS = {
    "upgrade": ("pve_upgrade_reboot", "pve_upgrade_quorum", "pve_upgrade_patience", "pve_upgrade_remove_kernels"),
    "plan": ("pve_plan_fail",),
    "site": ("ceph_allow_wipe", "pve_ceph_health_timeout"),
    "verify": ("pve_verify_notifications",),
    "restore": ("pve_restore_guests", "pve_restore_before", "pve_restore_replace"),
    "restore_site": ("pve_restore_confirm", "pve_restore_before", "pve_restore_exclude", "pve_restore_replace"),
    "recover": (
        *(f"pve_recover_{name}" for name in ("node", "confirm", "guests", "exclude", "host_key", "remove")),
        "pve_power_offline",
    ),
    "accept": ("pve_accept_confirm", "pve_accept_with_guests", "pve_accept_burn_in_minutes", "pve_accept_earlier"),
    "history": ("pve_history_object", "pve_history_runs"),
    "drill": ("pve_drill_guests", "pve_drill_count", "pve_drill_checks"),
    "backup_server_recovery": ("pbs_server_recover",),
    "shutdown": ("pve_power_confirm", "pve_power_force", "pve_power_offline", "pve_power_ceph_accept"),
    "startup": ("pve_power_skip", "pve_power_offline", "pve_power_ceph_accept"),
}
# No inventory can answer these
CONSENTS = {"ceph_allow_wipe", "pbs_server_recover", "pve_power_confirm", "pve_restore_confirm"}
CONSENTS |= {"pve_recover_node", "pve_recover_confirm", "pve_recover_remove", "pve_recover_host_key"}
CONSENTS |= {"pve_accept_confirm", "pve_restore_replace"}


def surveys(generated: Mapping[str, str]) -> str:
    """Questions are optional and have no default: AWX passes it as an extra variable, which overrides the inventory."""
    options = role_variables.read_options(generated)
    found = {}
    for name, variables in QUESTIONS.items():
        found[name] = {"name": "", "description": "", "spec": [question(one, options[one]) for one in variables]}
    return f'---\n# Generated by "make generate".\n{dump({"awx_surveys": found})}'


def question(variable: str, option: Mapping[str, Any]) -> dict[str, Any]:
    text = re.sub(r"\b[VCO]\(([^)]*)\)", r"\1", " ".join(as_list(option["description"])))
    answers = ["true", "false"] if option["type"] == "bool" else option.get("choices", [])
    types = {"int": "integer", "str": "text", "path": "text", "list": "text", "dict": "textarea"}
    kind = {"type": "multiplechoice", "choices": answers} if answers else {"type": types[option["type"]]}
    text += "" if variable in CONSENTS else " Without an answer, the inventory decides."
    return {"question_name": variable, "question_description": text, "variable": variable, "required": False, **kind}


# -- READMEs


def readmes(generated: Mapping[str, str]) -> dict[str, str]:
    names = [name for name, text in module_texts(generated).items() if "baremetal.proxmox.internal" not in text]
    pages = {"README.md": with_modules((ROOT / "README.md").read_text(), names)}
    for role in (ROOT / "roles").iterdir():
        spec, page = f"roles/{role.name}/meta/argument_specs.yml", f"roles/{role.name}/README.md"
        main = load(generated.get(spec) or (ROOT / spec).read_text())["argument_specs"]["main"]
        steps = list(doc_lists.steps(role))
        pages[page] = with_variables((ROOT / page).read_text(), page, main.get("options") or {}, steps)
    page = "docs/health.md"
    pages[page] = with_checks((ROOT / page).read_text(), page, doc_lists.checks())
    return pages


# --


def main() -> None:
    if problems := step_tasks.problems():
        raise SystemExit("\n".join(problems))
    resources = definitions()
    files = modules(resources)
    operations = operation_modules.list_operations()
    files |= operation_modules.files(operations)
    files["meta/runtime.yml"] = runtime(files)
    files["plugins/module_utils/catalog/all.py"] = registry(resources)
    files["plugins/module_utils/catalog/index.py"] = index(resources)
    files["plugins/module_utils/core/words/resource_names.py"] = resource_names(resources)
    files |= argument_specs(resources)
    files |= role_variables.files(operations, files)
    files["playbooks/vars/awx_surveys.yml"] = surveys(files)
    configs = {one: config(one) for one in described(resources)}
    shapes = variable_shapes.variables(configs, files)
    files |= json_schema.files(shapes)
    files |= variable_pages.files(shapes, files)
    files |= registered.files()
    files |= site_order.files()
    files |= readmes(files)
    files["docs/plan.svg"] = picture()
    if problems := role_variables.list_unknown(role_variables.read_options(files)):
        raise SystemExit("\n".join(problems))
    stale = [name for name, text in files.items() if not (ROOT / name).exists() or (ROOT / name).read_text() != text]
    if "--check" in sys.argv[1:]:
        if stale:
            raise SystemExit(f"out of date, run 'make generate': {', '.join(stale)}")
        return
    for name in stale:
        (ROOT / name).parent.mkdir(exist_ok=True)
        (ROOT / name).write_text(files[name])
        print(name)


if __name__ == "__main__":
    main()
