# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: awx_template
short_description: Adapt the options of an AWX template to the one that exists
version_added: 0.5.0
description:
  - Used by C(playbooks/awx.yml). Keeps the survey questions and extra variables that a template has in AWX, and adds the
    given ones.
  - Reads the template with the lookup C(controller_api) of the collection C(awx.awx).
options:
  _terms:
    description: Options for the module C(job_template) or C(workflow_job_template) of that collection.
    type: list
    elements: dict
    required: true
  endpoint:
    description: Kind of template.
    type: str
    choices: [job_templates, workflow_job_templates]
    default: job_templates
  initial_vars:
    description: Extra variables that only a new template gets.
    type: dict
    default: {}
  stated:
    description: Names of the options that replace what the template has.
    type: list
    elements: str
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
options: "{{ lookup('baremetal.proxmox.awx_template', {'name': 'deploy', 'organization': 'Default', 'survey_spec': survey}) }}"
"""

RETURN = r"""
_raw:
  description: The options to give to the module.
  type: list
  elements: dict
"""

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.loader import lookup_loader
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..plugin_utils.common import awx_templates
from ..plugin_utils.common.awx_templates import Existing, Options


class LookupModule(LookupBase):
    def run(self, terms: list[Options], variables: Any = None, **kwargs: Any) -> list[Options]:
        self.set_options(direct=kwargs)
        return [self._adapted(options) for options in terms]

    def _adapted(self, options: Options) -> Options:
        endpoint, initial = self.get_option("endpoint"), self.get_option("initial_vars")
        organization = str(options["organization"])
        field = "organization" if organization.isdigit() else "organization__name"
        rows = self._ask(endpoint, name=options["name"], **{field: organization})
        if not rows:
            return awx_templates.for_new(options, initial)
        (survey,) = self._ask(f"{endpoint}/{rows[0]['id']}/survey_spec")
        try:
            existing = Existing.of(rows[0], survey)
            return awx_templates.for_existing(options, existing, initial, self.get_option("stated"), Display().warning)
        except ValueError as error:
            raise AnsibleLookupError(f"{options['name']}: {error}") from error

    def _ask(self, endpoint: str, **query: str) -> list[Options]:
        api = lookup_loader.get("awx.awx.controller_api", loader=self._loader, templar=self._templar)
        if api is None:
            raise AnsibleLookupError("The collection awx.awx is not installed.")
        return list(api.run([endpoint], query_params=query))
