"""/cluster/firewall, and the firewalls of nodes and guests (PVE/API2/Firewall/*.pm of pve-firewall)."""

from __future__ import annotations

import contextlib
import functools
import re
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from typing import Any

from .. import firewall, pvefiles, schema
from ..errors import Failure, bad_parameters
from ..firewall import Config
from ..registry import Context, endpoint
from ..text import hash_order, number, split_list, truth

_ROOT = "/cluster/firewall"
_NODE = "/nodes/{node}/firewall"
# Proxmox checks neither whether the guest exists, nor its kind or node
_GUESTS = {"/nodes/{node}/qemu/{vmid}/firewall": "vm", "/nodes/{node}/lxc/{vmid}/firewall": "ct"}


def _settings(method: str, path: str) -> list[str]:
    """The parameters of a call that are stored."""
    about = ("delete", "digest", "node", "pos", "vmid")
    return [name for name in schema.description(method, path)["params"] if name not in about]


@contextlib.contextmanager
def _cluster() -> Iterator[Config]:
    with pvefiles.lock("domain-firewall-cluster"):
        config = firewall.read()
        yield config
        firewall.write(config)


@contextlib.contextmanager
def _host(node: str) -> Iterator[Config]:
    with pvefiles.lock(f"domain-firewall-host-{node}"):
        name = firewall.host_file(node)
        config = firewall.read(name, firewall.read())
        yield config
        firewall.write(config, name)


def _host_config(node: str) -> Config:
    return firewall.read(firewall.host_file(node), firewall.read())


def _config(params: dict[str, Any], env: str = "vm") -> Config:
    """That of the guest in the path, or else of the cluster."""
    cluster = firewall.read()
    return firewall.read(firewall.guest_file(params["vmid"]), cluster, env) if "vmid" in params else cluster


@contextlib.contextmanager
def _edited(params: dict[str, Any]) -> Iterator[Config]:
    if "vmid" not in params:
        with _cluster() as config:
            yield config
        return
    with pvefiles.lock(f"domain-firewall-{params['vmid']}"):
        config = _config(params)
        yield config
        firewall.write(config, firewall.guest_file(params["vmid"]))


def _visible(params: dict[str, Any]) -> Config:
    return firewall.visible(firewall.read(), _config(params))


def _below(roots: Iterable[str], method: str, path: str) -> Callable[[Any], Any]:
    def declare(function: Any) -> Any:
        for root in roots:
            endpoint(method, f"{root}{path}")(function)
        return function

    return declare


_of_guests = functools.partial(_below, _GUESTS)
_everywhere = functools.partial(_below, (_ROOT, *_GUESTS))


@_of_guests("GET", "")
def guest_parts(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("rules", "aliases", "ipset", "refs", "options")]


@endpoint("GET", _ROOT)
def parts(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("aliases", "rules", "options", "groups", "ipset", "macros", "refs")]


@endpoint("GET", _NODE)
def node_parts(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("rules", "options", "log")]


@endpoint("GET", f"{_ROOT}/macros")
def macros(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"macro": name, "descr": name} for name in hash_order(firewall.MACROS)]


@_everywhere("GET", "/refs")
def refs(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    own = _refs(_config(params), params.get("type"), "guest") if "vmid" in params else []
    return [*_refs(firewall.read(), params.get("type"), "dc"), *own]


def _refs(config: Config, kind: str | None, scope: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = []
    if kind in (None, "ipset"):
        for name in hash_order(config.ipset):
            row = {"type": "ipset", "name": name, "ref": f"+{name}", "scope": scope}
            found.append({**row, **_kept({"comment": config.ipset_comments.get(name)})})
    if kind in (None, "alias"):
        for name in hash_order(config.aliases):
            row = {"type": "alias", "name": name, "ref": name, "scope": scope}
            found.append({**row, **_kept({"comment": config.aliases[name].get("comment")})})
    return found


def _kept(values: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in values.items() if value}


@endpoint("GET", f"{_NODE}/log")
def log(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """No firewall runs here, so that there is nothing in it."""
    ctx.attributes["total"] = 1
    return [{"n": 1, "t": "no content"}]


# -- options


def _get_options(options: dict[str, Any]) -> dict[str, Any]:
    rows, digest = firewall.with_digest([options])
    return {**rows[0], "digest": digest}


def _set_options(options: dict[str, Any], params: dict[str, Any], path: str) -> None:
    names = _settings("PUT", path)
    firewall.assert_unmodified(firewall.with_digest([options])[1], params.get("digest"))
    for name in split_list(params.get("delete")):
        if name not in names:
            raise bad_parameters({"delete": f"no such option '{name}'"})
        options.pop(name, None)
    for name in names:
        if params.get(name) is not None:
            options[name] = number(params[name]) if name in firewall.INTEGERS else params[name]


@endpoint("GET", f"{_ROOT}/options")
def cluster_options(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _get_options(firewall.read().options)


@endpoint("PUT", f"{_ROOT}/options")
def set_cluster_options(ctx: Context, params: dict[str, Any]) -> None:
    """More than 1 switches it on for a minute."""
    given = dict(params)
    if int(given.get("enable") or 0) > 1:
        given["enable"] = int(time.time())
    with _cluster() as config:
        _set_options(config.options, given, f"{_ROOT}/options")


@endpoint("GET", f"{_NODE}/options")
def node_options(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _get_options(_host_config(ctx.node).options)


@endpoint("PUT", f"{_NODE}/options")
def set_node_options(ctx: Context, params: dict[str, Any]) -> None:
    with _host(ctx.node) as config:
        _set_options(config.options, params, f"{_NODE}/options")


@_of_guests("GET", "/options")
def guest_options(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _get_options(_config(params).options)


@_of_guests("PUT", "/options")
def set_guest_options(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        _set_options(config.options, params, f"{next(iter(_GUESTS))}/options")


# -- aliases


def _aliases(config: Config) -> tuple[list[dict[str, Any]], str]:
    return firewall.with_digest([config.aliases[name] for name in sorted(config.aliases)])


@_everywhere("GET", "/aliases")
def aliases(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return _aliases(_config(params))[0]


@_everywhere("POST", "/aliases")
def create_alias(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        if params["name"].lower() in config.aliases:
            raise bad_parameters({"name": f"alias '{params['name']}' already exists"})
        config.aliases[params["name"].lower()] = _alias(params)


def _alias(params: dict[str, Any]) -> dict[str, Any]:
    return {"name": params["name"], "cidr": params["cidr"], **_kept({"comment": params.get("comment")})}


@_everywhere("GET", "/aliases/{name}")
def alias(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    found = _config(params).aliases.get(params["name"].lower())
    if found is None:
        raise bad_parameters({"name": "no such alias"})
    return found


@_everywhere("PUT", "/aliases/{name}")
def update_alias(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        firewall.assert_unmodified(_aliases(config)[1], params.get("digest"))
        name = params["name"].lower()
        if name not in config.aliases:
            raise bad_parameters({"name": "no such alias"})
        config.aliases[name] = _alias(params)
        new = str(params.get("rename") or params["name"])
        if new.lower() != name:
            if new.lower() in config.aliases:
                raise bad_parameters({"name": f"alias '{new}' already exists"})
            config.aliases[new.lower()] = {**config.aliases.pop(name), "name": new}


@_everywhere("DELETE", "/aliases/{name}")
def remove_alias(ctx: Context, params: dict[str, Any]) -> None:
    """Also one that is not there, and one that rules use."""
    with _edited(params) as config:
        firewall.assert_unmodified(_aliases(config)[1], params.get("digest"))
        config.aliases.pop(params["name"].lower(), None)


# -- IP sets and groups: both have names, comments and something in them


def _names(things: dict[str, Any], comments: dict[str, str], key: str) -> tuple[list[dict[str, Any]], str]:
    rows = [{key: name, **_kept({"comment": comments.get(name)})} for name in sorted(things)]
    return firewall.with_digest(rows)


def _make(config: Config, params: dict[str, Any], kind: str) -> None:
    key, what = ("name", "IPSet") if kind == "ipset" else ("group", "Security group")
    things: dict[str, Any] = config.ipset if kind == "ipset" else config.groups
    comments = config.ipset_comments if kind == "ipset" else config.group_comments
    name, old = params[key], params.get("rename")
    if old:
        firewall.assert_unmodified(_names(things, comments, key)[1], params.get("digest"))
        if old not in things:
            raise bad_parameters({key: f"{what} '{old}' does not exist"})
        if name in things and name != old:
            raise bad_parameters({key: f"{what} '{name}' does already exist"})
        things[name] = things.pop(old)
        if old in comments:
            comments[name] = comments.pop(old)
        if kind == "group" and name != old:
            _rename_group(config, old, name)
    elif name in things:
        raise bad_parameters({key: f"{what} '{name}' already exists"})
    else:
        things[name] = []
    if params.get("comment") is not None:
        comments[name] = params["comment"]


def _rename_group(config: Config, old: str, new: str) -> None:
    for rule in config.rules:
        if rule["type"] == "group" and rule["action"] == old:
            rule["action"] = new


@_everywhere("GET", "/ipset")
def ipsets(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    config = _config(params)
    return _names(config.ipset, config.ipset_comments, "name")[0]


@_everywhere("POST", "/ipset")
def create_ipset(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        _make(config, params, "ipset")


def _set(config: Config, name: str) -> list[dict[str, Any]]:
    if name not in config.ipset:
        raise Failure(f"no such IPSet '{name}'")
    return config.ipset[name]


@_everywhere("GET", "/ipset/{name}")
def ipset(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return firewall.with_digest(_set(_config(params), params["name"]))[0]


@_everywhere("DELETE", "/ipset/{name}")
def remove_ipset(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        if _set(config, params["name"]) and not truth(params.get("force")):
            raise Failure(f"IPSet '{params['name']}' is not empty")
        config.ipset.pop(params["name"])
        config.ipset_comments.pop(params["name"], None)


@_everywhere("POST", "/ipset/{name}")
def add_member(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        members, cidr = _set(config, params["name"]), params["cidr"]
        if match := re.fullmatch(rf"(dc/|guest/)?({firewall.NAME})", cidr):
            scope = {"dc/": firewall.read(), "guest/": config if "vmid" in params else Config()}
            if match[2].lower() not in scope.get(match[1], _visible(params)).aliases:
                raise Failure(f"no such alias '{match[2]}'")
        else:
            cidr = firewall.clean(cidr)
        if cidr in [one["cidr"] for one in members]:
            raise bad_parameters({"cidr": f"address '{cidr}' already exists"})
        if re.search(r"/0+$", cidr):
            raise bad_parameters({"cidr": "a zero prefix is not allowed in ipset entries"})
        nomatch = {"nomatch": 1} if truth(params.get("nomatch")) else {}
        members.insert(0, {"cidr": cidr, **nomatch, **_kept({"comment": params.get("comment")})})


@_everywhere("GET", "/ipset/{name}/{cidr}")
def member(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    for row in firewall.with_digest(_set(_config(params), params["name"]))[0]:
        if row["cidr"] == params["cidr"]:
            return row
    raise bad_parameters({"cidr": "no such IP/Network"})


@_everywhere("PUT", "/ipset/{name}/{cidr}")
def update_member(ctx: Context, params: dict[str, Any]) -> None:
    """What is not given is taken away."""
    with _edited(params) as config:
        members = _set(config, params["name"])
        firewall.assert_unmodified(firewall.with_digest(members)[1], params.get("digest"))
        for one in members:
            if one["cidr"] == params["cidr"]:
                nomatch = {"nomatch": 1} if truth(params.get("nomatch")) else {}
                comment = _kept({"comment": params.get("comment")})
                members[members.index(one)] = {"cidr": one["cidr"], **nomatch, **comment}
                return
        raise bad_parameters({"cidr": "no such IP/Network"})


@_everywhere("DELETE", "/ipset/{name}/{cidr}")
def remove_member(ctx: Context, params: dict[str, Any]) -> None:
    with _edited(params) as config:
        members = _set(config, params["name"])
        firewall.assert_unmodified(firewall.with_digest(members)[1], params.get("digest"))
        config.ipset[params["name"]] = [one for one in members if one["cidr"] != params["cidr"]]


@endpoint("GET", f"{_ROOT}/groups")
def groups(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    config = firewall.read()
    return _names(config.groups, config.group_comments, "group")[0]


@endpoint("POST", f"{_ROOT}/groups")
def create_group(ctx: Context, params: dict[str, Any]) -> None:
    with _cluster() as config:
        _make(config, params, "group")


def _group(config: Config, name: str) -> list[dict[str, Any]]:
    if name not in config.groups:
        raise Failure(f"no such security group '{name}'")
    return config.groups[name]


@endpoint("DELETE", f"{_ROOT}/groups/{{group}}")
def remove_group(ctx: Context, params: dict[str, Any]) -> None:
    with _cluster() as config:
        if _group(config, params["group"]):
            raise Failure(f"Security group '{params['group']}' is not empty")
        config.groups.pop(params["group"])
        config.group_comments.pop(params["group"], None)


# -- rules


@dataclass(frozen=True)
class _Rules:
    """The five calls of one list of rules."""

    path: str
    env: str
    read: Callable[[Context, dict[str, Any]], list[dict[str, Any]]]
    edit: Callable[[Context, dict[str, Any]], contextlib.AbstractContextManager[Any]]

    def declare(self) -> None:
        one = f"{self.path}/{{pos}}"
        endpoint("GET", self.path)(self.index)
        endpoint("POST", self.path)(self.create)
        endpoint("GET", one)(self.get)
        endpoint("PUT", one)(self.update)
        endpoint("DELETE", one)(self.remove)

    def index(self, ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        rows = firewall.with_digest(self.read(ctx, params))[0]
        return [{**row, "pos": index} for index, row in enumerate(rows)]

    def get(self, ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        rows = self.index(ctx, params)
        return {**rows[_position(rows, params)], "pos": str(params["pos"])}

    def create(self, ctx: Context, params: dict[str, Any]) -> None:
        """Before all others, whatever `pos` says; switched off unless told otherwise."""
        with self.edit(ctx, params) as rules:
            rule = firewall.verify(_copied({}, params), _visible(params), self.env)
            rule.setdefault("enable", 0)
            rules.insert(0, rule)

    def update(self, ctx: Context, params: dict[str, Any]) -> None:
        with self.edit(ctx, params) as rules:
            firewall.assert_unmodified(firewall.with_digest(rules)[1], params.get("digest"))
            position = _position(rules, params)
            if params.get("moveto") is not None and int(params["moveto"]) != position:
                to = int(params["moveto"])
                rules.insert(to, rules[position])
                rules.pop(position + (to < position))
                return
            rule = _copied(rules[position], params)
            for name in split_list(params.get("delete")):
                if name not in _settings("POST", f"{_ROOT}/rules"):
                    raise bad_parameters({"delete": f"no such property ('{name}')"})
                if name in ("type", "action"):
                    raise bad_parameters({"delete": f"unable to delete required property '{name}'"})
                rule.pop(name, None)
            rules[position] = firewall.verify(rule, _visible(params), self.env)

    def remove(self, ctx: Context, params: dict[str, Any]) -> None:
        with self.edit(ctx, params) as rules:
            firewall.assert_unmodified(firewall.with_digest(rules)[1], params.get("digest"))
            rules.pop(_position(rules, params))


def _position(rules: list[Any], params: dict[str, Any]) -> int:
    position = int(params["pos"])
    if position >= len(rules):
        raise Failure(f"no rule at position {position}")
    return position


def _copied(rule: dict[str, Any], params: dict[str, Any]) -> dict[str, Any]:
    copy = {name: value for name, value in rule.items() if name not in ("errors", "ipversion")}
    for name in _settings("POST", f"{_ROOT}/rules"):
        value = params.get(name)
        if value is None:
            continue
        if value in ("", "-"):
            copy.pop(name, None)
        else:
            copy[name] = int(number(value)) if name == "enable" else value
    return copy


def _edit(
    whole: Callable[[Context], contextlib.AbstractContextManager[Config]],
    rules: Callable[[Config, dict[str, Any]], list[dict[str, Any]]],
) -> Any:
    """The rules in a file, to be changed under its lock."""

    @contextlib.contextmanager
    def edit(ctx: Context, params: dict[str, Any]) -> Iterator[list[dict[str, Any]]]:
        with contextlib.ExitStack() as stack:
            yield rules(stack.enter_context(whole(ctx)), params)

    return edit


_edit_cluster = _edit(lambda _ctx: _cluster(), lambda config, _params: config.rules)
_edit_group = _edit(lambda _ctx: _cluster(), lambda config, params: _group(config, params["group"]))
_edit_host = _edit(lambda ctx: _host(ctx.node), lambda config, _params: config.rules)


@contextlib.contextmanager
def _edit_guest(ctx: Context, params: dict[str, Any]) -> Iterator[list[dict[str, Any]]]:
    with _edited(params) as config:
        yield config.rules


def _guest_rules(env: str, ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return _config(params, env).rules


for _table in (
    _Rules(f"{_ROOT}/rules", "cluster", lambda ctx, params: firewall.read().rules, _edit_cluster),
    _Rules(
        f"{_ROOT}/groups/{{group}}",
        "group",
        lambda ctx, params: _group(firewall.read(), params["group"]),
        _edit_group,
    ),
    _Rules(
        f"{_NODE}/rules",
        "host",
        lambda ctx, params: _host_config(ctx.node).rules,
        _edit_host,
    ),
):
    _table.declare()

for _path, _env in _GUESTS.items():
    _Rules(f"{_path}/rules", _env, functools.partial(_guest_rules, _env), _edit_guest).declare()


# -- VNets: read only


def _vnet(params: dict[str, Any]) -> Config:
    return firewall.read(f"sdn/firewall/{params['vnet']}.fw", firewall.read())


@endpoint("GET", "/cluster/sdn/vnets/{vnet}/firewall/options")
def vnet_options(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _get_options(_vnet(params).options)


@endpoint("GET", "/cluster/sdn/vnets/{vnet}/firewall/rules")
def vnet_rules(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{**row, "pos": index} for index, row in enumerate(firewall.with_digest(_vnet(params).rules)[0])]
