# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""NetBox's REST API, with what Ansible itself has for HTTP."""

from __future__ import annotations

import json
from http.client import HTTPException, InvalidURL
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode

from ansible.module_utils.urls import ConnectionError as NoConnection
from ansible.module_utils.urls import Request

from ....module_utils.core.errors import ApiError, ConnectionLost, InputError
from ....module_utils.core.secrecy.http_secrets import MALFORMED_URL, header_value, shown_url

Row = dict[str, Any]


class NetBox:
    """Paths are relative to C(/api/). Raises C(ProxmoxError)."""

    def __init__(self, url: str, token: str, *, validate_certs: bool = True, ca_path: str | None = None) -> None:
        url, token = url.strip(), header_value(token, "pve_guest_netbox.token")
        if not url.startswith(("https://", "http://")):
            raise InputError(
                f"pve_guest_netbox.url: expected a URL such as https://netbox.example.org, found '{shown_url(url)}'."
            )
        self._url = f"{url.rstrip('/')}/api/"
        # NetBox 4.5 has introduced tokens with a key, which begin with nbt_
        scheme = "Bearer" if token.startswith("nbt_") else "Token"
        self._http = Request(
            headers={
                "Authorization": f"{scheme} {token}",
                "Accept": "application/json",
                "Content-Type": "application/json",
            },
            timeout=30,
            validate_certs=validate_certs,
            ca_path=ca_path,
            # would give the token to another server, or replace it
            follow_redirects="none",
            use_netrc=False,
        )

    def get(self, path: str, **query: Any) -> Any:
        return self._call("GET", path, query=f"?{urlencode(query)}")

    def all(self, path: str, **query: Any) -> list[Row]:
        """The objects of all pages."""
        rows: list[Row] = []
        while True:
            page = self.get(path, **query, offset=len(rows))
            rows += page["results"]
            if not page["next"]:
                return rows

    def post(self, path: str, data: Any) -> Any:
        return self._call("POST", path, json.dumps(data))

    def delete(self, path: str) -> None:
        """Also succeeds if somebody else has deleted the object."""
        try:
            self._call("DELETE", path)
        except ApiError as error:
            if error.status != 404:
                raise

    def _call(self, method: str, path: str, data: str | None = None, query: str = "") -> Any:
        url = shown_url(self._url) + path
        try:
            with self._http.open(method, self._url + path + query, data=data) as response:
                text = response.read()
        except HTTPError as error:
            refusal = ApiError(error.code, method, url, _reason(error))
            if error.code in (401, 403):
                refusal.hint = "Check the token in pve_guest_netbox and its permissions."
            elif 300 <= error.code < 400:
                refusal.hint = "Set pve_guest_netbox.url to the address that NetBox redirects to."
            raise refusal from None
        except (InvalidURL, ValueError):
            raise InputError(f"pve_guest_netbox.url: {MALFORMED_URL}.") from None
        except (OSError, HTTPException, NoConnection) as error:
            cause = getattr(error, "reason", None) or error
            raise ConnectionLost(method, url, str(cause) or repr(cause), maybe_done=method != "GET") from None
        try:
            return json.loads(text) if text else None
        except ValueError:
            raise ApiError(response.status, method, url, "this is not the API of NetBox") from None


def _reason(error: HTTPError) -> str:
    """The sentence in C(detail), or what is wrong with each field."""
    try:
        answer = json.loads(error.read())
    except ValueError:
        return str(error.reason)
    return str(answer["detail"]) if isinstance(answer, dict) and "detail" in answer else json.dumps(answer)
