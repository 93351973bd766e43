"""A cable is a pair of datagram sockets. By default, Linux lets ten frames wait in one, and each burst would lose some."""

from __future__ import annotations

import socket
from pathlib import Path

from pve_rehearsal.rack import kernel
from pve_rehearsal.rack.metal import sockets

FRAMES = 1024
# The kernel charges the sender for the frames that wait
_BYTES = 2 << 20
# asm-generic/socket.h
_SO_SNDBUFFORCE = 32


def enter_namespace() -> None:
    """A new network namespace, whose sockets have room for FRAMES."""
    kernel.unshare(kernel.CLONE_NEWNET)
    Path("/proc/sys/net/unix/max_dgram_qlen").write_text(str(FRAMES))


def plug(path: Path) -> socket.socket:
    """The end at the switch."""
    end = sockets.bind(path, socket.SOCK_DGRAM)
    end.setsockopt(socket.SOL_SOCKET, _SO_SNDBUFFORCE, _BYTES)
    end.setblocking(False)
    return end
