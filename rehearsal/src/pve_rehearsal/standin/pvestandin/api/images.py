"""Files for guests: Proxmox's list of templates, downloads and removal.

PVE/API2/Nodes.pm and PVE/APLInfo.pm of pve-manager, PVE/API2/Storage/Status.pm and Content.pm of pve-storage.
"""

from __future__ import annotations

import re
from typing import Any

from .. import paths, tasks
from ..errors import Failure, bad_parameters
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..section import Section
from ..storage import activation, config, features, files, placeholders, probe, volumes
from ..text import encode_text, truth
from . import vzdump

_SOURCES = {
    "download.proxmox.com": "http://download.proxmox.com/images",
    "releases.turnkeylinux.org": "https://releases.turnkeylinux.org/pve",
}


def _templates() -> dict[str, dict[str, str]]:
    """By file name. Records are separated by empty lines, and a description goes on in lines that begin with a space."""
    found = {}
    for source, url in _SOURCES.items():
        index = paths.at("/var/lib/pve-manager/apl-info") / source
        text = index.read_text() if index.exists() else ""
        for record in filter(None, re.split(r"\n{2,}", text.strip())):
            entry = {key.lower(): value for key, value in re.findall(r"^(\w+):\s*(.*\S)\s*$", record, re.MULTILINE)}
            if "location" not in entry:  # news for the web interface
                continue
            entry["headline"] = entry.pop("description", "")
            name = entry["location"].rpartition("/")[2]
            location = entry["location"] if "://" in entry["location"] else f"{url}/{entry['location']}"
            found[name] = {**entry, "template": name, "location": location, "source": url}
    return found


@endpoint("GET", "/nodes/{node}/aplinfo")
def templates(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return list(_templates().values())


@endpoint("POST", "/nodes/{node}/aplinfo")
def download_template(ctx: Context, params: dict[str, Any]) -> str:
    name, storage = params["template"], params["storage"]
    if name not in (known := _templates()):
        raise bad_parameters({"template": "no such template"})
    section = activation.enabled(storage, ctx.node)
    if "vztmpl" not in section["content"]:
        raise Failure(f"storage '{storage}' does not support templates")
    target = _target(section, "vztmpl", name)
    checksum = ["sha512", known[name]["sha512sum"]]
    return tasks.start(
        ctx, "download", name, files.fetch, target=target, url=known[name]["location"], checksum=checksum
    )


@endpoint("POST", "/nodes/{node}/storage/{storage}/download-url")
def download(ctx: Context, params: dict[str, Any]) -> str:
    storage, kind = params["storage"], params["content"]
    section = activation.enabled(storage, ctx.node)
    if not section.get("path"):
        raise Failure(f"can't upload to storage type '{section['type']}', not a file based storage!")
    if kind not in section["content"]:
        raise Failure(f"storage '{storage}' is not configured for content-type '{kind}'")
    name = re.sub(r"[^a-zA-Z0-9_.-]", "_", re.sub(r"^.*[/\\]", "", params["filename"]))
    if not files.writable(kind, name):
        raise bad_parameters(
            {"filename": f"{'invalid filename or wrong' if kind == 'import' else 'wrong file'} extension"}
        )
    probe.activate(storage, section)
    files.folder(section, kind).mkdir(parents=True, exist_ok=True)
    return tasks.start(
        ctx,
        "download",
        encode_text(name),
        download_work,
        target=_target(section, kind, name),
        url=params["url"],
        checksum=[params["checksum-algorithm"], params["checksum"]] if params.get("checksum") else None,
        verify=truth(params.get("verify-certificates", 1)),
        compression=params.get("compression"),
        content=kind,
        shared=truth(section.get("shared")),
    )


@endpoint("POST", "/nodes/{node}/storage/{storage}/oci-registry-pull")
def pull(ctx: Context, params: dict[str, Any]) -> str:
    section = activation.enabled(params["storage"], ctx.node)
    if "vztmpl" not in section["content"]:
        raise Failure(f"storage '{params['storage']}' is not configured for content-type 'vztmpl'")
    name = re.sub(r"[^a-zA-Z0-9_.-]", "_", params.get("filename", params["reference"]).rpartition("/")[2]) + ".tar"
    target = _target(section, "vztmpl", name)
    if paths.at(target).exists():
        raise Failure(f"refusing to override existing file '{name}'")
    return tasks.start(
        ctx, "ociregistrypull", encode_text(name), pull_work, target=target, reference=params["reference"]
    )


def pull_work(target: str, reference: str) -> None:
    """The rack has no registry, so the file only names the image."""
    paths.at(target).parent.mkdir(parents=True, exist_ok=True)
    paths.at(target).write_text(reference)


def download_work(content: str, compression: str | None, shared: bool, **arguments: Any) -> None:
    if compression and content != "iso":
        raise Failure(f"decompression not supported for {content}")
    files.fetch(content=content, compression=compression, **arguments)
    if shared:
        placeholders.share(arguments["target"])


@endpoint("DELETE", "/nodes/{node}/storage/{storage}/content/{volume}")
def remove(ctx: Context, params: dict[str, Any]) -> str:
    storage = params["storage"]
    name = params["volume"].removeprefix(f"{storage}:")
    section = config.get(config.read(), storage)
    kind, _slash, file = name.partition("/")
    if kind == "backup":
        return vzdump.remove(ctx, params)
    if kind not in files.LISTED and (owner := volumes.owner(f"{storage}:{name}")):
        Permissions().check(ctx.user, f"/storage/{storage}", ["Datastore.Allocate"])
        return tasks.start(ctx, "imgdel", f"{owner}@{storage}", free_work, volid=f"{storage}:{name}")
    if kind not in files.LISTED or "/" in file:
        raise Failure(f"unable to parse directory volume name '{name}'")
    Permissions().check(ctx.user, f"/storage/{storage}", ["Datastore.Allocate"])
    volume = f"{storage}:{name}"
    return tasks.start(ctx, "imgdel", storage, remove_work, target=_target(section, kind, file), volume=volume)


def free_work(volid: str) -> None:
    if features.is_used_base(volid):
        raise Failure(f"base volume '{volid.partition(':')[2]}' is still in use by linked clones")
    volumes.free(volid)
    print(f"Removed volume '{volid}'")


def remove_work(target: str, volume: str) -> None:
    placeholders.forget(target)
    file = paths.at(target)
    if file.exists():
        file.unlink()
    else:
        print(f"disk image '{target}' does not exist")
    print(f"Removed volume '{volume}'")


def _target(section: Section, kind: str, name: str) -> str:
    """The path on the node, as tasks show it."""
    return "/" + str((files.folder(section, kind) / name).relative_to(paths.at("/")))
