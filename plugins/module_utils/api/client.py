# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Proxmox API as five methods. Transient errors are retried until a deadline, others are raised at once.

A write whose answer was lost is never repeated here: the caller gets ConnectionLost with C(maybe_done), and has to read
the state first.
"""

from __future__ import annotations

import contextlib
import copy
import os
import re
import time
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Protocol
from urllib.parse import quote, unquote

from ..core import task_warnings
from ..core.errors import ApiError, AuthError, ConnectionLost, InputError, ProxmoxError, TaskError, Timeout
from ..core.identifiers import has_dot_segment
from ..core.repeated import Repeated
from ..core.secrecy.http_secrets import header_value
from ..core.wait import Pauses, idle
from ..machine.certificates import TrustError
from ..machine.machine import Machine
from . import backup_server, session
from .direct import DirectReader
from .product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT, Product
from .session import HttpSession, Identity, Ticket, Token

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

CONNECTION_SPEC: dict[str, dict[str, Any]] = {
    "api_host": {"type": "str"},
    "api_port": {"type": "int", "default": 8006},
    "api_user": {"type": "str"},
    "api_password": {"type": "str", "no_log": True},
    "api_token_id": {"type": "str", "no_log": False},
    "api_token_secret": {"type": "str", "no_log": True},
    "api_ca_path": {"type": "path"},
    "api_fingerprint": {"type": "str"},
    "validate_certs": {"type": "bool", "default": True},
    "api_timeout": {"type": "int", "default": 60},
}
BACKUP_CONNECTION_SPEC = {**CONNECTION_SPEC, "api_port": {"type": "int", "default": BACKUP_SERVER.port}}
# The port depends on the product
ANY_CONNECTION_SPEC = {**CONNECTION_SPEC, "api_port": {"type": "int"}}

# cfs_lock in PVE/Cluster.pm, lock_file in PVE/Tools.pm, open_file_locked in proxmox-sys: without the lock, nothing was
# changed
_LOCK_TIMEOUT = re.compile(
    r"got lock request timeout|can't lock file '.*' - got timeout|can't acquire lock '.*' - got timeout"
    r"|[Uu]nable to acquire lock"
)
# AnyEvent::HTTP, between pveproxy and pvedaemon or another node: 595 comes before the request was sent, 596 and above
# after it. A proxy in front of the API answers 502 to 504.
_NEVER_SENT = frozenset({595})
_PERHAPS_SENT = frozenset({502, 503, 504, 596, 597, 598, 599})
# The end of another task has interrupted the start of this one, which never runs (fork_worker in PVE/RESTEnvironment.pm)
_NO_WORKER = "got no worker upid"

# The characters of Latin-1 that UTF-8 writes differently, as they are or percent-encoded
_BEYOND_ASCII = re.compile(r"[\x80-\xff]|%C[23]%[89AB][0-9A-F]")

_FINGERPRINT = re.compile(r"(?:[0-9A-Fa-f]{2}:?){31}[0-9A-Fa-f]{2}")


class Transport(Protocol):
    """One attempt at one call."""

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        pass

    def renew(self) -> bool:
        pass

    def close(self) -> None:
        pass


class Client:
    """Calls take Proxmox's parameter names. None is left out, True and False become 1 and 0, lists are joined.

    C(Repeated) values are sent as arrays.
    """

    def __init__(
        self,
        transport: Transport,
        *,
        timeout: float = 60.0,
        local: bool = False,
        product: Product = VIRTUAL_ENVIRONMENT,
    ) -> None:
        self.product = product
        self._transport = transport
        self._timeout = timeout
        self._local = local
        self._version: tuple[int, ...] | None = None
        self._node: str | None = None
        self._answers: dict[tuple[str, str], Any] | None = None
        self._pauses_seen = Pauses.count
        self.calls = 0

    @classmethod
    def from_module(cls, module: AnsibleModule, product: Product = VIRTUAL_ENVIRONMENT) -> Client:
        """The API that a module's options describe. It connects with the first call."""
        return cls.from_options(module.params, product, check_mode=module.check_mode)

    @classmethod
    def from_options(
        cls, params: Mapping[str, Any], product: Product = VIRTUAL_ENVIRONMENT, *, check_mode: bool = False
    ) -> Client:
        timeout = float(params["api_timeout"])
        if not params["api_host"]:
            _refuse_orphans(params)
            return cls.local(product, reads=check_mode, timeout=timeout)
        return cls(_remote_session(params, product), timeout=timeout, product=product)

    @classmethod
    def local(cls, product: Product = VIRTUAL_ENVIRONMENT, *, reads: bool = False, timeout: float = 60.0) -> Client:
        """The API of this machine. C(reads): the run changes nothing, so it needs no HTTP library."""
        own = local_session() if product is VIRTUAL_ENVIRONMENT else backup_server.local_session()
        return cls(DirectReader(own) if reads else own, timeout=timeout, local=True, product=product)

    @classmethod
    def backup_server(cls, module: AnsibleModule) -> Client:
        """The same for a Proxmox Backup Server, whose options are BACKUP_CONNECTION_SPEC."""
        return cls.from_module(module, BACKUP_SERVER)

    @property
    def installed(self) -> bool:
        """Whether the product is installed. False only on this machine; a remote API always is."""
        return not self._local or any(map(os.path.exists, self.product.installed))

    @property
    def version(self) -> tuple[int, ...]:
        """Such as (9, 2, 11). A backup server returns the last number separately."""
        if self._version is None:
            answer = self.get("/version")
            text = str(answer["version"])
            if self.product is BACKUP_SERVER:
                text = f"{text}.{answer['release']}"
            self._version = tuple(int(part) for part in re.findall(r"\d+", text)[:3])
        return self._version

    def runs_on(self, node: str) -> bool:
        """Whether that node is this machine. It needs no call, and so no privilege."""
        return self._local and node == self.node

    @property
    def node(self) -> str:
        """Name of the node that answers."""
        if self._node is None:
            if self.product is BACKUP_SERVER:
                self._node = "localhost"
            elif self._local:
                self._node = Machine().hostname
            else:
                rows = self.get("/cluster/status")
                self._node = str(next(row["name"] for row in rows if row.get("local")))
        return self._node

    def remember(self, answers: dict[tuple[str, str], Any] | None = None) -> None:
        """Ask everything only once, in a run that changes nothing. After any wait, everything is asked again.

        C(answers): a dictionary that other clients of the same API fill, too.
        """
        self._answers = {} if answers is None else answers

    def forget_answers(self) -> None:
        if self._answers:
            self._answers.clear()

    @contextlib.contextmanager
    def limited_to(self, seconds: float) -> Iterator[None]:
        """Shorten the time for each call and its repetitions."""
        usual = self._timeout
        self._timeout = min(usual, seconds)
        try:
            yield
        finally:
            self._timeout = usual

    def get(self, path: str, /, **params: Any) -> Any:
        if self._answers is None or "/tasks" in path:
            return self.call("GET", path, params)
        if self._pauses_seen != Pauses.count:
            self._pauses_seen = Pauses.count
            self._answers.clear()
        question = (path, repr(sorted(params.items())))
        if question not in self._answers:
            self._answers[question] = self.call("GET", path, params)
        return copy.deepcopy(self._answers[question])

    def post(self, path: str, /, **params: Any) -> Any:
        return self.call("POST", path, params)

    def put(self, path: str, /, **params: Any) -> Any:
        return self.call("PUT", path, params)

    def delete(self, path: str, /, **params: Any) -> Any:
        return self.call("DELETE", path, params)

    def call(self, method: str, path: str, params: Mapping[str, Any] | None = None) -> Any:
        """Returns the C(data) of the answer. Raises ApiError, AuthError, ConnectionLost."""
        if has_dot_segment(path) or re.search(r"//|./$|[?#]", path):
            # the HTTP library would shorten it to the path of something else
            raise InputError(f"{method} {path}: a name in this path is empty or malformed, so the call was not sent.")
        if self.product is VIRTUAL_ENVIRONMENT:
            path = _BEYOND_ASCII.sub(_as_latin_1, path)
        form = {
            name: _form(value, repeats=self.product.repeats)
            for name, value in (params or {}).items()
            if value is not None
        }
        deadline = time.monotonic() + self._timeout
        renewed = False
        for pause in _pauses():
            remaining = max(1.0, deadline - time.monotonic())
            try:
                self.calls += 1
                return self._transport.send(method, path, form, remaining)
            except AuthError:
                # a join replaces the keys that tickets are signed with; the refused call had no effect
                if renewed or not self._transport.renew():
                    raise
                renewed = True
            except ProxmoxError as error:
                failure = _classify(method, path, error, local=self._local)
                if failure is error:
                    raise
                if failure is not None:
                    raise failure from error
                if time.monotonic() + pause >= deadline:
                    if self._local and isinstance(error, ConnectionLost):
                        service = self.product.service
                        error.hint = f"Check 'systemctl status {service}' on this node."
                    raise
                with idle():
                    time.sleep(pause)
        raise AssertionError("unreachable")

    def task(self, upid: str, timeout: float = 600.0) -> str:
        """Waits for a task: C(OK) or C(WARNINGS: n). Raises TaskError with the end of its log, or Timeout."""
        if self._answers:
            # it changes them
            self._answers.clear()
        node = upid.split(":")[1]
        path = f"/nodes/{node}/tasks/{upid}"
        deadline = time.monotonic() + timeout
        for pause in _pauses():
            status = self.get(f"{path}/status")
            if status["status"] == "stopped":
                break
            if time.monotonic() + pause >= deadline:
                raise Timeout(f"task {upid}", timeout, status["status"])
            with idle():
                time.sleep(pause)
        result = str(status.get("exitstatus", "no exit status"))
        if result == "OK":
            return result
        log = [str(row["t"]) for row in self.get(f"{path}/log", start=0, limit=100000)]
        if result.startswith("WARNINGS:"):
            task_warnings.note(upid, result, log)
            return result
        raise TaskError(upid, result, log[-20:])

    def close(self) -> None:
        self._transport.close()


def local_session() -> HttpSession:
    """The API of this node, as root@pam. Its certificate is verified against the file on disk or the cluster's CA."""
    return HttpSession(
        session.local_address(),
        8006,
        Ticket(session.local_ticket),
        fingerprint=session.local_fingerprint,
        authority=f"{session.PMXCFS}/pve-root-ca.pem",
    )


def _remote_session(params: Mapping[str, Any], product: Product) -> HttpSession:
    host, port = params["api_host"], params["api_port"] or product.port
    host = f"[{host}]" if ":" in host and not host.startswith("[") else host
    verify: bool | str = params["validate_certs"]
    pin: Callable[[], str] | None = None
    if fingerprint := params["api_fingerprint"]:
        if not _FINGERPRINT.fullmatch(fingerprint):
            raise InputError(
                f"api_fingerprint: expected 32 pairs of hexadecimal digits (SHA-256), found {fingerprint!r}."
            )
        pin = str(fingerprint).replace(":", "").lower().__str__
    elif params["api_ca_path"] and verify:
        verify = params["api_ca_path"]
        if not os.path.exists(str(verify)):
            raise InputError(f"api_ca_path: no such file or directory: {verify}.")

    def connect(identity: Identity | None) -> HttpSession:
        return HttpSession(host, port, identity, verify=verify, fingerprint=pin, use_environment=True, product=product)

    user, password = params["api_user"], params["api_password"]
    token, secret = params["api_token_id"], params["api_token_secret"]
    if token and secret:
        token, secret = header_value(token, "api_token_id"), header_value(secret, "api_token_secret")
        if "!" not in token and not user:
            raise InputError("api_token_id: expected USER@REALM!NAME, or NAME with api_user.")
        return connect(Token(token if "!" in token else f"{user}!{token}", secret, product))
    if not (user and password):
        raise InputError(
            "api_host: requires api_token_id and api_token_secret, or api_user and api_password. Without api_host, the"
            " module uses the API of the node it runs on, as root, without credentials."
        )
    if "@" not in user:
        raise InputError(f"api_user: {user!r} has no realm. Write it like root@pam.")

    def login() -> tuple[str, str]:
        body = {"username": user, "password": password}
        answer = connect(None).send("POST", "/access/ticket", body, float(params["api_timeout"]))
        if answer.get("NeedTFA") or "CSRFPreventionToken" not in answer:
            raise AuthError(
                f"{user} has two-factor authentication, which modules do not support.", hint="Use an API token."
            )
        return answer["ticket"], answer["CSRFPreventionToken"]

    return connect(Ticket(login, product))


def asking(params: Mapping[str, Any]) -> str:
    """The user (USER@REALM) or token (USER@REALM!NAME) that the options of a connection authenticate."""
    token, user = params.get("api_token_id"), params.get("api_user")
    if not params.get("api_host"):
        return "root@pam"
    return str((token if "!" in token else f"{user}!{token}") if token else user)


def _refuse_orphans(params: Mapping[str, Any]) -> None:
    names = ("api_user", "api_password", "api_token_id", "api_token_secret", "api_ca_path", "api_fingerprint")
    given = [name for name in names if params[name]]
    if given:
        raise InputError(f"{', '.join(given)}: only valid with api_host.")


def _classify(method: str, path: str, error: ProxmoxError, *, local: bool) -> ProxmoxError | None:
    """None if a retry is safe and may help, else the error to raise."""
    if isinstance(error, TrustError):
        # after a join, pveproxy serves its old certificate until it restarts
        return None if local else error
    if isinstance(error, ConnectionLost):
        return error if error.maybe_done else None
    if isinstance(error, ApiError):
        if error.status in _NEVER_SENT or _LOCK_TIMEOUT.search(error.reason) or _NO_WORKER in error.reason:
            return None
        if error.status in _PERHAPS_SENT:
            return None if method == "GET" else ConnectionLost(method, path, str(error), maybe_done=True)
    return error


def _as_latin_1(match: re.Match[str]) -> str:
    """Proxmox VE takes each byte of a path for a character (PVE/APIServer/AnyEvent.pm)."""
    return quote(unquote(match[0]), encoding="latin-1")


def _pauses() -> Any:
    """At most a fifth of a wait is longer than necessary."""
    pause = 0.1
    while True:
        yield pause
        pause = min(pause * 1.25, 2.0)


def _form(value: Any, *, repeats: bool = False) -> str | Repeated:
    """A value as form data. C(repeats): a list is not joined."""
    if isinstance(value, Repeated):
        return value
    if isinstance(value, bool):
        return "1" if value else "0"
    if isinstance(value, (list, tuple)):
        parts = [str(part) for part in value]
        return Repeated(parts) if repeats else ",".join(parts)
    return str(value)
