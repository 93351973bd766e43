# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Resolves host names and addresses concurrently, with a time limit."""

from __future__ import annotations

import queue
import socket
import threading
import time
from collections.abc import Callable, Iterable
from typing import Any

Answer = dict[str, Any]


def forward(name: str) -> list[str]:
    """The addresses of a host name; empty if it does not exist. Raises OSError if the lookup fails."""
    try:
        answers = socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)
    except socket.gaierror as error:
        if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA):
            return []
        raise
    return list(dict.fromkeys(str(address[0]).partition("%")[0] for *_rest, address in answers))


def reverse(address: str) -> list[str]:
    """The host name of an address, if any."""
    try:
        return [socket.getnameinfo((address, 0), socket.NI_NAMEREQD)[0]]
    except socket.gaierror as error:
        if error.errno in (socket.EAI_NONAME, socket.EAI_NODATA):
            return []
        raise


def resolve_all(lookup: Callable[[str], list[str]], items: Iterable[str], seconds: float) -> dict[str, Answer]:
    """{item: {answer, error}}. After an error or timeout, C(answer) is None."""
    wanted = list(dict.fromkeys(items))
    answers: queue.SimpleQueue[tuple[str, Answer]] = queue.SimpleQueue()

    def resolve(item: str) -> None:
        try:
            answers.put((item, {"answer": lookup(item), "error": None}))
        except OSError as error:
            answers.put((item, {"answer": None, "error": error.strerror or str(error)}))

    # daemon threads, so that a hung resolver does not block the exit
    for item in wanted:
        threading.Thread(target=resolve, args=(item,), daemon=True).start()
    found: dict[str, Answer] = {}
    deadline = time.monotonic() + seconds
    while len(found) < len(wanted):
        try:
            item, answer = answers.get(timeout=max(0, deadline - time.monotonic()))
        except queue.Empty:
            break
        found[item] = answer
    late = {"answer": None, "error": f"no answer within {seconds:g} s"}
    return {item: found.get(item, late) for item in wanted}
