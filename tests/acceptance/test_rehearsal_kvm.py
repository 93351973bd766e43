# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rehearsals of the example inventories that are too large for QEMU without KVM."""

from __future__ import annotations

import pytest
from rehearsal_under_test import ON_KVM, assert_example_passes

pytestmark = [pytest.mark.qemu, pytest.mark.kvm]


@pytest.mark.parametrize("name", ON_KVM)
def test_an_example_passes_unchanged(tmp_path, name):
    assert_example_passes(tmp_path, name)
