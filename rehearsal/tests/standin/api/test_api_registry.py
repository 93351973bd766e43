"""The table of endpoints: how it finds one, and that Proxmox has each of them."""

from __future__ import annotations

from typing import Any

import apidoc
import pytest
from pvestandin import registry
from pvestandin.errors import ApiError


@pytest.fixture(autouse=True)
def loaded(node: Any) -> None:
    registry.load()


@pytest.mark.parametrize(
    ("method", "path", "template", "params"),
    [
        ("GET", "/storage", "/storage", {}),
        ("GET", "/storage/", "/storage", {}),
        ("GET", "/storage/nas", "/storage/{storage}", {"storage": "nas"}),
        (
            "PUT",
            "/access/users/a@pve/token/t",
            "/access/users/{userid}/token/{tokenid}",
            {"userid": "a@pve", "tokenid": "t"},
        ),
        (
            "GET",
            "/nodes/pve1/tasks/UPID:a:b/status",
            "/nodes/{node}/tasks/{upid}/status",
            {"node": "pve1", "upid": "UPID:a:b"},
        ),
    ],
)
def test_find(method: str, path: str, template: str, params: dict[str, str]) -> None:
    endpoint, found = registry.find(method, path)
    assert (endpoint.path, found) == (template, params)


@pytest.mark.parametrize(("method", "path"), [("POST", "/version"), ("GET", "/nosuch"), ("GET", "/storage/a/b")])
def test_what_is_not_there_is_501(method: str, path: str) -> None:
    with pytest.raises(ApiError) as caught:
        registry.find(method, path)
    assert (caught.value.status, caught.value.message) == (501, f"Method '{method} {path}' not implemented")


def test_a_path_cannot_be_declared_twice() -> None:
    with pytest.raises(ValueError, match="declared twice"):
        registry.endpoint("GET", "/version")(lambda ctx, params: None)


def test_every_endpoint_is_one_of_proxmox() -> None:
    known = {
        (method, path)
        for release in (8, 9, "9.3")
        for path, methods in apidoc.paths("pve", release).items()
        for method in methods
    }
    assert {(endpoint.method, endpoint.path) for endpoint in registry.endpoints()} - known == {("GET", "/")}


def test_a_release_has_its_own_endpoints(node: Any) -> None:
    assert registry.find("GET", "/cluster/ha/rules")
    node.set_release("8.4")
    with pytest.raises(ApiError, match="Method 'GET /cluster/ha/rules' not implemented"):
        registry.find("GET", "/cluster/ha/rules")
