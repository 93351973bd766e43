"""A small NetBox for tests: prefixes and IP addresses of its REST API, as NetBox 4.7.3 answers."""

from __future__ import annotations

import http.server
import itertools
import json
import re
import ssl
import threading
from collections.abc import Iterator
from ipaddress import ip_interface, ip_network
from pathlib import Path
from types import TracebackType
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

Row = dict[str, Any]
# as the server words it
FULL = "Insufficient resources are available to satisfy the request"


class Refusal(Exception):
    """C(args): status and body."""


class NetBox:
    """C(calls): method, path with query, and body of all requests. C(page): objects on a page, unless the client asks for less.

    With C(tls), the files of a certificate and its key, it speaks HTTPS.
    C(moved): where it sends all clients instead of answering.
    """

    def __init__(self, token: str, page: int = 50, tls: tuple[Path, Path] | None = None) -> None:
        self.token = token
        self.page = page
        self.moved = ""
        self.calls: list[tuple[Any, ...]] = []
        self.prefixes: list[Row] = []
        self.addresses: list[Row] = []
        self._ids = itertools.count(1)
        # NetBox has one for its available addresses, too
        self._lock = threading.Lock()
        server = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def _answer(self) -> None:
                length = int(self.headers.get("Content-Length") or 0)
                body = json.loads(self.rfile.read(length)) if length else None
                server.calls.append((self.command, self.path.removeprefix("/api/ipam/"), *([body] if length else [])))
                try:
                    if server.moved:
                        raise Refusal(302, None)
                    status, answer = server._answer(self.command, self.path, self.headers["Authorization"], body)
                except Refusal as refusal:
                    status, answer = refusal.args
                data = b"" if answer is None else json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                if server.moved:
                    self.send_header("Location", server.moved)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            do_GET = do_POST = do_DELETE = _answer

            def log_message(self, *_arguments: Any) -> None:
                pass

        self._http = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            self._http.socket = context.wrap_socket(self._http.socket, server_side=True)
        self.url = f"http{'s' if tls else ''}://127.0.0.1:{self._http.server_port}"

    def __enter__(self) -> NetBox:
        threading.Thread(target=self._http.serve_forever, args=[0.01], daemon=True).start()
        return self

    def __exit__(
        self, _type: type[BaseException] | None, _error: BaseException | None, _trace: TracebackType | None
    ) -> None:
        self._http.shutdown()
        self._http.server_close()

    # -- what somebody has entered

    def add_prefix(self, prefix: str, vrf: str | None = None, *, is_pool: bool = False) -> None:
        about = {"id": sum(map(ord, vrf)), "name": vrf, "rd": f"65000:{vrf}"} if vrf else None
        self.prefixes.append({"id": next(self._ids), "prefix": prefix, "vrf": about, "is_pool": is_pool})

    def add_address(self, address: str, description: str = "", dns_name: str = "", vrf: Row | None = None) -> Row:
        row = {
            "id": next(self._ids),
            "address": address,
            "vrf": vrf,
            "status": {"value": "active", "label": "Active"},
            "dns_name": dns_name.lower(),
            "description": description,
        }
        self.addresses.append(row)
        return row

    def reserved(self) -> dict[str, str]:
        """Descriptions by address."""
        return {row["address"]: row["description"] for row in self.addresses}

    # -- the API

    def _answer(self, method: str, url: str, authorization: str | None, body: Any) -> tuple[int, Any]:
        scheme = "Bearer" if self.token.startswith("nbt_") else "Token"
        if authorization != f"{scheme} {self.token}":
            # 401 is for servers that tell a client how to log in
            raise Refusal(403, {"detail": f"Invalid v{2 if scheme == 'Bearer' else 1} token"})
        path, query = urlsplit(url).path, {name: values[-1] for name, values in parse_qs(urlsplit(url).query).items()}
        if (method, path) == ("GET", "/api/ipam/prefixes/"):
            rows = [row for row in self.prefixes if row["prefix"] == query.get("prefix", row["prefix"])]
            return 200, self._paged(rows, path, query)
        if (method, path) == ("GET", "/api/ipam/ip-addresses/"):
            begin = query.get("description__isw", "").lower()
            rows = [row for row in self.addresses if row["description"].lower().startswith(begin)]
            return 200, self._paged(rows, path, query)
        if found := re.fullmatch(r"/api/ipam/prefixes/(\d+)/available-ips/", path):
            prefix = next((row for row in self.prefixes if row["id"] == int(found[1])), None)
            if prefix and method == "GET":
                free = itertools.islice(self._free(prefix), int(query.get("limit", self.page)))
                return 200, [
                    {"family": ip_interface(one).version, "address": one, "vrf": prefix["vrf"]} for one in free
                ]
            if prefix and method == "POST":
                return 201, self._reserve(prefix, body)
        if method == "DELETE" and (found := re.fullmatch(r"/api/ipam/ip-addresses/(\d+)/", path)):
            for row in [row for row in self.addresses if row["id"] == int(found[1])]:
                self.addresses.remove(row)
                return 204, None
        raise Refusal(404, {"detail": "Not found."})

    def _paged(self, rows: list[Row], path: str, query: dict[str, str]) -> Row:
        limit, offset = min(self.page, int(query.get("limit", self.page))), int(query.get("offset", 0))
        further = urlencode({**query, "limit": limit, "offset": offset + limit})
        return {
            "count": len(rows),
            "next": f"{self.url}{path}?{further}" if offset + limit < len(rows) else None,
            "previous": None,
            "results": rows[offset : offset + limit],
        }

    def _free(self, prefix: Row) -> Iterator[str]:
        network = ip_network(prefix["prefix"])
        taken = {ip_interface(row["address"]).ip for row in self.addresses if row["vrf"] == prefix["vrf"]}
        offered = network if prefix["is_pool"] else network.hosts()
        return (f"{ip}/{network.prefixlen}" for ip in offered if ip not in taken)

    def _reserve(self, prefix: Row, body: Any) -> Any:
        with self._lock:
            wanted = body if isinstance(body, list) else [body]
            free = list(itertools.islice(self._free(prefix), len(wanted)))
            if len(free) < len(wanted):
                raise Refusal(409, {"detail": FULL})
            made = [self.add_address(ip, vrf=prefix["vrf"], **one) for ip, one in zip(free, wanted, strict=True)]
        return made if isinstance(body, list) else made[0]
