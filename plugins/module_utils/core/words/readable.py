# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes in the user's terms.

Plan files, results and the history store a subject that starts with the name of its module, such as C(ceph_config osd). Approvals
and earlier releases depend on these words, so they are only replaced where a change is shown.
"""

from __future__ import annotations

from .resource_names import NAMES

_KINDS = {**NAMES, "cluster_links": "corosync", "file_backup": "file backup", "guest_address": "guest address"}
_SUBJECTS = {
    "the program of the watch": "the health monitor",
    "cluster_links interrupted change": "the interrupted change of the corosync links",
    "node dns": "DNS settings",
    "pbs_dns node dns": "backup server DNS settings",
}


def describe_subject(subject: str) -> str:
    if subject in _SUBJECTS:
        return _SUBJECTS[subject]
    kind, _space, identity = subject.partition(" ")
    if kind not in _KINDS:
        return subject
    # settings that exist only once have their noun for an identity
    if " " in identity and _KINDS[kind].endswith(identity):
        return _KINDS[kind]
    return f"{_KINDS[kind]} {identity}".rstrip()


def adds_name(subject: str, name: str) -> bool:
    """Return whether the subject lacks the name. That of a snapshot ends with it."""
    return bool(name) and not subject.endswith(f" {name}")


def describe_line(line: str) -> str:
    """Return a line of the form C(ACTION SUBJECT: DETAILS) with its subject in the user's terms."""
    action, space, rest = line.partition(" ")
    subject, colon, details = rest.partition(": ")
    return f"{action}{space}{describe_subject(subject)}{colon}{details}"
