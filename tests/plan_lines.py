"""The changes of a plan and of a run as (host, change), so that they can be compared exactly."""

import json
import re
from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.module_utils.core.readable import describe_line

CALLBACK = "baremetal.proxmox.phases"


def of_plan(file: Path) -> list[tuple[str, str]]:
    return sorted((one["host"], one["change"]) for one in json.loads(file.read_text()) if one["action"] != "note")


def as_shown(planned: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return the lines of a plan file in the words that a run prints."""
    return sorted((host, describe_line(change)) for host, change in planned)


def of_run(output: str) -> list[tuple[str, str]]:
    lines = re.findall(r"(?m)^  ((?:(?:pve\d|pbs\d|\w+-\d+)(?: -> \S+?)?(?:, )?)+): (.+)$", output)
    # a run adds the values to each option
    lines = [(hosts, re.sub(r"(?<=[:,] )(\w+) (?:[^,]*->|[+-])[^,]*", r"\1", what)) for hosts, what in lines]
    lines = [(hosts, re.sub(r"^((?:create|delete) pool \S+): vms$", r"\1", what)) for hosts, what in lines]
    return sorted((re.sub(r".* -> |\(.*", "", host), what) for hosts, what in lines for host in hosts.split(", "))
