"""/cluster/sdn itself: the lock, applying and rolling back (PVE/API2/Network/SDN.pm of pve-network)."""

from __future__ import annotations

from typing import Any

from .. import network_sdn, paths, pvefiles, registry, sdn, tasks
from ..dispatch import Call, answer
from ..errors import Failure
from ..registry import Context, endpoint
from ..text import truth

_PATH = "/cluster/sdn"


@endpoint("GET", _PATH)
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    parts = ("vnets", "zones", "controllers", "ipams", "dns", *(("fabrics",) if paths.release()[0] >= 9 else ()))
    return [{"id": name} for name in parts]


@endpoint("POST", f"{_PATH}/lock")
def lock(ctx: Context, params: dict[str, Any]) -> str:
    with sdn.changing("could not acquire lock for SDN config"):
        if not truth(params.get("allow-pending")) and sdn.has_pending():
            raise Failure(f"configuration has pending changes at {sdn.PERL}/API2/Network/SDN.pm line 155.")
        return sdn.take_lock()


@endpoint("DELETE", f"{_PATH}/lock")
def unlock(ctx: Context, params: dict[str, Any]) -> None:
    if truth(params.get("force")):
        sdn.drop_lock()
        return
    with sdn.changing("could not release lock", params.get("lock-token")):
        sdn.drop_lock()


def _release(params: dict[str, Any]) -> None:
    if params.get("lock-token") and truth(params.get("release-lock")):
        sdn.drop_lock()


@endpoint("POST", f"{_PATH}/rollback")
def rollback(ctx: Context, params: dict[str, Any]) -> None:
    with sdn.changing("could not rollback SDN configuration", params.get("lock-token")):
        sdn.roll_back()
        _release(params)


@endpoint("PUT", _PATH)
def apply(ctx: Context, params: dict[str, Any]) -> str:
    with sdn.changing("could not commit SDN config", params.get("lock-token")):
        sdn.commit()
        _release(params)
    return tasks.start(ctx, "reloadnetworkall", "", reload_all)


def reload_all() -> None:
    """The task succeeds whatever becomes of the nodes: what failed is in its log."""
    # a worker has only imported this file
    registry.load()
    for node in pvefiles.node_names():
        print(f"{node}: reloading network config")
        try:
            _reload(node)
        except Failure as error:
            print(error.message)


def _reload(node: str) -> None:
    """Only a node that starts no task counts as failed."""
    done = answer(Call("PUT", f"/nodes/{node}/network", {}, "root@pam"))
    if done.status >= 400:
        print(done.message)
        raise Failure(f"command 'pvesh set /nodes/{node}/network --regenerate-frr 0' failed: exit code 255")


@endpoint("GET", "/nodes/{node}/sdn/zones")
def status(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"zone": name, "status": state} for name, state in sorted(network_sdn.zones(ctx.node).items())]


@endpoint("GET", "/nodes/{node}/sdn/zones/{zone}/content")
def content(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    state = network_sdn.zones(ctx.node).get(params["zone"])
    old = "local sdn network configuration is too old, please reload"
    vnets = sdn.running_config().get("vnets", {}).get("ids", {})
    return [
        {"vnet": name, "status": state, "statusmsg": old if state == "pending" else None}
        for name, vnet in sorted(vnets.items())
        if vnet["zone"] == params["zone"]
    ]
