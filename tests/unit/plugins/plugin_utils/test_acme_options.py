# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.datacenter import ACME_DOMAINS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.certificates.acme import node_options


def test_domains_take_their_places_and_the_others_are_taken_away():
    found = node_options([{"domain": "a.example", "plugin": "cf", "alias": None}, {"domain": "b.example"}], "internal")
    assert found == {
        **dict.fromkeys(ACME_DOMAINS),
        "acme": {"account": "internal"},
        "acmedomain0": {"domain": "a.example", "plugin": "cf"},
        "acmedomain1": {"domain": "b.example"},
    }


def test_without_domains_nothing_is_left():
    assert node_options([], "default") == {"acme": None, **dict.fromkeys(ACME_DOMAINS)}


def test_more_than_there_are_places():
    with pytest.raises(InputError, match="expected at most 6 domains, found 7"):
        node_options([{"domain": f"{number}.example"} for number in range(7)], "default")
