# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which values no finding may show."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory import raw
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.raw import secrets

TOKEN = {"tokenid": "bob@pve!laptop", "secret_file": "/etc/pve/priv/laptop.token"}


class EncryptedString(str):
    """Stands for Ansible's class, which needs a vault."""

    __slots__ = ()


def test_id_and_file_of_a_token_are_no_secrets():
    assert list(secrets({"team_tokens": [{**TOKEN, "value": "hunter2"}]}, {}, {})) == ["hunter2"]


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("tokenid", "bob@pve!laptop=hunter2"),
        ("tokenid", "bob@pbs!laptop:hunter2"),
        ("tokenid", "hunter2"),
        ("tokenid", EncryptedString("bob@pve!laptop")),
        ("secret_file", "hunter2"),
    ],
)
def test_anything_else_in_their_place_stays_hidden(monkeypatch, key, value):
    monkeypatch.setattr(raw, "EncryptedString", EncryptedString)
    assert list(secrets({"team_tokens": [{**TOKEN, key: value}]}, {}, {})) == [value]
