# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two halves of a rebuild. Between them, the guest is created like any new one, but not started."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ....api import guest_locks
from ....api.connection import Api
from ....core.changes import Wanted, read_present
from ....core.errors import ProxmoxError
from .. import located, settling
from ..origins import Origins
from ..records import Build
from ..removal import remove_guest
from ..startup import Startup
from ..writing import GuestWriter
from . import request
from .journal import Rebuild
from .survey import Survey


@dataclass(frozen=True)
class Steps:
    guest: GuestWriter
    api: Api
    survey: Survey
    origins: Origins

    def destroy(self, rebuild: Rebuild) -> None:
        vmid, entry, tied = rebuild.item.key, rebuild.entry, self.survey.tied(rebuild.item.key)
        if rebuild.old:
            # the guests before this one may have taken long
            path, _status = settling.current(self.api, f"/nodes/{entry.node}/{entry.kind}/{vmid}")
            guest_locks.await_backup(self.api, path)
            entry.write(self.survey.journal, vmid)
            if settling.current(self.api, path)[1]["status"] == "running":
                path = self.guest.switch(self.api, path, False, Startup.read(rebuild.old.raw.get("startup")).down)
            if located.node_in(path) != entry.node:
                raise ProxmoxError(f"it has moved to {located.node_in(path)} in the meantime.")
            tied.leave_ha()
            if entry.ties.ha:
                tied.await_ha()
            tied.leave_replication(entry.node)
            remove_guest(self.api, path)
        entry.removed = entry.untied = True
        entry.request = max(entry.request, request.seconds(rebuild.item.values))
        entry.write(self.survey.journal, vmid)

    def finish(self, rebuild: Rebuild, item: Wanted) -> None:
        """The first start finds the old addresses and firewall. HA comes last, because it may move the guest."""
        vmid, ties, tied = rebuild.item.key, rebuild.entry.ties, self.survey.tied(rebuild.item.key)
        guest = read_present(self.guest, self.guest.named(self.api, [vmid]))[vmid]
        node = guest.raw["location"]
        if guest.raw["lock"] in ("create", "clone", "destroyed"):
            problem = f"a task has died, and left it locked ({guest.raw['lock']})."
            raise ProxmoxError(problem, hint=f"Unlock and remove guest {vmid} on {node}.")
        if rebuild.entry.untied:
            if "pool" in item.values:
                ties = replace(ties, pool="")
            tied.restore(ties, guest)
            rebuild.entry.untied = False
            rebuild.entry.write(self.survey.journal, vmid)
            guest = read_present(self.guest, self.guest.named(self.api, [vmid]))[vmid]
        if rebuild.restored:
            # its source is unknown, and the request is spent
            Build(request=rebuild.entry.request).write(self.origins.records, vmid)
        elif not rebuild.withdrawn:
            self.origins.record(item, guest)
        if rebuild.starts and not guest.raw["running"] and not guest.values.get("template"):
            self.guest.switch(self.api, f"/nodes/{node}/{self.guest.type}/{vmid}", True)
        tied.restore_replication(ties, node)
        tied.restore_ha(ties, running=rebuild.starts)
        self.survey.journal.drop(vmid)
