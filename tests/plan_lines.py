"""The changes of a plan and of a run as (host, change), so that they can be compared exactly."""

import json
import re
from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.words.readable import describe_line

CALLBACK = "baremetal.proxmox.phases"
_NETWORK = "change the network"


def of_plan(file: Path) -> list[tuple[str, str]]:
    return sorted((one["host"], one["change"]) for one in json.loads(file.read_text()) if one["action"] != "note")


def as_shown(planned: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return the lines of a plan file in the words that a run prints."""
    return sorted((host, describe_line(change)) for host, change in planned)


def of_run(output: str) -> list[tuple[str, str]]:
    lines = re.findall(r"(?m)^  ((?:(?:pve\d|pbs\d|\w+-\d+)(?: -> \S+?)?(?:, )?)+): (.+)$", output)
    found = [
        (re.sub(r".* -> |\(.*", "", host), _as_stored(what)) for hosts, what in lines for host in hosts.split(", ")
    ]
    # a run prints a line for each interface
    networks = {one for one in found if one[1] == _NETWORK}
    return sorted([*networks, *(one for one in found if one not in networks)])


def _as_stored(printed: str) -> str:
    """A run adds the name and the node of a guest, and the values of each option."""
    title, _colon, details = printed.partition(": ")
    title = re.sub(r"^(\w+ \D+ \d+) \([\w.-]+\)( on \S+)?$", r"\1", title)
    if title == _NETWORK or re.match("(create|delete) pool ", title) or not details:
        return title
    if not re.search("→| [+-]", details):
        return f"{title}: {details.replace('; ', ', ')}"
    options = dict.fromkeys(re.split("[ .]", text)[0] for text in details.split("; "))
    return f"{title}: {', '.join(options)}"
