# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""AnsibleModule for options with secrets: also where they are misspelt or of a wrong shape, nothing shows them.

Ansible masks the values of options that it knows as secret. A password under a name with a typing error, or in a list
where a text is expected, is none of them, and would stand in the result of the failed task at -vvv and in AWX.

Into the journal of the machine, Ansible writes all options in a form (repr) in which it does not find secrets with a quote, a
backslash or several lines. What a module says of that at its beginning (no_log) does not count: the task says it again.

A password such as C(node) or C(pve1) is part of half of all messages. Masking it there would make them unreadable and give the
password away, so such a secret is masked only where a text has it as a value. Any other secret is masked wherever it is,
together with what is attached to it: what remains of a value would say how long the secret is, and where it is used.
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any
from urllib.parse import quote

from ..parsers import tidied
from ..prepared import PreparedModule
from .url_secrets import STARS, is_url_key, mask_text, mask_values, stars, webhook_secrets

HIDDEN = "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
# A shorter text of a wrong shape may be anywhere, and is not masked wherever it is
_LEAST = 8
# May be in a sentence, a host name or a number by chance
_WORD = re.compile(r"[A-Za-z]{1,12}|[\w.-]{1,7}")
# What ends a value in a sentence; a period does so before a blank and at the end
_END = r"""\s'"`=:/@,;&()"""
_BEFORE, _AFTER = rf"[^{_END}]*", rf"(?:[^{_END}.]|\.(?=[^{_END}]))*"
_VALUE = r"""((?i:\b(?:password|passphrase|secret|token|key)\s+)|(?<=['"`=:/@,])){}(?=['"`=:/@,;&.\s]|$)"""

Spec = Mapping[str, Mapping[str, Any]]


class Module(PreparedModule):
    @property
    def masked_spec(self) -> Spec:
        """The argument spec with all options that can hold secrets."""
        return self.argument_spec

    def prepare(self) -> None:
        self.params.update(tidied({"options": self.argument_spec}, self.params))
        self.params["_ansible_no_log"] = True
        for secret in secrets(self.masked_spec, self.params):
            self.no_log_values.update([secret, *_spellings(secret)])

    def exit_json(self, **result: Any) -> None:
        super().exit_json(**self._masked(result))

    def fail_json(self, msg: object, **result: Any) -> None:
        result["msg"] = str(msg) if isinstance(msg, BaseException) else msg
        quoted = {secret for secret in webhook_secrets(self.params) if not is_word(secret)}
        for key in result.keys() & {"msg", "problems"}:
            result[key] = masked_inside(mask_values(result[key], stars), quoted, STARS)
        super().fail_json(**self._masked(result))

    def _masked(self, kwargs: dict[str, Any]) -> dict[str, Any]:
        kwargs.setdefault("invocation", {"module_args": mask_values(shown(self.masked_spec, self.params), stars)})
        # Ansible would replace these inside other words as well
        words = {secret for secret in self.no_log_values if is_word(secret)}
        self.no_log_values -= words
        # Ansible masks only what it prints, and a registered result would keep the others
        result = dict(masked_inside(_replaced(kwargs, self.no_log_values), words, HIDDEN))
        # Its controller would replace the words inside all later output, and there is no public way to keep one back
        if words:
            result["_ansible_new_secrets"] = sorted(self._new_secrets.flush() - words)
        return result

    def warn(self, warning: str, **options: Any) -> None:
        """Ansible adds warnings to the result after it is masked."""
        super().warn(masked(mask_text(warning), self.no_log_values, HIDDEN), **options)


def _spellings(secret: str) -> set[str]:
    """Return the forms in which an exception or a server may quote the secret."""
    raw = secret.encode(errors="replace")
    forms = {secret.strip(), repr(secret)[1:-1], repr(raw)[2:-1], json.dumps(secret)[1:-1], quote(raw, safe="")}
    return {form for form in forms if len(form) >= _LEAST}


def _replaced(value: Any, secrets: Collection[str]) -> Any:
    if isinstance(value, Mapping):
        return {name: _replaced(item, secrets) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_replaced(item, secrets) for item in value]
    if not isinstance(value, str):
        return value
    for secret in sorted((one for one in secrets if one in value), key=len, reverse=True):
        value = HIDDEN if value == secret else value.replace(secret, "********")
    return value


def secrets(spec: Spec, values: Mapping[str, Any]) -> Iterator[str]:
    """The texts in secret options, whatever their shape; and what stands where there should be options with secrets."""
    for name, value in values.items():
        option = _option(spec, name)
        if option.get("no_log"):
            yield from _texts(value)
        elif option.get("options"):
            for item in value if isinstance(value, list) else [value]:
                if isinstance(item, Mapping):
                    yield from secrets(option["options"], item)
                elif has_secrets(option["options"]):
                    yield from (text for text in _texts(item) if len(text) >= _LEAST)


def shown(spec: Spec, values: Mapping[str, Any]) -> dict[str, Any]:
    """The options without the values of those that there are not, and without those of a wrong shape."""
    result: dict[str, Any] = {}
    for name, value in values.items():
        option = _option(spec, name)
        inside = option.get("options")
        if not option and not name.startswith("_ansible_"):
            result[name] = HIDDEN
        elif inside and isinstance(value, list):
            result[name] = [shown(inside, item) if isinstance(item, Mapping) else HIDDEN for item in value]
        elif inside and isinstance(value, Mapping):
            result[name] = shown(inside, value)
        elif inside and value is not None and has_secrets(inside):
            result[name] = HIDDEN
        else:
            result[name] = value
    return result


def _option(spec: Spec, name: Any) -> Mapping[str, Any]:
    plain = str(name).replace("-", "_")
    if plain in spec:
        return spec[plain]
    return next((option for option in spec.values() if name in option.get("aliases", ())), {})


def has_secrets(spec: Spec) -> bool:
    return any(option.get("no_log") or has_secrets(option.get("options") or {}) for option in spec.values())


def has_urls(spec: Spec) -> bool:
    return any(is_url_key(name) or has_urls(option.get("options") or {}) for name, option in spec.items())


def _texts(value: Any) -> Iterator[str]:
    """All texts in a value; a container also as the texts that Ansible makes of it."""
    if isinstance(value, Mapping):
        inside: list[Any] = list(value.values())
    elif isinstance(value, (list, tuple)):
        inside = list(value)
    else:
        if value is not None and not isinstance(value, bool) and str(value):
            yield str(value)
        return
    for one in inside:
        yield from _texts(one)
    if inside:
        yield from {str(value), json.dumps(value, default=str)}


def is_word(secret: str) -> bool:
    return _WORD.fullmatch(secret) is not None


def masked(text: str, secrets: Iterable[str], mask: str) -> str:
    for secret in sorted((one for one in secrets if one in text), key=len, reverse=True):
        if text == secret:
            return mask
        if is_word(secret):
            text = re.sub(_VALUE.format(re.escape(secret)), lambda found: found[1] + mask, text)
        else:
            text = re.sub(_BEFORE + re.escape(secret) + _AFTER, lambda _found: mask, text)
    return text


def masked_inside(value: Any, secrets: Iterable[str], mask: str) -> Any:
    """The same for every text in lists and dicts."""
    if isinstance(value, str):
        return masked(value, secrets, mask)
    if isinstance(value, Mapping):
        return {name: masked_inside(item, secrets, mask) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [masked_inside(item, secrets, mask) for item in value]
    return value
