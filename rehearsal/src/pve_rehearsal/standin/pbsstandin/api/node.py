"""The machine: status, certificate, its own settings (src/api2/node/*.rs)."""

from __future__ import annotations

import time
from typing import Any

from pvestandin import nodestat, paths
from pvestandin.errors import ApiError

from .. import certificate, files, kinds, node_config, release, stores
from ..acl import Permissions
from ..table import Context, endpoint

_NODE = "/nodes/{node}"


@endpoint("GET", "/nodes")
def list_nodes(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{"node": "localhost"}]


@endpoint("GET", f"{_NODE}/status")
def status(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    found = nodestat.machine()
    shown = {
        name: found[name] for name in ("uptime", "loadavg", "memory", "swap", "cpu", "wait", "cpuinfo") if name in found
    }
    return {
        **shown,
        "root": found["rootfs"],
        "kversion": found["kversion"],
        "info": {"fingerprint": certificate.fingerprint()},
    }


@endpoint("GET", f"{_NODE}/certificates/info")
def certificates(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [certificate.info()]


@endpoint("POST", f"{_NODE}/certificates/custom")
def upload(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    certificate.replace(params["certificates"], params.get("key") or files.read("proxy.key"))
    return [certificate.info()]


@endpoint("DELETE", f"{_NODE}/certificates/custom")
def generate(ctx: Context, params: dict[str, Any]) -> None:
    certificate.create(force=True)
    certificate.reload()


def _resolvers() -> dict[str, str]:
    lines = [line.split(None, 1) for line in paths.at("/etc/resolv.conf").read_text().splitlines()]
    servers = [words[1].strip() for words in lines if words[1:] and words[0] == "nameserver"]
    domains = [words[1].strip() for words in lines if words[1:] and words[0] in ("search", "domain")]
    found = {"search": domains[-1]} if domains else {}
    return found | {f"dns{number}": one for number, one in enumerate(servers[:3], 1)}


@endpoint("GET", f"{_NODE}/dns")
def read_dns(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return {**_resolvers(), "digest": files.digest(paths.at("/etc/resolv.conf").read_text())}


@endpoint("PUT", f"{_NODE}/dns")
def write_dns(ctx: Context, params: dict[str, Any]) -> None:
    config = {name: value for name, value in _resolvers().items() if name not in params.get("delete", [])} | params
    lines = [f"search {config['search']}"] if "search" in config else []
    lines += [f"nameserver {config[name]}" for name in ("dns1", "dns2", "dns3") if name in config]
    paths.at("/etc/resolv.conf").write_text("".join(f"{line}\n" for line in lines))


@endpoint("GET", f"{_NODE}/time")
def current_time(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    now = int(time.time())
    link = paths.at("/etc/timezone")
    zone = link.read_text().strip() if link.exists() else "Etc/UTC"
    return {"time": now, "localtime": now + time.localtime(now).tm_gmtoff, "timezone": zone}


@endpoint("GET", f"{_NODE}/config")
def read_config(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    ctx.attributes["digest"] = files.digest(files.read(node_config.FILE))
    return node_config.read()


@endpoint("PUT", f"{_NODE}/config")
def write_config(ctx: Context, params: dict[str, Any]) -> None:
    with files.lock("node"):
        files.check_digest(params.get("digest"), files.digest(files.read(node_config.FILE)))
        config = {name: value for name, value in node_config.read().items() if name not in params.get("delete", [])}
        config |= {name: value for name, value in params.items() if name not in ("node", "delete", "digest")}
        node_config.write(config)


@endpoint("GET", f"{_NODE}/subscription")
def subscription(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return {"status": "notfound", "message": "There is no subscription key", "serverid": "0" * 32}


@endpoint("GET", "/status/datastore-usage")
def datastore_usage(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    known, found = Permissions(), []
    for name, data in kinds.DATASTORE.read().all("datastore").items():
        if known.has(ctx.user, ["datastore", name], "Datastore.Audit", "Datastore.Backup"):
            entry: dict[str, Any] = {"store": name}
            if release.major() >= 4:
                entry |= {"mount-status": "nonremovable", "backend-type": stores.backend(data)}
            try:
                entry |= stores.usage(stores.lookup(name))
            except ApiError as error:
                entry["error"] = error.message
            found.append(entry)
    return found
