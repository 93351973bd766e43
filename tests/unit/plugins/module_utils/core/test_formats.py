# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Numbers and migrations of stored formats."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.formats import Format, NewerFormat

THIRD = Format([lambda data: {"nodes": [data["node"]]}, lambda data: {**data, "since": 0}])


@pytest.mark.parametrize(
    "stored",
    [
        {"node": "pve1"},
        {"format": 1, "node": "pve1"},
        {"format": 2, "nodes": ["pve1"]},
        {"format": 3, "nodes": ["pve1"], "since": 0},
    ],
)
def test_each_earlier_format_is_migrated(stored):
    current = {"nodes": ["pve1"], "since": 0}
    assert (THIRD.migrate(stored, "file"), THIRD.migrate_each([stored], "file")) == (current, [current])
    assert THIRD.stamp(current) == {"format": 3, **current}


@pytest.mark.parametrize("stored", [{"format": 4}, [{"format": 3}, {"format": 4}]])
def test_later_format_is_refused_even_if_it_is_no_list(stored):
    with pytest.raises(NewerFormat) as caught:
        THIRD.migrate_each(stored, "plan.json")
    problem = "plan.json has format 4, but this release only reads up to format 3."
    assert str(caught.value) == f"{problem} Use a newer release of this collection."


@pytest.mark.parametrize("stored", [None, "text", {"format": 1}, [[]]])
def test_other_json_is_no_list_of_objects(stored):
    with pytest.raises(ValueError, match="not a JSON"):
        Format().migrate_each(stored, "file")


@pytest.mark.parametrize("entry", [{"stamp": "11"}, "digest", True])
def test_entry_with_the_name_format_stays(entry):
    assert Format().migrate(Format().stamp({"format": entry}), "file") == {"format": entry}


def test_only_the_first_number_is_omitted():
    assert Format(omits_first=True).stamp({"sdb": 1}) == {"sdb": 1}
    assert Format([dict], omits_first=True).stamp({"sdb": 1}) == {"format": 2, "sdb": 1}
