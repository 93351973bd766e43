# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The forecast of what several jobs keep. The figures are from runs of prune_mark_backup_group in PVE/Storage.pm."""

from __future__ import annotations

from datetime import date

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.pruning import Job, Remains, remains
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.calendar import Event


@pytest.mark.parametrize(
    ("jobs", "expected"),
    [
        ({"*/4:00": {"keep_last": 6}, "monthly": {"keep_yearly": 2}}, Remains(1, 6, 1)),
        (
            {"mon..fri 21:00": {"keep_daily": 14, "keep_monthly": 6}, "sat": {"keep_daily": 14, "keep_monthly": 12}},
            Remains(20, 21, 202),
        ),
        ({"2-30": {"keep_last": 1}}, None),
        ({"at night": {"keep_last": 1}}, None),
    ],
)
def test_what_remains(jobs, expected):
    assert remains([Job("job", schedule, keep) for schedule, keep in jobs.items()]) == expected


@pytest.mark.parametrize(
    ("text", "times"),
    [
        ("quarterly", ["00:00"]),
        ("Monday..wed 8..12/4,22:15:30 UTC", ["08:15", "12:15", "22:15"]),
        ("mon *-*-1..7 23:20/20", ["23:20", "23:40"]),
        ("5", [f"{hour:02}:05" for hour in range(24)]),
        ("sat,sun", []),
        ("yearly", []),
    ],
)
def test_times_on_monday_the_first_of_april(text, times):
    assert [f"{one:%H:%M}" for one in Event.read(text).on(date(2024, 4, 1))] == times
