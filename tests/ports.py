"""TCP ports for the servers that tests start in other processes."""

import socket
import weakref


def reserve(owner: object) -> int:
    """Return a port that is free on every address, and that the kernel gives to nobody else while `owner` exists.

    A server can bind it with SO_REUSEADDR, also again after a restart. Until then, connections are refused.
    """
    holder = socket.socket()
    weakref.finalize(owner, holder.close)
    holder.bind(("", 0))
    # Only after bind(), so that the kernel does not choose a port that another holder has
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    return holder.getsockname()[1]
