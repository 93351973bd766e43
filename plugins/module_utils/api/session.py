# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One HTTPS connection to one API: authentication, trust, and the meaning of an answer. No retries here.

Libraries are imported where they are used: in check mode on a bare machine they are not installed yet.
"""

from __future__ import annotations

import json
import os
import re
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Protocol
from urllib.parse import quote

from ..core.errors import ApiError, AuthError, CliError, ConnectionLost, NotInstalled, ProxmoxError, Timeout
from ..core.secrecy.http_secrets import fits_header
from ..machine import commands
from ..machine.certificates import TrustError, file_fingerprint, served_file
from ..machine.machine import Machine
from .product import VIRTUAL_ENVIRONMENT, Product

PMXCFS = "/etc/pve"
PVEPROXY_DEFAULTS = "/etc/default/pveproxy"
# The server closes a silent connection after 5 seconds (PVE/APIServer/AnyEvent.pm)
SILENT_SECONDS = 2.0

# Both secrets in one run: most of the time goes into loading PVE::AccessControl (0.17 s measured).
_TICKET_SCRIPT = r"""
my $user = 'root@pam';
print PVE::AccessControl::assemble_ticket($user), "\n";
print PVE::AccessControl::assemble_csrf_prevention_token($user), "\n";
"""
# Half a ticket in the output of a failed run must not become part of an error
_TICKET_COMMAND = commands.Command(("perl", "-MPVE::AccessControl", "-e", _TICKET_SCRIPT), ok=tuple(range(-64, 256)))
_TICKET = re.compile(r"PVE:root@pam:[0-9A-F]{8}::\S+")
_CSRF = re.compile(r"[0-9A-F]{8}:\S+")

LIBRARY_HINT = "Install python3-proxmoxer and python3-requests on it, as the role pve_host does."


class Identity(Protocol):
    """The headers of a call; C(renew) gets new secrets, and returns False where there are none."""

    def headers(self, method: str) -> dict[str, str]:
        pass

    def renew(self) -> bool:
        pass


class Token:
    """An API token: C(user@realm!name) and its secret."""

    def __init__(self, token_id: str, secret: str, product: Product = VIRTUAL_ENVIRONMENT) -> None:
        self._header = {"Authorization": product.token.format(id=token_id, secret=secret)}

    def headers(self, _method: str) -> dict[str, str]:
        if not fits_header(self._header["Authorization"]):
            raise AuthError("the API token contains a character that HTTP does not allow.")
        return self._header

    def renew(self) -> bool:
        return False


class Ticket:
    """A ticket and its CSRF token, fetched on first use and again when the API no longer takes them."""

    def __init__(self, fetch: Callable[[], tuple[str, str]], product: Product = VIRTUAL_ENVIRONMENT) -> None:
        self._fetch = fetch
        self._cookie = product.cookie
        self._pair: tuple[str, str] | None = None

    def headers(self, method: str) -> dict[str, str]:
        try:
            ticket, csrf = self._pair = self._pair or self._fetch()
        except ConnectionLost as error:
            # a login changes nothing: the call that asked for it was not sent, and both may be repeated
            raise ConnectionLost(error.method, error.path, error.cause) from error
        headers = {"Cookie": f"{self._cookie}={quote(ticket, safe='')}"}
        return headers if method == "GET" else {**headers, "CSRFPreventionToken": csrf}

    def renew(self) -> bool:
        self._pair = None
        return True


def mounted() -> bool:
    """Whether /etc/pve is mounted. Raises Hangs, before anything waits for one of its files."""
    return Machine().lstat(f"{PMXCFS}/local") is not None


def local_ticket() -> tuple[str, str]:
    """A root@pam ticket from Proxmox's own code on this node. Nothing secret is in the arguments."""
    mounted()
    try:
        done = commands.Cli().run(_TICKET_COMMAND)
    except (NotInstalled, Timeout) as error:
        raise AuthError(f"cannot create a ticket on this node: {error}", hint=_why_no_ticket()) from error
    lines = done.stdout.splitlines()
    if done.rc == 0 and len(lines) == 2 and _TICKET.fullmatch(lines[0]) and _CSRF.fullmatch(lines[1]):
        return lines[0], lines[1]
    # stdout may hold half a ticket, so only stderr is shown
    reason = (done.stderr.strip() or "no output").splitlines()[-1]
    raise AuthError(
        f"Proxmox created no ticket on this node (perl: exit code {done.rc}, {reason}).", hint=_why_no_ticket()
    )


def _why_no_ticket() -> str | None:
    if os.geteuid() != 0:
        return "Run this as root: set become: true."
    if not mounted():
        return f"{PMXCFS} is not mounted. Check 'systemctl status pve-cluster'."
    return None


def local_fingerprint() -> str:
    """SHA-256 of the certificate that pveproxy serves on this node."""
    return file_fingerprint(served_file(f"{PMXCFS}/local", os.path.isfile), _why_no_ticket)


def local_address() -> str:
    """Where pveproxy listens on this node: everywhere, unless LISTEN_IP binds it to one address."""
    try:
        with open(PVEPROXY_DEFAULTS, encoding="utf-8") as file:
            lines = file.read().splitlines()
    except FileNotFoundError:
        return "localhost"
    values = [
        match.group(2)
        for match in (re.match(r"\s*LISTEN_IP=([\"']?)([0-9A-Fa-f.:]+)\1\s*$", line) for line in lines)
        if match
    ]
    if not values or values[-1] in ("0.0.0.0", "::"):
        return "localhost"
    return f"[{values[-1]}]" if ":" in values[-1] else values[-1]


class Unapplied(list[Any]):
    """The interfaces of a node whose network has pending changes."""


def data_of(answer: Mapping[str, Any]) -> Any:
    """Return the data of an answer of Proxmox VE, which reports pending network changes beside it (PVE/API2/Network.pm)."""
    if answer.get("changes") and isinstance(answer["data"], list):
        return Unapplied(answer["data"])
    return answer["data"]


class HttpSession:
    """Sends single calls through proxmoxer. Raises ApiError, AuthError, ConnectionLost or TrustError.

    fingerprint  called for every new connection, so that a renewed certificate is accepted
    authority    CA file to try when the fingerprint does not match: after a renewal, pveproxy serves the old certificate
                 until it restarts. Each refusal switches between the two.
    """

    def __init__(
        self,
        host: str,
        port: int,
        identity: Identity | None,
        *,
        verify: bool | str = True,
        fingerprint: Callable[[], str] | None = None,
        authority: str | None = None,
        use_environment: bool = False,
        product: Product = VIRTUAL_ENVIRONMENT,
    ) -> None:
        self.host, self.port = host, port
        self._base = f"https://{host}:{port}/api2/json"
        self._identity = identity
        self._verify = verify
        self._fingerprint = fingerprint
        self._authority = authority
        self._ask_authority = False
        self._use_environment = use_environment
        self._product = product
        self._drops = False
        self._last_request = 0.0
        self._session: Any = None
        self._timeout: tuple[float, float] = (10.0, 60.0)

    @property
    def identity(self) -> Identity | None:
        return self._identity

    @property
    def fingerprint(self) -> Callable[[], str] | None:
        return self._fingerprint

    @property
    def product(self) -> Product:
        return self._product

    @staticmethod
    def missing_library() -> str | None:
        try:
            import proxmoxer  # noqa: F401
            import requests  # noqa: F401
        except ImportError as error:
            return str(error)
        return None

    def renew(self) -> bool:
        return self._identity is not None and self._identity.renew()

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        """One attempt. Returns the C(data) of the answer."""
        if missing := self.missing_library():
            raise NotInstalled(f"Python on this machine cannot use the API: {missing}.", hint=LIBRARY_HINT)
        from proxmoxer.core import ProxmoxResource

        self._timeout = (min(10.0, timeout), timeout)
        self._path = path
        resource = ProxmoxResource(base_url=self._base, session=self, serializer=self)(path.strip("/"))
        return getattr(resource, method.lower())(**params)

    def loads(self, response: Any) -> Any:
        """proxmoxer's serializer interface."""
        return self.data(response.request.method, self._path, response.status_code, response.content)

    def data(self, method: str, path: str, status: int, content: bytes) -> Any:
        """Of a successful answer."""
        try:
            answer = json.loads(content)
            data = answer["data"]
        except (ValueError, KeyError, TypeError) as error:
            raise ApiError(status, method, path, "this is not a Proxmox API") from error
        return _with_digest(data, answer.get("digest")) if self._product.digest_aside else data_of(answer)

    def refusal(self, method: str, path: str, status: int, phrase: str, content: bytes) -> ProxmoxError:
        """C(phrase): the text in the status line."""
        reason, errors = _refusal(phrase, content, plain=self._product.plain_errors)
        if status == 401:
            return AuthError(f"{method} {path}: {reason} (HTTP 401)", method=method, path=path)
        return ApiError(status, method, path, reason, errors)

    def request(self, method: str, url: str, data: Any = None, params: Any = None) -> Any:
        """proxmoxer's session interface: the answer, or one of our own errors."""
        import requests

        headers = self._identity.headers(method) if self._identity else {}
        if self._drops and method != "GET":
            # a pveproxy that dropped a connection tends to drop reused ones again, which leaves the write in doubt
            self.close()
        if method != "GET" and time.monotonic() - self._last_request > SILENT_SECONDS:
            # if the server closed it while the write is on its way, that would be in doubt, too
            self.close()
        self._last_request = time.monotonic()
        session = self._session = self._session or self._open()
        try:
            response = session.request(
                method,
                url,
                data=data or None,
                params=params or None,
                headers=headers,
                timeout=self._timeout,
                # per call, because REQUESTS_CA_BUNDLE overrides the session's value
                verify=session.verify,
                allow_redirects=False,
            )
        except requests.exceptions.RequestException as error:
            self.close()
            raise self._lost(method, error) from error
        if response.status_code < 300:
            return response
        # pveproxy closes the connection after every refusal
        self.close()
        raise self.refusal(method, self._path, response.status_code, response.reason or "", response.content)

    def close(self) -> None:
        if self._session is not None:
            self._session.close()
            self._session = None

    def _open(self) -> Any:
        import ssl

        import requests
        import urllib3
        from requests.adapters import HTTPAdapter

        session = requests.Session()
        session.trust_env = self._use_environment
        # without this, requests replaces our token with a login from ~/.netrc
        session.auth = lambda request: request
        session.verify = self._verify
        if self._authority and self._ask_authority:
            session.verify = self._authority
        elif self._fingerprint is not None:
            pin = self._fingerprint()
            # without one, urllib3 loads all public authorities for each connection
            context = urllib3.util.ssl_.create_urllib3_context(cert_reqs=ssl.CERT_NONE)

            class PinnedAdapter(HTTPAdapter):
                def init_poolmanager(self, *args: Any, **kwargs: Any) -> None:
                    super().init_poolmanager(*args, **kwargs, assert_fingerprint=pin, ssl_context=context)

            # the pin replaces the chain: urllib3 compares it during every handshake
            session.verify = False
            session.mount("https://", PinnedAdapter())
        elif self._verify is False:
            # the user turned it off, and needs no warning at every call
            urllib3.disable_warnings(urllib3.exceptions.InsecureRequestWarning)
        return session

    def _lost(self, method: str, error: Exception) -> ProxmoxError:
        import requests
        from urllib3.exceptions import ConnectTimeoutError, NewConnectionError

        causes = list(_causes(error))
        last = str(causes[-1]) or repr(causes[-1])
        untrusted = ("CERTIFICATE_VERIFY_FAILED", "Fingerprints did not match", "doesn't match")
        if any(isinstance(error, requests.exceptions.SSLError) and sign in str(error) for sign in untrusted):
            usable = self._authority is not None and os.path.isfile(self._authority)
            self._ask_authority = usable and not self._ask_authority
            return TrustError(
                f"the certificate of {self._base} is not trusted: {last}.",
                hint="Set api_ca_path or api_fingerprint to match this API.",
            )
        if any(isinstance(cause, socket.gaierror) for cause in causes):
            return ProxmoxError(f"cannot resolve the host name in {self._base}: {last}.")
        unsent = (NewConnectionError, ConnectTimeoutError, requests.exceptions.ConnectTimeout)
        sent = not any(isinstance(cause, unsent) for cause in causes)
        self._drops = self._drops or sent
        return ConnectionLost(method, self._path, last, maybe_done=sent and method != "GET")


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    """The exceptions inside an exception of requests: urllib3 puts them into C(reason) and C(args)."""
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        inner = [getattr(error, "reason", None), *error.args, error.__cause__, error.__context__]
        error = next((one for one in inner if isinstance(one, BaseException)), None)


def _with_digest(data: Any, digest: str | None) -> Any:
    """Adds the digest of the configuration file to each item, as Proxmox VE does."""
    if digest is None:
        return data
    if isinstance(data, list):
        return [{**item, "digest": digest} if isinstance(item, dict) else item for item in data]
    return {**data, "digest": digest} if isinstance(data, dict) else data


def _refusal(phrase: str, content: bytes, *, plain: bool = False) -> tuple[str, dict[str, str]]:
    """The reason is in the status line, in newer versions also in C(message); C(errors) has one for each parameter.

    C(plain): the body is the reason, unless a proxy answered with an HTML page.
    """
    if plain and not content.lstrip().startswith(b"<"):
        return content.decode(errors="replace").strip() or phrase.strip(), {}
    try:
        answer = json.loads(content)
    except ValueError:
        answer = None
    answer = answer if isinstance(answer, dict) else {}
    errors = answer.get("errors")
    reason = str(answer.get("message") or phrase).strip()
    return reason, errors if isinstance(errors, dict) else {}


class PveshReader:
    """Reads through pvesh or its counterpart, for check mode on a machine whose Python has no HTTP library yet."""

    def __init__(self, product: Product = VIRTUAL_ENVIRONMENT) -> None:
        options = {"format": commands.value("--output-format"), "options": commands.each("--")}
        self._command = commands.Command(product.reader, ("path",), options)

    def renew(self) -> bool:
        return False

    def close(self) -> None:
        """There is no connection."""

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        if method != "GET":
            raise NotInstalled("the API is read-only without the HTTP library.", hint=LIBRARY_HINT)
        try:
            done = commands.Cli().run(self._command, path=path, format="json", options=params, timeout=timeout)
        except (NotInstalled, Timeout) as error:
            raise ConnectionLost(method, path, str(error)) from error
        except CliError as error:
            raise ApiError(500, method, path, (error.stderr.strip() or "pvesh failed").splitlines()[-1]) from error
        return json.loads(done.stdout) if done.stdout.strip() else None


class Pvesh(PveshReader):
    """Also sends POST, for calls without secrets or answers. pvesh returns when their task has ended."""

    _CREATE = commands.Command(("pvesh", "create"), ("path",), {"options": commands.each("--")})

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        if method != "POST":
            return super().send(method, path, params, timeout)
        commands.Cli().run(self._CREATE, path=path, options=params, timeout=600)
        return None
