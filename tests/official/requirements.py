"""What the host must have for three machines with Proxmox VE."""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable
from pathlib import Path

from pve_rehearsal.rack import host, state
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.image import ImageStore
from pve_rehearsal.rack.metal import accelerator, backend, image

TOOLS = {**backend.TOOLS, "dnsmasq": "dnsmasq-base", "slirp4netns": "slirp4netns", "xorriso": "xorriso"}
MEMORY_GIB = 14
SPACE_GIB = 30
KVM_DEVICE = Path("/dev/kvm")


def choose_kvm(say: Callable[[str], None]) -> bool:
    """Return False if RACK_ACCEL=tcg asks for emulation. Otherwise, refuse a host on which KVM does not work."""
    wanted = os.environ.get("RACK_ACCEL", "")
    if wanted not in ("", "kvm", "tcg"):
        raise RackError(f"RACK_ACCEL: expected kvm or tcg, found {wanted!r}")
    if wanted == "tcg":
        return False
    advice = "Use a host with KVM, or set RACK_ACCEL=tcg to emulate the machines, which takes hours"
    if not os.access(KVM_DEVICE, os.R_OK | os.W_OK):
        raise RackError(f"KVM is required, but {KVM_DEVICE} is missing or not accessible. {advice}")
    if not accelerator.decide(state.cache_dir(), _test_kernel(say)):
        raise RackError(f"KVM is required, but a test kernel does not boot with this host's {KVM_DEVICE}. {advice}")
    return True


def _test_kernel(say: Callable[[str], None]) -> Path:
    store = ImageStore(state.cache_dir(), host.find_mirrors(), image.flavour("trixie", zfs=False, proxmox=None))
    return store.ensure("trixie", say) / "vmlinuz"


def has_nested_kvm(root: Path = Path("/")) -> bool:
    """Whether the nodes can use KVM for their guests. If the host is a VM, that third level is too unreliable."""
    if "hypervisor" in (root / "proc/cpuinfo").read_text().split():
        return False
    parameters = root.glob("sys/module/kvm_*/parameters/nested")
    return any(parameter.read_text().strip() in ("1", "Y") for parameter in parameters)


def check_memory() -> None:
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    if memory_gib < MEMORY_GIB:
        raise RackError(f"the machines need a host with {MEMORY_GIB} GiB of memory, but this one has {memory_gib:.1f}")


def check_space() -> None:
    free_gib = shutil.disk_usage(state.state_dir()).free >> 30
    if free_gib < SPACE_GIB:
        raise RackError(
            f"the machines need {SPACE_GIB} GiB in {state.state_dir()}, but only {free_gib} are free. "
            "Free some space, or set RACK_STATE to another directory"
        )
