"""The backup jobs in /etc/pve/vzdump.cron (PVE/VZDump/Common.pm of pve-guest-common).

The ID of a job is the digest of the file and its number, so every write gives all jobs new IDs.
"""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass, field
from typing import Any

from . import pvefiles, schema
from .text import digest, split_list, truth

FILE = "vzdump.cron"
_DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
_LINE = re.compile(r"(\d+)\s+(\d+)\s+\*\s+\*\s+(\S+)\s+root\s+(?:/\S+/)?(#?)vzdump(?:\s+(.*))?")
_NO_OPTIONS = ("id", "schedule", "starttime", "dow", "enabled", "comment", "repeat-missed")

Job = dict[str, Any]


@dataclass
class Cron:
    """`jobs` by ID, with their start as a schedule. `others`: lines that are no valid job, which the API hides and keeps."""

    jobs: dict[str, Job] = field(default_factory=dict)
    others: list[str] = field(default_factory=list)


def read() -> Cron:
    text, cron = pvefiles.read(FILE), Cron()
    for line in text.splitlines():
        if not line.strip() or re.match(r"#|PATH\s*=", line):
            continue
        try:
            cron.jobs[f"{digest(text)}:{len(cron.jobs) + 1}"] = _job(line)
        except ValueError:
            cron.others.append(line)
    return cron


def _job(line: str) -> Job:
    match = _LINE.fullmatch(line)
    if not match:
        raise ValueError(line)
    minute, hour, days, disabled, arguments = match.groups()
    chosen = _days(days)
    start = f"{int(hour):02}:{int(minute):02}"
    schedule = start if len(chosen) == len(_DAYS) else f"{','.join(chosen)} {start}"
    # Perl's false is the empty text
    return {**_options(shlex.split(arguments or "")), "schedule": schedule, "enabled": "" if disabled else 1}


def _days(text: str) -> list[str]:
    chosen = set(_DAYS if text == "*" else ())
    for word in split_list(text.lower().strip("*")):
        if re.fullmatch("[0-7]", word):
            chosen.add(_DAYS[int(word) - 1])
        else:
            first, _dash, last = word.partition("-")
            chosen.update(_DAYS[_DAYS.index(first) : _DAYS.index(last or first) + 1])
    return [day for day in _DAYS if day in chosen]


def _options(words: list[str]) -> Job:
    """Numbers stay texts."""
    known = schema.description("POST", "/cluster/backup")["params"]
    job: Job = {}
    while words:
        word = words.pop(0)
        if not word.startswith("-"):
            job["vmid"] = ",".join([*split_list(job.get("vmid")), word])
            continue
        name, equals, value = word.lstrip("-").partition("=")
        if name not in known or name in _NO_OPTIONS:
            raise ValueError(name)
        if not equals and words and not words[0].startswith("-"):
            value = words.pop(0)
        if known[name]["type"] == "boolean":
            job[name] = int(truth(value or 1))
        else:
            job[name] = [*job.get(name, ()), value] if known[name]["type"] == "array" else value
    return job


def write(cron: Cron) -> None:
    """Every job becomes quiet."""
    lines = ["# cluster wide vzdump cron schedule", "", 'PATH="/usr/sbin:/usr/bin:/sbin:/bin"', ""]
    for job in cron.jobs.values():
        days, _blank, start = job["schedule"].rpartition(" ")
        hour, minute = map(int, start.split(":"))
        words = split_list(job.get("vmid"))
        for name, value in {**job, "quiet": 1}.items():
            if name not in (*_NO_OPTIONS, "vmid"):
                text = ",".join(split_list(value)) if name == "mailto" else value
                words += [
                    word for one in (text if isinstance(text, list) else [text]) for word in (f"--{name}", str(one))
                ]
        numbers = ",".join(str(_DAYS.index(day) + 1) for day in split_list(days)) or "*"
        lines.append(f"{minute} {hour} * * {numbers:11} root {'' if job['enabled'] else '#'}vzdump {shlex.join(words)}")
    pvefiles.write(FILE, "".join(f"{line}\n" for line in (*lines, *cron.others)))
