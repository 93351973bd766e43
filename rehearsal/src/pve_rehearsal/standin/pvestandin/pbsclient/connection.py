"""A connection to a datastore: Proxmox Backup Server's API, and the stand-in's own transport (pbsstandin/transport.py)."""

from __future__ import annotations

import hashlib
import http.client
import json
import ssl
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote, urlencode

from .crypt import ClientError

_CONNECT_SECONDS, _ANSWER_SECONDS = 10, 120


@dataclass(frozen=True)
class Repository:
    server: str
    port: int
    store: str
    user: str
    password: str
    fingerprint: str | None = None
    ns: str = ""

    def __str__(self) -> str:
        return f"{self.user}@{self.server}{'' if self.port == 8007 else f':{self.port}'}:{self.store}"


class Connection:
    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self._open: http.client.HTTPSConnection | None = None
        self._headers: dict[str, str] = {}

    def close(self) -> None:
        if self._open:
            self._open.close()
        self._open = None

    def api(self, method: str, name: str, params: dict[str, Any]) -> Any:
        """A call below /admin/datastore/STORE, in the repository's namespace."""
        path = f"/api2/json/admin/datastore/{self.repository.store}/{name}"
        params = {**params, **({"ns": self.repository.ns} if self.repository.ns else {})}
        if method in ("GET", "DELETE"):
            return json.loads(self._request(method, f"{path}?{urlencode(params)}"))["data"]
        return json.loads(self._request(method, path, json.dumps(params).encode(), "application/json"))["data"]

    def transfer(self, operation: str, params: dict[str, Any], body: bytes = b"") -> bytes:
        where = {"store": self.repository.store, "ns": self.repository.ns}
        return self._request("POST", f"/transport/{operation}?{urlencode({**where, **params})}", body)

    def _request(self, method: str, path: str, body: bytes | None = None, kind: str | None = None) -> bytes:
        try:
            connection = self._open or self._connect()
            connection.request(method, path, body, {**self._headers, **({"Content-Type": kind} if kind else {})})
            response = connection.getresponse()
            raw = response.read()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            reason = getattr(error, "strerror", None) or str(error)
            target = f"https://{self.repository.server}:{self.repository.port}/"
            raise ClientError(f"error connecting to {target} - tcp connect error: {reason}") from error
        if response.status >= 400:
            raise ClientError(raw.decode(errors="replace") or response.reason, response.status)
        return raw

    def _connect(self) -> http.client.HTTPSConnection:
        known = self.repository
        if known.fingerprint:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE  # the fingerprint is compared below
        else:
            context = ssl.create_default_context()
        connection = http.client.HTTPSConnection(known.server, known.port, timeout=_CONNECT_SECONDS, context=context)
        self._open = connection
        connection.connect()
        assert isinstance(connection.sock, ssl.SSLSocket)
        connection.sock.settimeout(_ANSWER_SECONDS)
        found = hashlib.sha256(connection.sock.getpeercert(binary_form=True) or b"").hexdigest()
        if known.fingerprint and found != known.fingerprint.replace(":", "").lower():
            raise OSError("certificate validation failed - Certificate fingerprint was not confirmed.")
        if "!" in known.user:
            self._headers = {"Authorization": f"PBSAPIToken={known.user}:{known.password}"}
            return connection
        login = json.dumps({"username": known.user, "password": known.password}).encode()
        data = json.loads(self._request("POST", "/api2/json/access/ticket", login, "application/json"))["data"]
        self._headers = {
            "Cookie": f"PBSAuthCookie={quote(data['ticket'])}",
            "CSRFPreventionToken": data["CSRFPreventionToken"],
        }
        return connection
