"""/access/users/{userid}/token: API tokens (PVE/API2/User.pm, PVE/TokenConfig.pm)."""

from __future__ import annotations

import time
import uuid
from typing import Any

from .. import auth, datacenter, paths, pvefiles, schema, usercfg
from ..errors import Failure, bad_parameters
from ..registry import Context, endpoint
from ..text import hash_order, split_list, truth

_ONE = "/access/users/{userid}/token/{tokenid}"


def _new_secret(full: str) -> str:
    with pvefiles.lock_file("priv/token.cfg"):
        value = str(uuid.uuid4())
        auth.write_token_secrets({**auth.token_secrets(), full: value})
    return value


def _by_policy(params: dict[str, Any], old: dict[str, Any] | None) -> dict[str, Any]:
    """The parameters, with an expiry that the token policy fills in. It does not judge what a token already has."""
    policy = datacenter.read().get("token-policy") or {}
    longest = int(policy.get("max-lifetime", 0))
    if old is None and params.get("expire") is None:
        filled = longest and truth(policy.get("default-to-max-lifetime"))
        params = {**params, "expire": int(time.time()) + longest} if filled else params
    before = int((old or {}).get("expire") or 0)
    expire = int(params["expire"]) if params.get("expire") is not None else before
    if old is None or expire != before:
        if not expire and (longest or truth(policy.get("require-expiry"))):
            raise Failure("the token policy requires an expiration date")
        if longest and expire > time.time() + longest:
            raise Failure("the token policy does not allow such a lifetime")
        renewed = truth(policy.get("allow-extension-on-regenerate")) and truth(params.get("regenerate"))
        if truth(policy.get("disallow-expiry-extension")) and before and not 0 < expire < before and not renewed:
            raise Failure("the token policy does not allow extending a token")
    separate = truth((old or {}).get("privsep", 1))
    if truth(policy.get("require-privilege-separation")) and separate and not truth(params.get("privsep", 1)):
        raise Failure("the token policy requires privilege separation")
    return params


@endpoint("GET", "/access/users/{userid}/token")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    tokens = usercfg.read().user(params["userid"])["tokens"]
    return [{**tokens[name], "tokenid": name} for name in hash_order(tokens)]


@endpoint("GET", _ONE)
def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return usercfg.read().token(params["userid"], params["tokenid"])


@endpoint("POST", _ONE)
def create(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    userid, name = params["userid"], params["tokenid"]
    if name in usercfg.read().user(userid)["tokens"]:
        raise bad_parameters({"tokenid": "Token already exists."})
    params = _by_policy(params, None)
    full = f"{userid}!{name}"
    with usercfg.change("generating token failed") as config:
        value = _new_secret(full)
        token = {"privsep": params.get("privsep", 1)}
        if params.get("expire") is not None:
            token["expire"] = params["expire"]
        if params.get("comment"):
            token["comment"] = params["comment"]
        config.user(userid)["tokens"][name] = token
    return {"full-tokenid": full, "value": value, "info": token}


@endpoint("PUT", _ONE)
def update(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    userid, name = params["userid"], params["tokenid"]
    if paths.release() < (9, 2) and (new := {"delete", "regenerate"} & set(params)):
        raise bad_parameters(dict.fromkeys(new, schema.UNKNOWN))
    _by_policy(params, usercfg.read().token(userid, name))
    full = f"{userid}!{name}"
    answer: dict[str, Any] = {}
    with usercfg.change("updating token info failed") as config:
        token = config.token(userid, name)
        token |= {key: params[key] for key in ("privsep", "expire") if params.get(key) is not None}
        # the older releases take no comment away
        if params.get("comment") or (params.get("comment") is not None and paths.release() >= (9, 1)):
            token["comment"] = params["comment"]
        for key in split_list(params.get("delete")):
            if key != "comment":
                raise bad_parameters({"delete": f"unknown option '{key}'"})
            token.pop(key, None)
        if not token.get("comment"):
            token.pop("comment", None)
        if truth(params.get("regenerate")):
            answer = {"value": _new_secret(full), "full-tokenid": full}
        answer |= token
    return answer


@endpoint("DELETE", _ONE)
def delete(ctx: Context, params: dict[str, Any]) -> None:
    """What was granted to it stays in the file, where it is void."""
    userid, name = params["userid"], params["tokenid"]
    usercfg.read().token(userid, name)
    with usercfg.change("deleting token failed") as config:
        full = f"{userid}!{name}"
        with pvefiles.lock_file("priv/token.cfg"):
            auth.write_token_secrets({key: value for key, value in auth.token_secrets().items() if key != full})
        config.token(userid, name)
        del config.users[userid]["tokens"][name]
