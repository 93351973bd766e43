# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a task uses a secret. Its variables and files are followed by name, so a hashed or encoded secret counts, too."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ..common.findings import looks_secret
from ..validation.raw import is_vaulted
from .journal import Definition, Inputs
from .vaults import is_vault, texts_in, vaulted_variables

_EXPRESSION = re.compile(r"\{\{.*?\}\}|\{%.*?%\}", re.DOTALL)
_WORD = re.compile(r"[A-Za-z_]\w*")
_QUOTED = re.compile(r"""['"]([^'"\n]+)['"]""")
_FILE_LOOKUP = re.compile(r"""\b(?:lookup|query|q)\(\s*['"](?:ansible\.\w+\.)?(?:file|template)['"]\s*,""")
_STRING_OR_PUNCTUATION = re.compile(r"""'[^']*'|"[^"]*"|[][(){},]""")
# They lead to all variables. The names that are used with them are followed instead.
_ALL_VARIABLES = ("hostvars", "vars")
# Filters and lookups
_OF_SECRETS = ("password_hash", "unvault", "hashi_vault")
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


class Tracer:
    def __init__(self, definition: Definition, variables: Mapping[str, Any], loader: DataLoader) -> None:
        self._definition, self._variables, self._loader = definition, variables, loader
        self._secret_names = {*definition.secret_names, *vaulted_variables(variables, loader)}
        self._texts = list(definition.texts)
        self._followed = set(_ALL_VARIABLES)
        self._other_hosts: list[Mapping[str, Any]] = []
        self._files: dict[str, None] = {}
        self._vaults: list[str] = []
        self._secret = False

    def trace(self) -> Inputs:
        for source in self._definition.sources:
            for text in self._rendered(source):
                # the name of a script is followed by its arguments
                for path in list(self._find(text)) or self._find(text.partition(" ")[0]):
                    self._follow_source(path)
        # only these identify the task. A lookup may read a file that differs between controllers.
        sources = list(self._files)
        while self._texts:
            for expression in _EXPRESSION.findall(self._texts.pop()):
                self._follow_expression(expression)
        return Inputs(self._definition.number, self._secret, sources, list(self._names_in_vaults()))

    def _follow_expression(self, expression: str) -> None:
        words = _WORD.findall(expression)
        if "hostvars" in words and not self._other_hosts:
            words += self._followed - set(_ALL_VARIABLES)
            self._add_other_hosts()
        for word in words:
            if word not in self._followed:
                self._followed.add(word)
                self._follow_name(word)
        names = _QUOTED.findall(expression)
        for term in _terms_of_file_lookups(expression):
            # a name that only the template knows may be that of an encrypted file
            rendered = self._rendered(f"{{{{ {term} }}}}")
            self._secret = self._secret or not rendered
            names += rendered
        for name in names:
            for path in self._find(name):
                self._follow_file(path)

    def _add_other_hosts(self) -> None:
        """All names have to be followed again."""
        hostvars = self._variables["hostvars"]
        self._other_hosts = [hostvars.raw_get(name) for name in self._variables["groups"]["all"]]
        self._secret_names.update(vaulted_variables(self._variables, self._loader))
        self._followed = set(_ALL_VARIABLES)

    def _follow_name(self, name: str) -> None:
        value = [variables.get(name) for variables in (self._variables, *self._other_hosts)]
        if name in self._secret_names or name in _OF_SECRETS or looks_secret(name) or is_vaulted(value):
            self._secret = True
        else:
            self._texts += texts_in(value)

    def _follow_source(self, path: Path) -> None:
        for file in sorted(path.rglob("*")) if path.is_dir() else [path]:
            self._follow_file(file)

    def _follow_file(self, file: Path) -> None:
        path = str(file)
        if path in self._files or not os.path.isfile(path) or not os.access(path, os.R_OK):
            return
        self._files[path] = None
        if is_vault(path):
            self._secret = True
            self._vaults.append(path)
        elif file.stat().st_size <= _LARGEST_TEMPLATE:
            text = file.read_text(encoding="utf-8", errors="replace")
            self._secret = self._secret or "$ANSIBLE_VAULT;" in text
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
        if "{{" not in source and "{%" not in source:
            return [source]
        templar = template.Templar(loader=self._loader, variables=self._variables)
        try:
            return list(texts_in(templar.template(getattr(template, "trust_as_template", str)(source))))
        except AnsibleError:
            return []

    def _names_in_vaults(self) -> Iterator[str]:
        """The task may be C(include_vars)."""
        for path in self._vaults:
            try:
                content = self._loader.load_from_file(path)
            except (AnsibleError, UnicodeError):
                continue
            if isinstance(content, Mapping):
                yield from map(str, content)
