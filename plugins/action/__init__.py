# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ansible imports this before it compiles a plugin, so an older controller gets a message instead of a syntax error."""

from __future__ import annotations

from .. import plugin_utils  # noqa: F401  pylint: disable=unused-import
