# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads errors and tasks from the answers of a Redfish service."""

from __future__ import annotations

from typing import Any

_FAILED_STATES = ("Exception", "Killed", "Cancelled")


def nested(document: object, *keys: str) -> Any:
    """Return the value at the end of the keys, or None. Vendors leave objects out, or give null for them."""
    for key in keys:
        if not isinstance(document, dict):
            return None
        document = document.get(key)
    return document


def content(response: Any) -> object:
    try:
        return response.json()
    except ValueError:
        return None


def is_about_license(error: Exception) -> bool:
    return "licens" in str(error).lower()


def task_failure(response: Any) -> str | None:
    """Return why the task in this answer has failed, or None. Its HTTP status does not tell."""
    task = content(response)
    state = nested(task, "TaskState")
    if state not in _FAILED_STATES and nested(task, "TaskStatus") != "Critical":
        return None
    texts = [f"its task has failed ({state})"]
    for message in nested(task, "Messages") or ():
        texts.append(str(nested(message, "Message") or nested(message, "MessageId")).rstrip("."))
    return ": ".join(texts)
