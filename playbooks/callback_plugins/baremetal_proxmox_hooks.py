# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Loads the callback baremetal.proxmox.hooks. Ansible finds this file beside the playbooks, so nobody has to enable it."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.callback import hooks


class CallbackModule(hooks.CallbackModule):
    CALLBACK_NEEDS_ENABLED = False
