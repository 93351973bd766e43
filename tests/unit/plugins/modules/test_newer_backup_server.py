# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that Proxmox Backup Server has got after the release of the stand-in."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import identifiers
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.repeated import Repeated
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.datastores import Datastore
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.notifications import ServerMatcher
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.settings import S3Endpoint
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_backup import BackupStandIn

EXPRESSION = {"match": {"type": "severity", "severities": ["error"]}}
NEW = {"expression", "max-snapshot-time-skew", "limit-active-requests", "limit-passive-requests"}


class Newer(BackupStandIn):
    """C(settings): the new ones, by the path of their item. C(sent): the parameters of each update."""

    def __init__(self, root, monkeypatch):
        super().__init__(root, monkeypatch, "4.2")
        self.settings, self.sent, self.patch_level = {}, [], "15"
        self.call("POST", "/config/datastore", name="one", path="/srv/one")
        self.call("POST", "/config/s3", id="cloud", endpoint="s3.example.org", access_key="a", secret_key="b")
        self.call("POST", "/config/notifications/matchers", name="night", mode="any", match_severity=["info"])

    def send(self, method, path, params, timeout):
        if method == "PUT":
            self.sent.append({name: value for name, value in params.items() if name != "digest"})
            deleted = list(params.get("delete", ()))
            kept = {name: value for name, value in self.settings.get(path, {}).items() if name not in deleted}
            self.settings[path] = kept | {name: params[name] for name in NEW & params.keys()}
            params = {name: value for name, value in params.items() if name not in {*NEW, "delete"}}
            if rest := [name for name in deleted if name not in NEW]:
                params["delete"] = Repeated(rest)
        answer = super().send(method, path, params, timeout)
        if path == "/version":
            return {**answer, "release": self.patch_level}
        for row in answer if isinstance(answer, list) else ():
            row.update(self.settings.get(f"{path}/{row.get('name') or row.get('id')}", {}))
        if method == "GET" and isinstance(answer, dict):
            answer.update(self.settings.get(path, {}))
        return answer

    def converge(self, resource, item):
        self.sent.clear()
        result = self.module(resource, config=[item])
        assert not result["failed"], result["msg"]
        assert not self.module(resource, config=[item])["changed"]
        return self.sent


@pytest.fixture(name="server")
def fixture_server(tmp_path, monkeypatch):
    return Newer(tmp_path, monkeypatch)


def test_expression_and_conditions_replace_each_other(server):
    (sent,) = server.converge(ServerMatcher, {"name": "night", "expression": EXPRESSION})
    assert (json.loads(sent["expression"]), list(sent["delete"])) == (EXPRESSION, ["match-severity", "mode"])
    assert {"name": "night", "expression": EXPRESSION} in server.module(ServerMatcher, state="gathered")["gathered"]
    (sent,) = server.converge(ServerMatcher, {"name": "night", "match_severity": ["error"]})
    assert list(sent["delete"]) == ["expression"]


@pytest.mark.parametrize("span", ["5min", "5m", 300, "4m 60s"])
def test_time_skew(server, span):
    assert server.converge(Datastore, {"name": "one", "max_snapshot_time_skew": "1min"}) == []
    assert server.converge(Datastore, {"name": "one", "max_snapshot_time_skew": span}) == [
        {"max-snapshot-time-skew": "300s"}
    ]
    server.settings["/config/datastore/one"] = {"max-snapshot-time-skew": "5 minutes"}
    assert server.converge(Datastore, {"name": "one", "max_snapshot_time_skew": span}) == []


@pytest.mark.parametrize("span", ["25h", "1M", "soon", "-5", "1.5h", "5 parsecs"])
def test_bad_time_skew(server, span):
    result = server.module(Datastore, config=[{"name": "one", "max_snapshot_time_skew": span}])
    assert "max_snapshot_time_skew: expected a time span" in result["msg"]


def test_request_limits(server):
    item = {"id": "cloud", "limit_active_requests": 50, "limit_passive_requests": 200}
    assert server.converge(S3Endpoint, item) == [{"limit-active-requests": "50", "limit-passive-requests": "200"}]


@pytest.mark.parametrize(
    ("resource", "item", "since"),
    [
        (ServerMatcher, {"name": "night", "expression": EXPRESSION}, "4.2.10"),
        (Datastore, {"name": "one", "max_snapshot_time_skew": "5min"}, "4.2.9"),
        (S3Endpoint, {"id": "cloud", "limit_passive_requests": 1}, "4.2.4"),
    ],
)
def test_older_server_refuses(server, resource, item, since):
    server.patch_level = "3"
    assert f"{since} or later, this is 4.2.3" in server.module(resource, config=[item])["msg"]
    assert server.sent == []


def test_subscription_key_for_arm():
    assert identifiers.SERVER_SUBSCRIPTION.fullmatch("pbss-arm-0123456789")
