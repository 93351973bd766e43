# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A view of a cluster that is a dictionary of answers."""

from types import SimpleNamespace

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import ClusterView


def api_of(answers, version=(9, 2, 11)):
    """A key is a path, or a path with its filters, such as "/nodes/pve1/storage/tank/content?content=images"."""

    def get(path, **filters):
        question = path + "?" + "&".join(f"{name}={value}" for name, value in sorted(filters.items()))
        for key in (question, path):
            if key in answers:
                return answers[key]
        if path == "/nodes" or path == "/cluster/resources":
            types = ("node",) if path == "/nodes" else ("qemu", "lxc")
            return [
                row for row in answers.get("resources", ()) if row["type"] in types or question == "/cluster/resources?"
            ]
        raise ApiError(403, "GET", path, "Permission check failed", None)

    client = SimpleNamespace(node="pve1", version=version, runs_on=lambda _node: False)
    return SimpleNamespace(get=get, client=client, host=None, user="root@pam", forecast=None)


def view_of(answers, files=None, planned=None, **more):
    """The answer "resources" has the rows of the nodes, guests and storages."""
    machine = SimpleNamespace(read=(files or {}).get, hostname="pve1")
    return ClusterView(api_of(answers, **more), machine, planned)
