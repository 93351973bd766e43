"""An AWX that remembers what it is told. It knows the format of the API, and nothing of AWX's rules."""

from __future__ import annotations

import json
import re
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit

Item = dict[str, Any]
# What the playbook expects to exist
EXISTING = {
    "organizations": ["Default", "Without Galaxy"],
    "inventories": ["rack"],
    "credentials": ["SSH key of the rack", "Vault of the rack", "Git"],
}
FINISHED = {
    "status": "successful",
    "failed": False,
    "finished": "2026-01-04T06:00:00Z",
    "event_processing_finished": True,
}


class Awx(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.items: dict[str, dict[int, Item]] = {}
        # sub-collections and surveys, by path
        self.related: dict[str, Any] = {}
        self.writes: list[tuple[str, str]] = []
        for kind, names in EXISTING.items():
            for name in names:
                self.create(kind, {"name": name})
        self.writes.clear()

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server_port}"

    def create(self, kind: str, values: Item) -> Item:
        known = self.items.setdefault(kind, {})
        number = sum(map(len, self.items.values())) + 1
        url = f"/api/v2/{kind}/{number}/"
        names = ("survey_spec", "credentials", "workflow_nodes", "success_nodes", "create_approval_template", "labels")
        related = {name: f"{url}{name}/" for name in (*names, "update")}
        known[number] = {
            "scm_revision": "",
            **values,
            "id": number,
            "url": url,
            "type": kind.removesuffix("s"),
            "related": related,
            "summary_fields": {},
        }
        self.writes.append(("create", f"{kind}: {values.get('name') or values.get('identifier')}"))
        return known[number]


class Handler(BaseHTTPRequestHandler):
    server: Awx

    def log_message(self, *_words: Any) -> None:
        pass

    def do_GET(self) -> None:
        path, query = urlsplit(self.path).path, dict(parse_qsl(urlsplit(self.path).query))
        kind, number, sub = self._split(path)
        if kind is None:
            self._answer(200, {"version": "24.6.1", "current_version": "/api/v2/"})
        elif sub and kind == "workflow_approval_templates":
            self._answer(404, {})
        elif sub == "survey_spec":
            self._answer(200, self.server.related.get(path, {}))
        elif sub:
            self._list(self.server.related.get(path, []))
        elif number:
            self._answer(200, self.server.items[kind][number])
        else:
            wanted = {
                key: value
                for key, value in query.items()
                if key in ("name", "id", "identifier", "type", "workflow_job_template")
            }
            groups = self.server.items
            # templates and projects
            every = [
                row
                for name, group in groups.items()
                if name.endswith(("templates", "projects"))
                for row in group.values()
            ]
            rows = every if kind == "unified_job_templates" else groups.get(kind, {}).values()
            if query.get("galaxy_credentials__isnull") == "False":
                rows = [row for row in rows if row["name"] == "Default"]
            self._list([row for row in rows if all(str(row.get(key)) == value for key, value in wanted.items())])

    def do_POST(self) -> None:
        path, values = urlsplit(self.path).path, self._body()
        kind, number, sub = self._split(path)
        assert kind
        if sub == "survey_spec":
            self.server.related[path] = values
            self.server.writes.append(("survey", path))
            self._answer(200, {})
        elif sub == "create_approval_template":
            node = self.server.items[kind][number or 0]
            approval = self.server.create("workflow_approval_templates", values)
            node["unified_job_template"] = approval["id"]
            node["related"]["unified_job_template"] = approval["url"]
            self._answer(201, approval)
        elif sub == "update":
            update = self.server.create("project_updates", FINISHED)
            # a job changes no setting
            self.server.writes.pop()
            self._answer(202, update)
        elif sub:
            linked = self.server.related.setdefault(path, [])
            linked[:] = [one for one in linked if one["id"] != values["id"]]
            if not values.get("disassociate"):
                linked.append({"id": values["id"]})
            self.server.writes.append(("link", path))
            self._answer(204, None)
        else:
            self._answer(201, self.server.create(kind, values))

    def do_PATCH(self) -> None:
        kind, number, _sub = self._split(urlsplit(self.path).path)
        assert kind
        item = self.server.items[kind][number or 0]
        item.update(self._body())
        self.server.writes.append(("update", f"{kind}: {item.get('name')}"))
        self._answer(200, item)

    def do_DELETE(self) -> None:
        kind, number, _sub = self._split(urlsplit(self.path).path)
        assert kind
        item = self.server.items[kind].pop(number or 0)
        self.server.writes.append(("delete", f"{kind}: {item['name']}"))
        self._answer(204, None)

    def _split(self, path: str) -> tuple[str | None, int | None, str]:
        found = re.fullmatch(r"/api/v2/(\w+)/(?:(\d+)/(?:(\w+)/)?)?", path)
        return (found[1], int(found[2]) if found[2] else None, found[3] or "") if found else (None, None, "")

    def _body(self) -> Item:
        return json.loads(self.rfile.read(int(self.headers.get("Content-Length") or 0)) or b"{}")

    def _list(self, rows: list[Item]) -> None:
        self._answer(200, {"count": len(rows), "next": None, "previous": None, "results": rows})

    def _answer(self, status: int, body: Any) -> None:
        data = b"" if body is None else json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("X-API-Product-Name", "AWX")
        self.send_header("X-API-Product-Version", "24.6.1")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)
