# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Apart from the kinds of fields, which the client of the API does not need."""

from __future__ import annotations


class Repeated(tuple[str, ...]):
    """The texts of an array: in a form, its parameter is there once for each of them."""
