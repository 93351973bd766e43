# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a task reads. Its variables and files are followed by name, so a hashed or encoded secret counts, too."""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ..inventory.raw import is_vaulted
from . import host_facts, secrets
from .definitions import FREE_FORM
from .journal import Definition, Inputs
from .results import checksum
from .values import Values
from .vaults import is_vault, templates_in, texts_in, vaulted_variables

_EXPRESSION = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_WORD = re.compile(r"[A-Za-z_]\w*")
_QUOTED = re.compile(r"""['"]([^'"\n]+)['"]""")
_FILE_LOOKUP = re.compile(r"""\b(?:lookup|query|q)\(\s*['"](?:ansible\.\w+\.)?(?:file|template)['"]\s*,""")
_STRING_OR_PUNCTUATION = re.compile(r"""'[^']*'|"[^"]*"|[][(){},]""")
# They lead to all variables. The names that are used with them are followed instead.
_ALL_VARIABLES = ("hostvars", "vars")
# Filters and lookups
_OF_SECRETS = ("password_hash", "unvault", "hashi_vault")
_READ_A_TEMPLATE = frozenset(("template", "include", "import", "extends"))
_OMITTED = "(omitted)"
_LARGEST_TEMPLATE = 1 << 20


def _terms_of_file_lookups(expression: str) -> Iterator[str]:
    """Yield the expressions for the names of the files."""
    for lookup in _FILE_LOOKUP.finditer(expression):
        start, depth = lookup.end(), 0
        for token in _STRING_OR_PUNCTUATION.finditer(expression, start):
            if depth == 0 and token[0] in (",", ")"):
                term, start = expression[start : token.start()].strip(), token.end()
                if term and not re.match(r"\w+\s*=", term):
                    yield term
                if token[0] == ")":
                    break
            depth += (token[0] in ("(", "[", "{")) - (token[0] in (")", "]", "}"))


def render(source: object, variables: Mapping[str, Any], loader: DataLoader) -> object:
    """Template a value that the user has written. Raises AnsibleError."""
    if not isinstance(source, str) or ("{{" not in source and "{%" not in source):
        return source
    templar = template.Templar(loader=loader, variables=variables)
    return templar.template(template.trust_as_template(source))


def render_arguments(
    written: Mapping[str, object], variables: Mapping[str, Any], loader: DataLoader
) -> dict[str, object]:
    """Return them without those that are omitted. Raises AnsibleError."""
    arguments: dict[str, object] = {}
    for name, value in written.items():
        # Ansible raises an error for the real one if it is the whole value
        rendered = render(value, {**variables, "omit": _OMITTED}, loader) if value is not None else _OMITTED
        if name in FREE_FORM and isinstance(rendered, Mapping):
            arguments |= rendered
        elif rendered != _OMITTED:
            arguments[name] = rendered
    return arguments


class Tracer:
    def __init__(self, definition: Definition, variables: Mapping[str, Any], loader: DataLoader) -> None:
        self._definition, self._variables, self._loader = definition, variables, loader
        self._secret_names = {*definition.secret_names, *vaulted_variables(variables, loader)}
        self._texts: list[str] = []
        self._values: Values | None = None
        self._suspects: set[str] = set()
        self._parts_of_secrets: set[str] = set()
        self._followed = set(_ALL_VARIABLES)
        self._other_hosts: list[Mapping[str, Any]] = []
        self._files: dict[str, None] = {}
        self._vaults: list[str] = []
        self._secret = False

    def trace(self) -> Inputs:
        self._values = values = Values(self._secret_names, self._rendered)
        sources = self._follow(self._definition.texts, self._definition.sources)
        secret = self._secret or values.has_secret or bool(self._suspects - values.harmless_names)
        keys = secrets.list_ssh_keys([*self._definition.texts, *texts_in(values.covered)])
        names = list(self._names_in_vaults())
        covered = [checksum(values.covered)]
        return Inputs(self._definition.number, secret, sources, names, sorted(self._followed), covered, keys)

    def list_names(self, texts: Iterable[str], sources: Iterable[str] = ()) -> set[str]:
        """Return all names that these texts and files lead to. Only the names of files are templated for that."""
        self._follow(texts, sources)
        return self._followed

    def _follow(self, texts: Iterable[str], names: Iterable[str]) -> list[str]:
        """Return the files that C(names) stand for."""
        self._texts += texts
        for source in names:
            for text in self._rendered(source):
                # the name of a script is followed by its arguments
                for path in list(self._find(text)) or self._find(text.partition(" ")[0]):
                    self._follow_source(path)
        # only these identify the task. A lookup may read a file that differs between controllers.
        sources = list(self._files)
        while self._texts:
            text = self._texts.pop()
            for expression in _EXPRESSION.findall(text):
                self._follow_expression(expression, is_part_of_secret=text in self._parts_of_secrets)
        return sources

    def _follow_expression(self, expression: str, *, is_part_of_secret: bool) -> None:
        words = _WORD.findall(expression)
        if "hostvars" in words and not self._other_hosts:
            words += self._followed - set(_ALL_VARIABLES)
            self._add_other_hosts()
        for word in words:
            if word not in self._followed:
                self._followed.add(word)
                self._follow_name(word)
        names, is_template = _QUOTED.findall(expression), not _READ_A_TEMPLATE.isdisjoint(words)
        if is_part_of_secret:
            return
        if self._values:
            self._cover(self._values, expression, _WORD.findall(expression))
        for term in _terms_of_file_lookups(expression):
            # a name that only the template knows may be that of an encrypted file
            rendered = self._rendered(f"{{{{ {term} }}}}")
            self._secret = self._secret or not rendered
            for name in rendered:
                for path in self._find(name):
                    self._follow_file(path, is_template=is_template, is_looked_up=True)
        for name in names:
            for path in self._find(name):
                self._follow_file(path, is_template=is_template, is_looked_up=is_template or "lookup" in words)

    def _add_other_hosts(self) -> None:
        """All names have to be followed again."""
        hostvars = self._variables["hostvars"]
        self._other_hosts = [hostvars.raw_get(name) for name in self._variables["groups"]["all"]]
        self._secret_names.update(vaulted_variables(self._variables, self._loader))
        self._followed = set(_ALL_VARIABLES)

    def _follow_name(self, name: str) -> None:
        value = [variables.get(name) for variables in (self._variables, *self._other_hosts)]
        if name in self._secret_names or name in _OF_SECRETS or is_vaulted(value):
            self._secret = True
        # a mapping has a method of that name
        if secrets.is_secret_name(name) and name != "keys":
            self._suspects.add(name)
        self._texts += templates_in(value)
        is_secret = name in self._secret_names or (
            secrets.is_secret_name(name) and not secrets.may_name_public_keys(name)
        )
        if is_secret:
            self._parts_of_secrets.update(templates_in(value))

    def _cover(self, values: Values, expression: str, words: list[str]) -> None:
        values.add_references(expression, self._variables)
        for name in os.environ.keys() & _QUOTED.findall(expression) if "env" in words else ():
            values.add(f"${name}", name, os.environ[name])
        # with --limit, not all hosts have facts
        for name in (name for name in words if "hostvars" in words and not host_facts.is_fact(name)):
            for number, variables in enumerate(self._other_hosts):
                if variables.get(name) is not None:
                    values.add(f"{name} of host {number}", name, variables[name])

    def _follow_source(self, path: Path) -> None:
        for file in sorted(path.rglob("*")) if path.is_dir() else [path]:
            is_template = self._definition.has_templates or file.suffix == ".j2"
            self._follow_file(file, is_template=is_template, is_looked_up=self._definition.looks_up_sources)

    def _follow_file(self, file: Path, *, is_template: bool, is_looked_up: bool = False) -> None:
        """Any other file may have been fetched from a host, so no expression in it is evaluated."""
        path = str(file)
        if path in self._files or not os.path.isfile(path) or not os.access(path, os.R_OK):
            return
        self._files[path] = None
        if is_vault(path):
            self._secret = True
            self._vaults.append(path)
        elif file.stat().st_size <= _LARGEST_TEMPLATE:
            text = file.read_text(encoding="utf-8", errors="replace")
            # the mode of the project's own files depends on the umask of its checkout
            is_private = is_looked_up and not is_template and not file.stat().st_mode & (stat.S_IRGRP | stat.S_IROTH)
            if (
                "$ANSIBLE_VAULT;" in text
                or secrets.has_private_key(text)
                or (is_private and not secrets.is_public(text))
            ):
                self._secret = True
            elif self._values and (is_looked_up or secrets.is_public(text)):
                self._values.covered[f"file {file.name} {checksum(text)}"] = secrets.list_ssh_keys([text])
            if is_template:
                self._texts.append(text)

    def _find(self, name: str) -> Iterator[Path]:
        """Yield all places where Ansible may look, because each action has its own order."""
        if not name.strip("./"):
            return
        for directory in (*self._variables.get("ansible_search_path", ()), self._loader.get_basedir()):
            for inside in ("", "files", "templates", "vars"):
                path = Path(directory, inside, os.path.expanduser(name))
                if os.path.exists(path):
                    yield path

    def _rendered(self, source: str) -> list[str]:
        try:
            return list(texts_in(render(source, self._variables, self._loader)))
        except AnsibleError:
            return []

    def _names_in_vaults(self) -> Iterator[str]:
        """The task may be C(include_vars)."""
        for path in self._vaults:
            try:
                content = self._loader.load_from_file(path)
            except AnsibleError, UnicodeError:
                continue
            if isinstance(content, Mapping):
                yield from map(str, content)
