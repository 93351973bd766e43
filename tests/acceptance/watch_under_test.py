"""The watch on a rack, with its real timer, and a webhook that receives its messages."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.baremetal.proxmox.tests.acceptance.site_services import HOOKS, Services
from pve_rehearsal.rack.processes import wait_until

UNIT = "baremetal-proxmox-watch"
SECONDS = 240


@dataclass
class Watch:
    site: Any
    services: Services

    def messages(self, state: str = "") -> list[str]:
        """Return the texts so far, or those of problems that `began` or `ended`. Root's mail is left out."""
        texts = []
        for hook in self.services.hooks():
            fields = hook["fields"]
            if fields.get("type") == "rack-watch" and state in ("", fields["state"]):
                texts.append(hook["text"])
        return texts

    def until_told(self, state: str, name: str) -> None:
        def told() -> bool:
            return any(name in text for text in self.messages(state))

        wait_until(told, SECONDS, f"a message that the problem of {name} {state}", interval=0.5)

    def rounds(self, count: int) -> None:
        """Wait until so many more rounds have ended on each machine. A round has ended when the next one has begun."""
        starts: dict[str, set[str]] = {node: set() for node in self.site.nodes}
        command = ["systemctl", "show", "--value", "--property=ExecMainStartTimestampMonotonic", f"{UNIT}.service"]

        def ended() -> bool:
            for node, seen in starts.items():
                seen |= {self.site.run(node, command).strip()} - {"0"}
            return all(len(seen) > count for seen in starts.values())

        wait_until(ended, SECONDS, f"{count} rounds of the watch", interval=2)


@contextmanager
def watched(site: Any, directory: Path, interval: int) -> Iterator[Watch]:
    """Install the watch on all machines, and stop it at the end."""
    with Services(site.rack, directory).running() as services:
        url = f"http://{services.address}:{HOOKS}"
        template = "{% raw %}{{ url-encode severity }}{% endraw %}"
        variables = {
            "pve_alerts_webhooks": [{"name": "test", "url": f"{url}/hook?severity={template}"}],
            "pve_alerts_heartbeat": f"{url}/heartbeat",
            "pve_alerts_watch_interval": interval,
            # the storages are on the disk of the host
            "pve_alerts_full_percent": 99,
        }
        site.converge("-e", json.dumps(variables), playbook="alerts.yml")
        try:
            yield Watch(site, services)
        finally:
            end = f"systemctl disable --now {UNIT}.timer; systemctl stop {UNIT}; systemctl reset-failed {UNIT}"
            for node in site.nodes:
                # pytest shows the journal if a test has failed
                site.rack.exec(node, ["sh", "-c", f"journalctl --no-pager --lines 30 --unit {UNIT}; {end}"])
