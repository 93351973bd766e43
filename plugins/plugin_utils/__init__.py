# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The controller's code. Importing it refuses an older Python or ansible-core, so this file must run on those, too."""

from __future__ import annotations

import multiprocessing
import sys

from ansible.errors import AnsibleError
from ansible.release import __version__

PYTHON = (3, 15)
ANSIBLE = (2, 22)


def require_releases(python: tuple[int, ...], ansible: str) -> None:
    if python >= PYTHON and tuple(map(int, ansible.split(".")[:2])) >= ANSIBLE:
        return
    # After any other exception, Ansible warns and goes on without the plugin. But a worker that exits prints nothing.
    refusal = AnsibleError if multiprocessing.parent_process() else SystemExit
    raise refusal(
        f"baremetal.proxmox requires Python {_dotted(PYTHON)} and ansible-core {_dotted(ANSIBLE)} on the controller, "
        f"but this is Python {_dotted(python)} with ansible-core {ansible}.\n"
        f"Create a virtualenv with python{_dotted(PYTHON)}, and install the collection's requirements.txt in it. "
        "For AWX, rebuild the execution environment."
    )


def _dotted(release: tuple[int, ...]) -> str:
    return ".".join(map(str, release))


require_releases(sys.version_info[:2], __version__)
