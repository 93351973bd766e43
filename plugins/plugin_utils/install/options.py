# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What C(pve_install_answer) may add to the answer file. The installer only checks it after the machine has booted.

Sources: proxmox-installer-types/src/answer.rs in Proxmox's Rust crates, and proxmox-auto-installer/src/utils.rs in
pve-installer (9.3).
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...module_utils.core import identifiers
from ...module_utils.core.findings import Finding, did_you_mean, listed
from .images import Product

VARIABLE = "pve_install_answer"
# ISO 3166-1
_COUNTRIES = """
    ad ae af ag ai al am ao aq ar as at au aw ax az ba bb bd be bf bg bh bi bj bl bm bn bo bq br bs bt bv bw by bz
    ca cc cd cf cg ch ci ck cl cm cn co cr cu cv cw cx cy cz de dj dk dm do dz ec ee eg eh er es et fi fj fk fm fo
    fr ga gb gd ge gf gg gh gi gl gm gn gp gq gr gs gt gu gw gy hk hm hn hr ht hu id ie il im in io iq ir is it je
    jm jo jp ke kg kh ki km kn kp kr kw ky kz la lb lc li lk lr ls lt lu lv ly ma mc md me mf mg mh mk ml mm mn mo
    mp mq mr ms mt mu mv mw mx my mz na nc ne nf ng ni nl no np nr nu nz om pa pe pf pg ph pk pl pm pn pr ps pt pw
    py qa re ro rs ru rw sa sb sc sd se sg sh si sj sk sl sm sn so sr ss st sv sx sy sz tc td tf tg th tj tk tl tm
    tn to tr tt tv tw tz ua ug um us uy uz va vc ve vg vi vn vu wf ws ye yt za zm zw
"""
_KEYBOARDS = "de de-ch dk en-gb en-us es fi fr fr-be fr-ca fr-ch hu is it jp lt mk nl no pl pt pt-br se si tr"
_FEWEST_DISKS = {"raid0": 1, "raid1": 2, "raid10": 4, "raidz-1": 3, "raidz-2": 4, "raidz-3": 5}


@dataclass(frozen=True)
class Text:
    pattern: str
    meaning: str
    secret: bool = False

    def problems(self, path: str, value: object) -> Iterator[Finding]:
        found = "" if self.secret else f", found '{value}'"
        # YAML reads on and no as booleans, and many serial numbers as numbers
        if not isinstance(value, str) and not self.secret:
            yield Finding(path, f"expected text, found {value}", "Put the value in quotes")
        elif not re.fullmatch(self.pattern, str(value), re.ASCII):
            yield Finding(path, f"expected {self.meaning}{found}")


@dataclass(frozen=True)
class Number:
    meaning: str
    least: int
    most: float = math.inf
    whole: bool = False

    def problems(self, path: str, value: object) -> Iterator[Finding]:
        if (
            isinstance(value, bool)
            or not isinstance(value, (int, float))
            or (isinstance(value, float) and (self.whole or not math.isfinite(value)))
            or not self.least <= value <= self.most
        ):
            hint = "Write it without quotes or a unit" if isinstance(value, str) else ""
            yield Finding(path, f"expected {self.meaning}, found {value!r}", hint)


@dataclass(frozen=True)
class Texts:
    each: Text

    def problems(self, path: str, value: object) -> Iterator[Finding]:
        if not isinstance(value, list):
            yield Finding(path, "expected a list")
            return
        for index, one in enumerate(value):
            yield from self.each.problems(f"{path}[{index}]", one)


@dataclass(frozen=True)
class Section:
    """C(properties): the rule for keys that are names of udev properties."""

    options: Mapping[str, Text | Texts | Number | Section]
    properties: Text | None = None

    def problems(self, path: str, value: object) -> Iterator[Finding]:
        if not isinstance(value, Mapping):
            yield Finding(path, "expected a dictionary")
            return
        for key, one in value.items():
            if key in self.options:
                yield from self.options[key].problems(f"{path}.{key}", one)
            elif self.properties is None:
                near = did_you_mean(key, self.options)
                hint = "" if near else f"Valid here: {listed(sorted(self.options))}"
                yield Finding(f"{path}.{key}", f"unknown option, or one that is set from other variables{near}", hint)
            elif re.fullmatch(r"[A-Z0-9_]+", str(key)):
                yield from self.properties.problems(f"{path}.{key}", one)
            else:
                yield Finding(f"{path}.{key}", "expected a udev property such as ID_MODEL")


def _choice(words: str, *, capitals: bool = False) -> Text:
    valid = f"{words} {words.upper()}" if capitals else words
    return Text("|".join(map(re.escape, valid.split())), f"one of {', '.join(words.split())}")


_SIZE, _DISK_SIZE = Number("a number of GiB", 0), Number("a number of GiB, at least 2", 2)
_GLOBAL = {
    "country": Text("|".join(_COUNTRIES.split()), "a lowercase country code such as de, gb or us"),
    "keyboard": _choice(_KEYBOARDS),
    "mailto": Text(rf"(?!mail@example\.invalid$)[\w.!#$%&'*+/=?^`{{|}}~-]+@{identifiers.GUEST}", "an email address"),
}
# proxmox-first-boot-subscription takes no key for arm64, and hands any other to the program of the product that it names
_SUBSCRIPTION = {
    "pve": Text("pve[1248][cbsp]-[0-9a-f]{10}", f"{identifiers.SUBSCRIPTION_MEANING}, not for arm64", secret=True),
    "pbs": Text("pbs[cbsp]-[0-9a-f]{10}", f"{identifiers.SERVER_SUBSCRIPTION_MEANING}, not for arm64", secret=True),
}
_FILTER: dict[str, Text | Section] = {
    "filter": Section({}, properties=Text(r"(?:[^\[*]|\*(?!\*)|\[[^\]]+\])+", "a pattern such as ACME*")),
    "filter-match": _choice("any all"),
}
_ZFS: dict[str, Text | Number] = {
    "raid": _choice(" ".join(_FEWEST_DISKS), capitals=True),
    "ashift": Number("an integer from 9 to 16", 9, 16, whole=True),
    "arc-max": Number("a whole number of MiB", 0, 2**32 - 1, whole=True),
    "checksum": _choice("on fletcher4 sha256"),
    "compress": _choice("on off gzip lz4 lzjb zle zstd"),
    "copies": Number("1, 2 or 3", 1, 3, whole=True),
    "hdsize": _DISK_SIZE,
}
_BTRFS: dict[str, Text | Number] = {
    "raid": _choice("raid0 raid1 raid10", capitals=True),
    "compress": _choice("on off lzo zlib zstd"),
    "hdsize": _DISK_SIZE,
}
_DISK_SETUP: dict[str, Text | Section] = {
    **_FILTER,
    "zfs": Section(_ZFS),
    "lvm": Section({"hdsize": _DISK_SIZE, **dict.fromkeys(("swapsize", "maxroot", "maxvz", "minfree"), _SIZE)}),
    "btrfs": Section(_BTRFS),
}
_FIRST_BOOT = {
    "source": _choice("from-iso from-url"),
    "ordering": _choice("before-network network-online fully-up"),
    "url": Text(r"(?i:https?)://\S+", "an HTTP or HTTPS URL", secret=True),
    "cert-fingerprint": Text(r"(?:[0-9a-fA-F]{2}:?){32}", "a SHA-256 fingerprint"),
}
_MAC = Text(r"(?:[0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2}", "a MAC address such as 52:54:00:12:34:56")
_BOND: dict[str, Text | Texts | Section] = {
    **_FILTER,
    "members": Texts(_MAC),
    "mode": _choice("balance-rr active-backup balance-xor broadcast 802.3ad balance-tlb balance-alb"),
    "hash-policy": _choice("layer2 layer2+3 layer3+4"),
    "primary-interface": _MAC,
}
_NETWORK = {"bond": Section(_BOND), "vlan": Section({"vid": Number("a VLAN tag from 2 to 4094", 2, 4094, whole=True)})}


def _answer(product: Product) -> Section:
    return Section(
        {
            "global": Section({**_GLOBAL, "subscription-key": _SUBSCRIPTION[product.name]}),
            "network": Section(_NETWORK),
            "disk-setup": Section(_DISK_SETUP),
            "first-boot": Section(_FIRST_BOOT),
        }
    )


def section(given: object, name: str) -> Mapping[str, object]:
    """Return a part of the answer, empty if it is missing or malformed."""
    found = given.get(name) if isinstance(given, Mapping) else None
    return found if isinstance(found, Mapping) else {}


def option_problems(
    given: Mapping[str, object], filesystem: str | None, disks: int, product: Product
) -> Iterator[Finding]:
    """C(disks): the length of C(pve_install_disks)."""
    yield from _answer(product).problems(VARIABLE, given)
    if filesystem:
        yield from _disk_problems(section(given, "disk-setup"), filesystem, disks)
    yield from _network_problems(section(given, "network"))
    hook = given.get("first-boot")
    if isinstance(hook, Mapping):
        if "source" not in hook:
            yield Finding(f"{VARIABLE}.first-boot.source", "required: from-iso or from-url")
        elif hook["source"] == "from-url" and "url" not in hook:
            yield Finding(f"{VARIABLE}.first-boot.url", "required with the source from-url")


def _network_problems(network: Mapping[str, object]) -> Iterator[Finding]:
    for name, option in (("vlan", "vid"), ("bond", "mode")):
        if isinstance(network.get(name), Mapping) and option not in section(network, name):
            yield Finding(f"{VARIABLE}.network.{name}.{option}", "required")
    path, bond = f"{VARIABLE}.network.bond", section(network, "bond")
    given = bond.get("members")
    has_filter = bool(bond.get("filter"))
    if isinstance(network.get("bond"), Mapping) and has_filter == ("members" in bond):
        problem = "not possible together with a filter" if has_filter else "required, unless a filter selects them"
        yield Finding(f"{path}.members", problem)
    elif "filter-match" in bond and not has_filter:
        yield Finding(f"{path}.filter-match", "only valid with a filter")
    members = [str(one).lower() for one in given] if isinstance(given, list) else []
    if isinstance(given, list) and not 2 <= len(members) == len(set(members)):
        yield Finding(f"{path}.members", "expected at least two MAC addresses, each once")
    if primary := bond.get("primary-interface"):
        if bond.get("mode") != "active-backup":
            yield Finding(f"{path}.primary-interface", "only valid with the mode active-backup")
        elif not has_filter and str(primary).lower() not in members:
            yield Finding(f"{path}.primary-interface", f"{primary} is not among the members")


def _disk_problems(setup: Mapping[str, object], filesystem: str, disks: int) -> Iterator[Finding]:
    path = f"{VARIABLE}.disk-setup"
    own = "lvm" if filesystem in ("ext4", "xfs") else filesystem
    for name in ("zfs", "lvm", "btrfs"):
        if name in setup and name != own:
            hint = f"Use the options of {own}, or change pve_install_filesystem"
            yield Finding(f"{path}.{name}", f"not valid for the file system {filesystem}", hint)
    options = section(setup, own)
    raid = str(options.get("raid")).lower()
    if 0 < disks < _FEWEST_DISKS.get(raid, 1):
        problem = f"{raid} needs at least {_FEWEST_DISKS[raid]} disks, but pve_install_disks has {disks}"
        yield Finding(f"{path}.{own}.raid", problem, "Select more than two disks with a filter")
    # the installer would also select every disk that lacks the property
    if disks and setup.get("filter-match") == "all":
        yield Finding(f"{path}.filter-match", "all could select other disks than pve_install_disks", "Remove it")
    swap, size = options.get("swapsize"), options.get("hdsize")
    if isinstance(swap, (int, float)) and isinstance(size, (int, float)) and swap > size / 2:
        yield Finding(f"{path}.{own}.swapsize", f"expected at most half of hdsize, found {swap}")
