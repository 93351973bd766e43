# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the API of this machine with Python's standard library.

Importing requests takes longer than most of these runs need for their calls. A cluster that we did not build may also lack it,
and pvesh needs more than half a second for each call.
"""

from __future__ import annotations

import http.client
import ssl
import time
from collections.abc import Mapping
from typing import Any, ClassVar
from urllib.parse import quote, urlencode

from ..core.errors import ConnectionLost
from ..machine.certificates import TrustError, der_fingerprint
from .session import SILENT_SECONDS, HttpSession, Identity, PveshReader, Token

_LOGIN = ("POST", "/access/ticket")
_FORM = {"Content-Type": "application/x-www-form-urlencoded"}


class DirectReader:
    """Takes address, login and fingerprint from C(session), and leaves writes and unexpected certificates to it."""

    # By port. One module may compare several others, and a ticket takes as long as dozens of calls.
    identities: ClassVar[dict[int, Identity]] = {}

    def __init__(self, session: HttpSession) -> None:
        self._session = session
        self._connection: http.client.HTTPSConnection | None = None

    @property
    def fallback(self) -> HttpSession | PveshReader:
        return PveshReader(self._session.product) if HttpSession.missing_library() else self._session

    @property
    def _identity(self) -> Identity | None:
        own = self._session.identity
        return self.identities.setdefault(self._session.port, own) if own and not isinstance(own, Token) else own

    def renew(self) -> bool:
        if self._identity:
            self._identity.renew()
        return self._session.renew()

    def close(self) -> None:
        if self._connection:
            self._connection.close()
            self._connection = None
        self._session.close()

    def send(self, method: str, path: str, params: Mapping[str, Any], timeout: float) -> Any:
        connection = self._connection_for(method, path, timeout)
        began = time.monotonic()
        headers = self._identity.headers(method) if connection and self._identity else {}
        if time.monotonic() - began > SILENT_SECONDS:
            # a busy node takes its time for a ticket
            self.close()
            connection = self._connection_for(method, path, timeout)
        if connection is None:
            return self.fallback.send(method, path, params, timeout)
        address, form = "/api2/json" + quote(path, safe="/%@!:,="), urlencode(params, doseq=True)
        try:
            connection.sock.settimeout(timeout)
            if method == "GET":
                connection.request(method, f"{address}?{form}" if form else address, headers=headers)
            else:
                connection.request(method, address, form, headers | _FORM)
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise ConnectionLost(method, path, str(error) or repr(error)) from error
        if response.status >= 300:
            self.close()
            raise self._session.refusal(method, path, response.status, response.reason, content)
        return self._session.data(method, path, response.status, content)

    def _connection_for(self, method: str, path: str, timeout: float) -> http.client.HTTPSConnection | None:
        try:
            return self._connect(timeout) if method == "GET" or (method, path) == _LOGIN else None
        except TimeoutError as error:
            raise ConnectionLost(method, path, "timed out") from error

    def _connect(self, timeout: float) -> http.client.HTTPSConnection | None:
        """None unless the server presents the certificate that is on disk."""
        if self._connection and self._connection.sock:
            return self._connection
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        host, port, pin = self._session.host.strip("[]"), self._session.port, self._session.fingerprint
        connection = http.client.HTTPSConnection(host, port, timeout=min(10.0, timeout), context=context)
        # it would reconnect without this check
        connection.auto_open = 0
        try:
            expected = pin().replace(":", "").upper() if pin else None
            connection.connect()
            presented = der_fingerprint(connection.sock.getpeercert(binary_form=True) or b"")
            trusted = presented.replace(":", "") == expected
        except (OSError, TrustError) as error:
            if isinstance(error, TimeoutError):
                raise
            trusted = False
        if not trusted:
            connection.close()
        self._connection = connection if trusted else None
        return self._connection
