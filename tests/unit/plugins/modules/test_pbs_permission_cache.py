# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup server caches its ACL, so a change takes effect later."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import permission_cache
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources import permissions
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.access import Acl
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.pbs_pair import (  # noqa: F401  pylint: disable=unused-import
    GRANTS,
    TOKEN,
    fixture_pair,
)


def privileges(pair):
    return pair.pbs.call("GET", "/access/permissions", auth_id=TOKEN, path=GRANTS[0]["path"])


def test_storage_waits_until_its_token_sees_the_datastore(pair):
    pair.cache(0.8)
    pair.grant()
    result = pair.node.module(Storage, config=[pair.definition])
    assert (result["failed"], result["changed"]) == (False, True), result
    assert [call[:2] for call in pair.node.writes] == [("POST", "/storage")] * 2


def test_storage_without_permissions_fails_with_the_reason(pair, monkeypatch):
    monkeypatch.setattr(permission_cache, "SECONDS", 0.1)
    result = pair.node.module(Storage, config=[pair.definition])
    assert "Cannot find datastore 'store1'" in result["msg"]
    assert "both the token and its user need a role" in result["msg"]


def test_acl_returns_when_grants_and_revocations_are_in_effect(pair):
    pair.cache(0.4)
    assert pair.pbs.module(Acl, config=GRANTS)["changed"]
    assert list(privileges(pair)[GRANTS[0]["path"]]) == ["Datastore.Backup"]
    assert pair.pbs.module(Acl, config=GRANTS[:1], state="deleted")["changed"]
    assert privileges(pair) == {}


@pytest.mark.parametrize(
    ("entries", "expected"),
    [
        ([("/", "a@pbs", "Both", True), ("/", "a@pbs!t", "Read", True)], {"read"}),
        ([("/", "a@pbs!t", "Both", True)], set()),
        ([("/", "a@pbs", "Both", False), ("/", "a@pbs!t", "Both", True)], set()),
        ([("/datastore/a", "a@pbs", "Both", True), ("/", "a@pbs!t", "Both", True)], set()),
        (
            [("/", "a@pbs", "Both", True), ("/datastore", "a@pbs", "Read", True), ("/", "a@pbs!t", "Both", True)],
            {"read"},
        ),
        ([("/", "a@pbs", "Both", True), ("/", "a@pbs!t", "Both", True), ("/", "a@pbs!t", "NoAccess", True)], set()),
    ],
)
def test_expected_privileges_of_a_token(entries, expected):
    rows = [dict(zip(("path", "ugid", "roleid", "propagate"), one, strict=True)) for one in entries]
    roles = {"Read": {"read"}, "Both": {"read", "write"}, "NoAccess": set()}
    assert permissions.granted(rows, roles, "a@pbs!t", "/datastore/ab") == expected
