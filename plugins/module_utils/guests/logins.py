# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The password and the SSH keys of root in a container that exists, or that is a clone.

Proxmox only sets them when it unpacks an image (PVE/LXC/Setup/Base.pm), and never tells them. So a record has what was
applied, and a change is made inside the running container.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ..api.connection import Api
from ..core import effects
from ..core.findings import Finding
from ..definitions.changes import Change, Present, Wanted, declared
from ..definitions.resource import Field
from ..guest_config.options import GuestOptions, parse_options
from ..history import recording
from ..resources.secrets.applied import AppliedSecrets
from ..resources.secrets.places import Place
from ..view.cluster import ClusterView
from .node_files import NodeFiles
from .options import notes
from .options.written import DEFAULTS
from .planning.request import GuestRequest
from .reading.settings import GuestState
from .rebuild.origins import Origins, digest_keys

_UNREADABLE = Place(lambda _machine, _vmid, _row: "\0", personal=True)
_PASSWORD = Field("password", "Password of root.", secret=True, stored=_UNREADABLE)
_KEYS = Field("ssh-public-keys", "SSH keys of root.", secret=True, stored=_UNREADABLE)
# What Proxmox takes for a hash
_HASH = re.compile(r"\$(?:1|2[axy]?|5|6)\$[a-zA-Z0-9./]{1,16}\$[a-zA-Z0-9./]+")
# The argument is the length of the input, so that a broken connection changes nothing
_SET_PASSWORD = """line=$(cat); [ "$(printf %s "$line" | wc -c)" -eq "$1" ]; printf '%s\\n' "$line" | chpasswd"""
_SET_KEYS = """umask 077; mkdir -p ~root/.ssh; cd ~root/.ssh; file=authorized_keys; trap 'rm -f $file.$$' EXIT
cat >$file.$$; [ "$(wc -c <$file.$$)" -eq "$1" ]; touch $file
if grep -q '^# *--- *END *PVE' $file; then sed '/^# *--- *BEGIN *PVE/,/^# *--- *END *PVE/d' $file; else cat $file; fi >>$file.$$
mv $file.$$ $file
"""


@dataclass(frozen=True)
class Login:
    """C(text): the password, or the keys as lines."""

    item: Wanted
    option: Field
    text: str

    @property
    def guest(self) -> Present:
        return Present(self.item.key, None, {}, {})


def _list_logins(item: Wanted) -> Iterator[Login]:
    """An empty list of keys removes them."""
    if item.values.get(_PASSWORD.option):
        yield Login(item, _PASSWORD, str(item.values[_PASSWORD.option]))
    if _KEYS.option in item.values:
        yield Login(item, _KEYS, "".join(f"{key}\n" for key in item.values[_KEYS.option] or ()))


class Logins:
    """Serves one run: C(review) before its first change, C(begin) before each creation, and C(apply) after all changes."""

    def __init__(self, request: GuestRequest, api: Api, origins: Origins, warn: Callable[[str], None]) -> None:
        self._request, self._api, self._origins = request, api, origins
        self._record = AppliedSecrets(request.definition, api, warn)
        self._due: list[Login] = []

    def review(self, items: Sequence[Wanted], present: Mapping[str, Present]) -> Iterator[Finding]:
        for item in items:
            wanted, guest = parse_options(item.values), present.get(item.key)
            if self._request.definition.gone(item.values):
                continue
            for login in _list_logins(item):
                if guest:
                    is_due = self._has_changed(login, wanted, guest)
                else:
                    is_due = bool(wanted.clone and login.text) and not self._is_inherited(login, wanted)
                if is_due and (obstacle := self._find_obstacle(login, wanted, guest)):
                    yield obstacle
                elif is_due:
                    self._due.append(login)

    def _has_changed(self, login: Login, wanted: GuestOptions, guest: Present) -> bool:
        is_initial = login.item.keeps_secrets or login.option.option in wanted.create_only
        if guest.values.get("template") or (is_initial and not _is_unfinished(wanted, guest)):
            return False
        is_running = GuestState.from_row(guest.raw).running
        if login.option is _PASSWORD:
            is_forced = login.item.always and is_running and not self._api.host
            return is_forced or self._record.differs(_PASSWORD, login.text, guest)
        if self._record.has(_KEYS, guest):
            return self._record.differs(_KEYS, login.text, guest)
        build = self._origins.find_build(guest)
        if build is None:
            # nothing tells which keys it has got
            self._record.remember(_KEYS, login.text, guest)
            return False
        if build.keys:
            return digest_keys(wanted.ssh_public_keys) != build.keys
        # an earlier release has left them out, which must not stop a run
        return bool(login.text and _will_run(wanted, guest))

    def _is_inherited(self, login: Login, wanted: GuestOptions) -> bool:
        """A source from the same inventory has got the defaults itself, unless they have changed since."""
        written = self._request.get_written(login.item.key, wanted)
        if not (written.is_default(login.option.option) and written.lists_source):
            return False
        source = Present(wanted.clone, None, {}, {})
        if wanted.clone not in ClusterView(self._api).guests.by_vmid:
            return True
        if self._record.has(login.option, source):
            return not self._record.differs(login.option, login.text, source)
        return not _will_run(wanted, None)

    def _find_obstacle(self, login: Login, wanted: GuestOptions, guest: Present | None) -> Finding | None:
        written = self._request.get_written(login.item.key, wanted)
        key = (written.find_key(login.option.option) or login.option.option).removeprefix(DEFAULTS)
        otherwise = "set update_password: on_create" if guest else f"set {key}: null to keep the login of its source"
        if self._api.host:
            problem, hint = "cannot be set through the API", f"Run the task on a node without api_host, or {otherwise}"
        elif not _will_run(wanted, guest):
            problem, hint = "can only be set while the container runs", f"Set running: true, or {otherwise}"
        else:
            return None
        return login.item.finding(key, problem, hint, warning=bool(self._api.memory and self._api.memory.repairs))

    def begin(self, item: Wanted) -> None:
        """Record what a new container starts with, so that the next run completes an interrupted one."""
        given = {login.option.name: login for login in _list_logins(item)}
        for option in (_PASSWORD, _KEYS):
            login = given.get(option.name, Login(item, option, ""))
            is_due = any(due.item.key == item.key and due.option is option for due in self._due)
            self._record.remember(option, "" if is_due else login.text, login.guest)
        self._record.save()

    def forget(self, change: Change) -> None:
        self._record.note([change], {})

    def apply(self, existing: Mapping[str, Present], *, check_mode: bool) -> list[effects.Declared]:
        """Return the changes to the containers that were C(existing) before the run."""
        entries = []
        self._record.warn_of_unproven()
        for login in self._due:
            lines: Sequence[effects.Change] = ()
            if guest := existing.get(login.item.key):
                value = login.item.values[login.option.option] or []
                change = Change("update", guest.key, login.item, guest, {login.option.name: value})
                entries.append(declared(self._request.definition, change))
                lines = entries[-1].changes
            if not check_mode:
                with recording.making(lines):
                    self._write(login)
        if check_mode:
            self._api.unsaved.append(self._record)
        else:
            self._record.save()
        return entries

    def _write(self, login: Login) -> None:
        if login.option is _KEYS:
            script, text = _SET_KEYS, f"# --- BEGIN PVE ---\n{login.text}# --- END PVE ---\n"
        else:
            script, text = _SET_PASSWORD + (" -e" if _HASH.fullmatch(login.text) else ""), f"root:{login.text}"
        guest = ClusterView(self._api).guests.by_vmid[login.item.key]
        NodeFiles(self._api).run_in_container(guest.node, guest.vmid, script, text)
        self._record.remember(login.option, login.text, login.guest)
        self._record.save()


def _is_unfinished(wanted: GuestOptions, guest: Present) -> bool:
    return notes.is_unfinished(wanted, GuestState.from_row(guest.raw).notes)


def _will_run(wanted: GuestOptions, guest: Present | None) -> bool:
    if guest is None or _is_unfinished(wanted, guest):
        return bool(wanted.running and not wanted.template)
    if wanted.running is None or "running" in wanted.create_only:
        return GuestState.from_row(guest.raw).running
    return wanted.running
