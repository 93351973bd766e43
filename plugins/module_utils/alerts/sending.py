# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Messages of the watch, through Proxmox's notification system (PVE/Notify.pm), and its heartbeat."""

from __future__ import annotations

import http.client
import json
import re
import time
import urllib.request
from collections.abc import Sequence

from ..core.errors import ProxmoxError
from ..health import notify_worker
from ..health.trouble import Trouble
from ..machine.commands import Command
from ..machine.machine import Machine
from . import server_spool

TEMPLATE = "rack-watch"
_SCRIPT = f"""
use JSON::PP; use PVE::Cluster; use PVE::Notify;
my $data = decode_json(join('', <STDIN>));
PVE::Cluster::cfs_update();
PVE::Notify::notify($data->{{severity}}, '{TEMPLATE}', $data, $data->{{fields}});
"""
_NOTIFY = Command(("perl", "-e", _SCRIPT))
_LONGEST_TITLE = 160


def message(
    place: str, node: str, troubles: Sequence[Trouble], *, ended: bool, consequences: Sequence[Trouble] = ()
) -> dict[str, object]:
    """The end has the severity of the beginning, so that it reaches the same people."""
    severe_first = sorted(troubles, key=lambda one: (not one.severe, one.key))
    lines = [_plain(one.text) for one in severe_first]
    listing = "\n".join(f"- {line}" for line in lines)
    if consequences:
        listing += "\n\nAs a result:\n\n" + "\n".join(f"- {_plain(one.text)}" for one in consequences)
    heading = "These problems have ended" if ended else "New problems"
    return {
        "severity": "error" if any(one.severe for one in troubles) else "warning",
        "title": _title(place, lines, ended=ended),
        "text": f"{heading} on {place}, as {node} sees it:\n\n{listing}",
        "fields": {"type": TEMPLATE, "hostname": node, "state": "ended" if ended else "began"},
    }


def _title(place: str, lines: Sequence[str], *, ended: bool) -> str:
    # the place of a backup server is its own name
    title = lines[0].removeprefix(f"{place}: ")[:_LONGEST_TITLE]
    if len(lines) > 1:
        title += f" (and {len(lines) - 1} more)"
    if ended:
        title = f"Resolved: {title}"
    return f"{place}: {title}"


def _plain(text: str) -> str:
    return "".join(one if one.isprintable() else " " for one in text)


def _is_only_server(machine: Machine) -> bool:
    """A backup server that is also a node sends as a node."""
    return machine.has_backup_server and not machine.has_proxmox


def send(machine: Machine, data: dict[str, object]) -> None:
    """Raises ProxmoxError if every target has failed. Proxmox only logs that (proxmox-notify, Bus::send)."""
    log = _submit(machine, data)
    failures = re.findall(r"could not notify via target.*", log)
    if failures and server_spool.DELIVERED not in log:
        raise ProxmoxError("; ".join(failures))


def _submit(machine: Machine, data: dict[str, object]) -> str:
    """Hand a message to the notification system, and return the log of its delivery."""
    if _is_only_server(machine):
        return server_spool.submit(machine, TEMPLATE, data)
    # first, or each round would add a copy to the queue of a stopped worker
    is_queued = _has_worker(machine)
    began = time.time()
    output = machine.cli.run(_NOTIFY, secret=json.dumps(data), timeout=50)
    log = output.stdout + output.stderr
    if is_queued and server_spool.DELIVERED not in log:
        log += server_spool.await_log(machine, notify_worker.UNIT, began)
    return log


def _has_worker(machine: Machine) -> bool:
    """Raises ProxmoxError if the node has a worker that does not run."""
    state = notify_worker.state(machine)
    if state not in (None, "active", "reloading"):
        raise ProxmoxError(f"cannot send messages: service {notify_worker.UNIT} is not running ({state}).")
    return state is not None


def heartbeat(machine: Machine, url: str) -> None:
    """Through the proxy that webhooks use. An error does not show the URL, which is a secret."""
    settings = "/etc/proxmox-backup/node.cfg" if _is_only_server(machine) else "/etc/pve/datacenter.cfg"
    proxy = re.search(r"^http[_-]proxy:\s*(\S+)", machine.read(settings) or "", re.MULTILINE)
    handler = urllib.request.ProxyHandler(dict.fromkeys(("http", "https"), proxy[1]) if proxy else {})
    try:
        urllib.request.build_opener(handler).open(url, timeout=10).close()
    except OSError as error:
        raise ProxmoxError(f"heartbeat: {error}") from None
    except (ValueError, http.client.HTTPException) as error:
        raise ProxmoxError(f"heartbeat: malformed URL, proxy or answer ({type(error).__name__})") from None
