"""Disk images of other machines: copied with qemu-img, which has the last word on their format, and read from OVA archives.

PVE/QemuServer.pm and PVE/QemuServer/ImportDisk.pm of qemu-server, PVE/GuestImport.pm and PVE/GuestImport/OVF.pm of pve-storage.
"""

from __future__ import annotations

import json
import re
import tarfile
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from .. import paths, programs
from ..errors import Failure, not_implemented
from . import config, files, image_files, placeholders

_SPACES = {
    "ovf": "http://schemas.dmtf.org/ovf/envelope/1",
    "rasd": "http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData",
}
_PROCESSORS, _MEMORY, _NETWORK, _DISK = "3", "4", "10", "17"
_CONTROLLERS = {"5": "ide", "6": "scsi", "20": "sata"}
_LINUX = {"36", "93", "94", "95", "96", "100", "101"}
"""Systems by CIM_OperatingSystem."""
UNKNOWN_GIB = 2
"""The size of a disk whose image is not copied."""


def copy(source: str, volume: str) -> int | None:
    """The size of the image in bytes. Only directories have files of guests: elsewhere, the data is not copied."""
    storage, _colon, name = volume.partition(":")
    section = config.read().ids.get(storage, {})
    if not section.get("path") or _is_placeholder(source):
        return None
    target = image_files.directory(section) / name
    target.parent.mkdir(parents=True, exist_ok=True)
    with _opened(source, target.parent) as (path, form):
        known = ["-f", form] if form else []
        try:
            info = json.loads(_qemu_img("info", "--output", "json", *known, str(path)))
            _qemu_img("convert", *known, "-O", target.suffix[1:], str(path), str(target))
        except Failure as failure:
            target.unlink(missing_ok=True)
            raise Failure(f"cannot import from '{source}' - {failure}") from failure
    return int(info["virtual-size"])


def describe(volume: str) -> dict[str, Any]:
    """Return what volume_size_info of PVE/Storage.pm says about a placeholder. Other volumes have no reliable size here."""
    if not _is_placeholder(volume):
        raise not_implemented("GET", f"/nodes/{paths.node_name()}/storage/{volume.partition(':')[0]}/content/{volume}")
    file = _file(volume)
    return {"path": str(file), "size": UNKNOWN_GIB << 30, "used": len(placeholders.CONTENT), "format": file.suffix[1:]}


def _is_placeholder(source: str) -> bool:
    if ":import/" not in source:
        return False
    placeholders.receive()
    file = _file(source)
    # the second one is an OVA archive
    return placeholders.is_one(file) or placeholders.is_one(file.parent)


@contextmanager
def _opened(source: str, scratch: Path) -> Iterator[tuple[Path, str | None]]:
    """The file of an image, and its format. Of a path outside storages, qemu-img finds that out itself."""
    if source.startswith("/"):
        yield paths.at(source), None
        return
    path = _file(source)
    archive, inside, name = str(path).partition(".ova/")
    if not inside:
        yield path, path.suffix[1:]
        return
    with tempfile.TemporaryDirectory(dir=scratch) as folder, tarfile.open(f"{archive}.ova") as opened:
        opened.extract(name, folder)
        yield Path(folder) / name, Path(name).suffix[1:]


def _file(volume: str) -> Path:
    storage, _colon, name = volume.partition(":")
    return files.folder(config.get(config.read(), storage), "import") / name.removeprefix("import/")


def _qemu_img(*words: str) -> str:
    done = programs.run(["qemu-img", *words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure(done.stderr.strip())
    return done.stdout


def metadata(volume: str) -> dict[str, Any]:
    """What an OVA archive says of its machine."""
    path = _file(volume)
    if path.suffix != ".ova":
        raise not_implemented("GET", f"import-metadata of {volume}")
    with tarfile.open(path) as archive:
        description = next(one for one in archive.getmembers() if one.name.endswith(".ovf"))
        machine = ElementTree.parse(archive.extractfile(description)).getroot()  # type: ignore[arg-type]
    items = [{_plain(part.tag): part.text for part in item} for item in machine.iterfind(".//ovf:Item", _SPACES)]
    kinds = {item["InstanceID"]: item["ResourceType"] for item in items}
    amounts = {item["ResourceType"]: item.get("VirtualQuantity") for item in items}
    disks = {
        _CONTROLLERS[str(kinds[item["Parent"]])] + str(item["AddressOnParent"]): _disk(machine, volume, item)
        for item in items
        if item["ResourceType"] == _DISK
    }
    return {
        "type": "vm",
        "source": volume.partition(":")[2],
        "create-args": {
            "name": re.sub(r"[^a-zA-Z0-9.-]", "", machine.findtext(".//ovf:Name", "", _SPACES)),
            "cores": amounts[_PROCESSORS],
            "memory": amounts[_MEMORY],
            "ostype": _system(machine),
            "boot": f"order={';'.join(disks)}",
        },
        "disks": disks,
        "net": {
            f"net{number}": {"model": str(item.get("ResourceSubType")).lower()}
            for number, item in enumerate(item for item in items if item["ResourceType"] == _NETWORK)
        },
        "warnings": [{"type": "ova-needs-extracting"}],
    }


def _plain(tag: str) -> str:
    return tag.rpartition("}")[2]


def _attribute(element: ElementTree.Element, name: str) -> str:
    return element.attrib[f"{{{_SPACES['ovf']}}}{name}"]


def _system(machine: ElementTree.Element) -> str:
    section = machine.find(".//ovf:OperatingSystemSection", _SPACES)
    number = "" if section is None else _attribute(section, "id")
    if number not in _LINUX:
        raise not_implemented("GET", f"import-metadata of operating system '{number}'")
    return "l26"


def _disk(machine: ElementTree.Element, volume: str, item: dict[str, str | None]) -> dict[str, Any]:
    """An item names a disk, and that a file."""
    name = str(item["HostResource"]).rpartition("/")[2]
    disk = next(one for one in machine.iterfind(".//ovf:Disk", _SPACES) if _attribute(one, "diskId") == name)
    reference = _attribute(disk, "fileRef")
    file = next(one for one in machine.iterfind(".//ovf:File", _SPACES) if _attribute(one, "id") == reference)
    return {"volid": f"{volume}/{_attribute(file, 'href')}"}
