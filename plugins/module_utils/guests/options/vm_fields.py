# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The less common settings of a VM (PVE/QemuServer.pm). No state resets them if they are omitted."""

from __future__ import annotations

from dataclasses import replace

from ...definitions.kinds import BOOL, INT, NUMBER, STR, one_of, properties, read_bool, split_list
from ...definitions.resource import Field
from ...guest_config.devices import SHARE_SLOT
from ..fields import Part
from ..slots import keyed, slots

_SHARE = properties(
    "shared directory",
    {
        "dirid": STR.read,
        "cache": one_of("auto", "always", "metadata", "never"),
        **dict.fromkeys(("direct-io", "expose-acl", "expose-xattr"), read_bool),
    },
    short="dirid",
)
_NUMA = properties(
    "NUMA node",
    {
        "cpus": split_list,
        "hostnodes": split_list,
        "memory": NUMBER.read,
        "policy": one_of("preferred", "bind", "interleave"),
    },
)
_SMBIOS = properties(
    "system information",
    {
        **dict.fromkeys(("uuid", "family", "manufacturer", "product", "serial", "sku", "version"), STR.read),
        "base64": read_bool,
    },
)
_AUDIO = properties(
    "audio", {"device": one_of("ich9-intel-hda", "intel-hda", "AC97"), "driver": one_of("spice", "none")}
)
_SPICE = properties("SPICE", {"foldersharing": read_bool, "videostreaming": one_of("off", "all", "filter")})
_MEMORY = properties("shared memory", {"size": INT.read, "name": STR.read})

PARTS = (Part("virtiofs", SHARE_SLOT, _SHARE, short="dirid"), Part("numa_nodes", r"numa[0-9]+", _NUMA))
_FIELDS = (
    Field(
        "virtiofs",
        "Directories of the host by slot, C(virtiofs0) to C(virtiofs9). C(dirid) names a directory mapping.",
        slots("shared directories", PARTS[0].slot, _SHARE, "dirid"),
        since=(8, 4),
    ),
    Field("numa_nodes", "NUMA topology by slot, C(numa0) to C(numa7).", slots("NUMA nodes", PARTS[1].slot, _NUMA)),
    Field("args", "Additional command-line arguments for QEMU. Only C(root@pam) may set them."),
    Field("arch", "Architecture. Defaults to the node's architecture.", choices=["x86_64", "aarch64"]),
    Field("vcpus", "Number of hot-plugged vCPUs. If unset, all vCPUs are active.", INT, limits=(1, 2**24)),
    Field("shares", "Relative weight of the VM for automatic memory ballooning.", INT, default=1000, limits=(0, 50000)),
    Field("allow-ksm", "Let the node merge identical memory pages.", BOOL, default=True, since=(9, 0)),
    Field("keephugepages", "Keep the hugepages reserved while the VM is off.", BOOL, default=False),
    Field("amd-sev", "Memory encryption with AMD SEV, such as V(type=snp)."),
    Field("intel-tdx", "Memory encryption with Intel TDX, such as V(type=tdx,attestation=0).", since=(9, 0)),
    Field("smbios1", "SMBIOS data. With C(base64), all values except C(uuid) must be Base64-encoded.", keyed(_SMBIOS)),
    Field(
        "vmgenid",
        "Generation ID. V(1) generates one if the VM has none, V(0) disables it.",
        pattern="[01]|[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}",
        meaning="a UUID, 1 or 0",
    ),
    Field("audio0", "Sound card.", keyed(_AUDIO)),
    Field("spice_enhancements", "Folder sharing and video streaming for SPICE.", keyed(_SPICE)),
    Field("ivshmem", "Memory that is shared with the host or other VMs. C(size) is in MiB.", keyed(_MEMORY)),
    Field(
        "keyboard",
        "Keyboard layout for VNC, such as V(de).",
        pattern="[a-z]{2}(-[a-z]{2})?",
        meaning="a layout such as en-us or 'no'",
    ),
    *(Field(f"serial{number}", "Additional serial port, either V(socket) or a host device.") for number in (1, 2, 3)),
    *(Field(f"parallel{number}", "Parallel port of the host, such as V(/dev/parport0).") for number in (0, 1, 2)),
    Field("autostart", "Proxmox VE stores this option, but ignores it. See O(config[].onboot).", BOOL, default=False),
    Field("freeze", "Start the VM with its CPUs paused.", BOOL, default=False),
    Field("reboot", "Let the VM reboot. With V(false), a reboot turns it off.", BOOL, default=True),
    Field(
        "startdate",
        "Initial time of the real-time clock at each start, such as V(2020-01-31T12:00:00).",
        default="now",
    ),
    Field("tdf", "Compensate for clock drift.", BOOL),
    Field("migrate_downtime", "Maximum downtime during a live migration, in seconds.", NUMBER, default=0.1),
    Field(
        "migrate_speed",
        "Bandwidth limit for migrations in MB/s. V(0) means no limit.",
        INT,
        default=0,
        limits=(0, 2**31),
    ),
    Field("vmstatestorage", "Storage for the RAM state that snapshots and hibernation save."),
)
FIELDS = tuple(replace(one, generated=True) for one in _FIELDS)
