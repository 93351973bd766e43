# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The base of all modules that a step can run. Their code arrives among their options, see C(plugin_utils/shipping)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from . import variables

BUNDLE = "_baremetal_proxmox_bundle"


class PreparedModule(AnsibleModule):
    def _load_params(self) -> None:
        """Ansible has no public hook between reading the options and checking and logging them."""
        super()._load_params()
        self.params.pop(BUNDLE, None)
        variables.adopt(self.params)
        self.prepare()

    def prepare(self) -> None:
        """Adjust C(params), which are still as the user wrote them."""
