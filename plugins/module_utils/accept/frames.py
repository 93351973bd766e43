# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ethernet frames between the NICs of the nodes. They need no interface, address or route, so nothing is configured."""

from __future__ import annotations

import contextlib
import ctypes
import hashlib
import math
import select
import socket
import struct
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from .options import SMALL_FRAME

Data = Mapping[str, Any]
# IEEE 802: local experimental 1
ETHERTYPE = 0x88B5
# The fewest rounds: one for each address of a bond member
ROUNDS = 4
# The fewest frames of a port, so that a single lost one is well below the limit
_SAMPLE = 400
# Between two frames, so that no storm control steps in
PAUSE = 0.004
# The run, the port that has sent it, the segment, and the size
_PAYLOAD = struct.Struct("!8sHHH")
# linux/if_packet.h, linux/if_ether.h, asm-generic/socket.h
_SOL_PACKET, _ADD_MEMBERSHIP, _AUXDATA, _PROMISCUOUS, _ALL = 263, 1, 8, 1, 3
_ATTACH_FILTER, _FORCE_BUFFER, _VLAN_VALID = 26, 33, 0x10
_STATISTICS, _BUFFER_BYTES = 6, 16 << 20
_DETAILS = struct.Struct("=IIIHHHH")
# Classic BPF: the first 64 bytes of frames of our type. The kernel has taken the VLAN tag off by then.
_FILTER = ((0x28, 0, 0, 12), (0x15, 0, 1, ETHERTYPE), (0x06, 0, 0, 64), (0x06, 0, 0, 0))


class Arrival(NamedTuple):
    source: bytes
    vlan: int
    port: int
    segment: int
    size: int


@dataclass
class _Tally:
    """What one NIC has received from one port in one segment."""

    largest: int = 0
    count: int = 0
    sources: set[bytes] = field(default_factory=set)


def sizes(mtu: int) -> list[int]:
    """Also the limits of a port without large frames, and of one that counts the tag."""
    return sorted({size for size in (SMALL_FRAME, 1496, 1500, mtu - 4, mtu) if size <= mtu})


def per_round(port: Data) -> int:
    return sum(len(sizes(segment["mtu"])) for segment in port["segments"])


def rounds(port: Data) -> int:
    """Return how often the port sends each size in each segment. All its addresses get the same share."""
    if not port["segments"]:
        return 0
    return ROUNDS * math.ceil(_SAMPLE / (ROUNDS * per_round(port)))


def _cookie(run: str) -> bytes:
    return hashlib.sha256(run.encode()).digest()[:8]


def frame(run: str, source: bytes, port: int, segment: Data, size: int, target: bytes = b"\xff" * 6) -> bytes:
    tag = struct.pack("!HH", 0x8100, segment["vlan"]) if segment["vlan"] else b""
    payload = _PAYLOAD.pack(_cookie(run), port, segment["id"], size).ljust(size, b"\0")
    return target + source + tag + struct.pack("!H", ETHERTYPE) + payload


def spare_address(nic: str, number: int) -> bytes:
    """The address of a bond would draw its traffic to this member. Several spread over the members at the other end."""
    return b"\x02" + hashlib.sha256(f"{socket.gethostname()} {nic}".encode()).digest()[:4] + bytes([number])


def send(run: str, ports: Sequence[Data]) -> dict[str, str]:
    """Returns the errors by NIC."""
    errors = {}
    for number in range(ROUNDS):
        for port in ports:
            try:
                _send(run, port, number)
            except OSError as error:
                errors[port["nic"]] = error.strerror or str(error)
    return errors


def _send(run: str, port: Data, number: int) -> None:
    with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0) as wire:
        wire.bind((port["nic"], 0))
        source = spare_address(port["nic"], number) if port["bonded"] else wire.getsockname()[4]
        repeats = rounds(port) // ROUNDS
        for segment in port["segments"] * repeats:
            for size in sizes(segment["mtu"]):
                wire.send(frame(run, source, port["id"], segment, size))
                time.sleep(PAUSE)


def tap(nic: str) -> socket.socket:
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    program = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *line) for line in _FILTER))
    wire.setsockopt(socket.SOL_SOCKET, _ATTACH_FILTER, struct.pack("HP", len(_FILTER), ctypes.addressof(program)))
    try:
        wire.setsockopt(socket.SOL_SOCKET, _FORCE_BUFFER, _BUFFER_BYTES)
    except PermissionError:
        # a container gets no more than net.core.rmem_max
        wire.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, _BUFFER_BYTES)
    wire.setsockopt(_SOL_PACKET, _AUXDATA, 1)
    # A NIC filters the VLANs that no guest uses yet. This ends with the socket.
    wire.setsockopt(_SOL_PACKET, _ADD_MEMBERSHIP, struct.pack("iHH8x", socket.if_nametoindex(nic), _PROMISCUOUS, 0))
    wire.bind((nic, _ALL))
    wire.setblocking(False)
    return wire


def arrived(wire: socket.socket, run: str) -> Iterator[Arrival]:
    """The frames of this run that are waiting."""
    cookie = _cookie(run)
    while True:
        try:
            data, extras, _flags, address = wire.recvmsg(64, socket.CMSG_SPACE(_DETAILS.size))
        except OSError:
            # nothing more, or the NIC is down
            return
        if address[2] != socket.PACKET_OUTGOING and data[14:22] == cookie and len(data) >= 14 + _PAYLOAD.size:
            status, *_lengths, tag, _protocol = _DETAILS.unpack(extras[0][2][: _DETAILS.size])
            _run, port, segment, size = _PAYLOAD.unpack_from(data, 14)
            yield Arrival(data[6:12], tag & 0xFFF if status & _VLAN_VALID else 0, port, segment, size)


def _overflow(wire: socket.socket) -> int:
    """Return how many frames have arrived while the socket's buffer was full."""
    _received, dropped = struct.unpack("II", wire.getsockopt(_SOL_PACKET, _STATISTICS, 8))
    return int(dropped)


def listen(run: str, nics: Sequence[str], ready: Callable[[], None], ended: threading.Event) -> list[dict[str, Any]]:
    """RV(baremetal.proxmox.accept_frames#module:heard)."""
    tallies: dict[tuple[str, int, int, int], _Tally] = defaultdict(_Tally)
    with contextlib.ExitStack() as stack:
        taps = {stack.enter_context(tap(nic)): nic for nic in nics}
        ready()
        last = False
        while not last:
            last = ended.is_set()
            for wire in select.select(list(taps), [], [], 0.2)[0]:
                for one in arrived(wire, run):
                    tally = tallies[taps[wire], one.vlan, one.segment, one.port]
                    tally.largest = max(tally.largest, one.size)
                    tally.count += 1
                    tally.sources.add(one.source)
        overflows = {nic: _overflow(wire) for wire, nic in taps.items()}
    return _rows(tallies, overflows)


def _rows(tallies: Mapping[tuple[str, int, int, int], _Tally], overflows: Mapping[str, int]) -> list[dict[str, Any]]:
    groups: dict[tuple[str, int, int, int], dict[int, _Tally]] = defaultdict(dict)
    for (nic, vlan, segment, port), tally in sorted(tallies.items()):
        groups[nic, vlan, segment, tally.largest][port] = tally
    rows = []
    for (nic, vlan, segment, size), ports in groups.items():
        row = {"nic": nic, "vlan": vlan, "segment": segment, "size": size, "overflow": overflows[nic]}
        # as text, which costs Ansible far less than a list
        row["ports"] = " ".join(map(str, ports))
        row["counts"] = " ".join(str(tally.count) for tally in ports.values())
        row["sources"] = " ".join(str(len(tally.sources)) for tally in ports.values())
        rows.append(row)
    return rows
