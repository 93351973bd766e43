"""The names that users write, from the files of a checkout. An option follows what it belongs to: `module vm config disks`."""

import json
import re
import runpy
from functools import cache

import yaml

_DOCUMENTATION = re.compile(r'DOCUMENTATION = r?"""(.*?)"""', re.DOTALL)
_TAGS = re.compile(r"\btags: (\[.*?\]|\w+)")
_FRAGMENT = "baremetal.proxmox."


def list_names(root):
    variables = _list_keys("variable", json.loads((root / "schemas/variables.json").read_text()))
    return {*variables, *_list_modules(root), *_list_roles(root), *_list_playbooks(root), *_list_tags(root)}


def list_shown_names(root):
    """The manual includes the reference of all roles, and of the modules that are not internal."""
    pages = [root / "README.md", *root.glob("docs/**/*.md"), *root.glob("roles/*/README.md")]
    manual = "\n".join(page.read_text() for page in pages)
    # the manual shows how to call it
    internal = _list_internal_modules(root) - {"planned_changes"}
    shown = set()
    for name in list_names(root):
        kind, own, *_options = name.split()
        if kind == "playbook":
            is_shown = re.search(rf"\b{own}\.yml|baremetal\.proxmox\.{own}\b", manual)
        elif kind == "tag":
            is_shown = re.search(rf"`{own}`|tags[ =][\w,]*\b{own}\b", manual)
        else:
            is_shown = kind != "module" or own not in internal
        if is_shown:
            shown.add(name)
    return shown


def _load(text):
    return yaml.load(text, yaml.CSafeLoader)


def _list_options(owner, options):
    for name, option in (options or {}).items():
        for spelling in (name, *option.get("aliases", ())):
            yield f"{owner} {spelling}"
            yield from _list_options(f"{owner} {spelling}", option.get("suboptions"))


def _list_internal_modules(root):
    return {file.stem for file in root.glob("plugins/modules/*.py") if f"{_FRAGMENT}internal" in file.read_text()}


@cache
def _read_fragment(root, name):
    """Its name may end in a section, as in `baremetal.proxmox.connection.pbs`."""
    file, _dot, section = name.removeprefix(_FRAGMENT).partition(".")
    fragment = runpy.run_path(str(root / f"plugins/doc_fragments/{file}.py"))["ModuleDocFragment"]
    return _load(getattr(fragment, section.upper() or "DOCUMENTATION"))


def _list_modules(root):
    for file in root.glob("plugins/modules/*.py"):
        module, documentation = f"module {file.stem}", _load(_DOCUMENTATION.search(file.read_text())[1])
        yield module
        yield from _list_options(module, documentation.get("options"))
        for fragment in documentation.get("extends_documentation_fragment", ()):
            if fragment.startswith(_FRAGMENT):
                yield from _list_options(module, _read_fragment(root, fragment).get("options"))


def _list_roles(root):
    for file in root.glob("roles/*/meta/argument_specs.yml"):
        role = f"role {file.parents[1].name}"
        yield role
        yield from (f"{role} {entry_point}" for entry_point in _load(file.read_text())["argument_specs"])


def _list_keys(owner, schema):
    for key, inner in schema.get("properties", {}).items():
        yield f"{owner} {key}"
        yield from _list_keys(f"{owner} {key}", inner)
    parts = [schema.get(keyword) for keyword in ("items", "additionalProperties", "then", "else")]
    for part in (*parts, *schema.get("anyOf", ()), *schema.get("allOf", ())):
        if isinstance(part, dict):
            yield from _list_keys(owner, part)


def _list_playbooks(root):
    return {f"playbook {file.stem}" for file in root.glob("playbooks/*.yml")}


def _list_tags(root):
    for file in (*root.glob("playbooks/**/*.yml"), *root.glob("roles/*/tasks/*.yml")):
        for tags in _TAGS.findall(file.read_text()):
            yield from (f"tag {tag}" for tag in re.findall(r"\w+", tags))
