# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The wear of SSDs whose firmware counts SSD_Life_Left up or down."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.disks import parse_smart

A400 = "KINGSTON SA400S37480G"


@pytest.mark.parametrize(
    ("model", "firmware", "value", "raw", "worn"),
    [
        (A400, "SBFKB1H5", 3, 97, 3),
        (A400, "SBFKB1H5", 96, 4, 96),
        (A400, "SBFKB1H5", 100, 0, 0),
        (A400, "S3E00100", 5, 5, 95),
        (A400, "03070009", 98, 2, 2),
        (A400, "03070009", 4, 96, 96),
        ("another", "1", 3, 97, 3),
        ("another", "1", 97, 3, 3),
        ("another", "1", 6, 0, 94),
    ],
)
def test_life_left(model, firmware, value, raw, worn):
    table = [{"id": 231, "name": "SSD_Life_Left", "value": value, "raw": {"value": raw}}]
    answer = {"model_name": model, "firmware_version": firmware, "rotation_rate": 0}
    assert parse_smart({**answer, "ata_smart_attributes": {"table": table}})["worn_percent"] == worn
