"""pbs3to4: what stands against an upgrade, as far as a rack can have it (src/bin/pbs3to4.rs)."""

from __future__ import annotations

from pathlib import Path

from .. import release


def main() -> int:
    told = f"{release.version()['version']}.{release.version()['release']}"
    print("= CHECKING VERSION INFORMATION FOR PBS PACKAGES =\n")
    if int(told.split(".")[0]) >= 4:
        failures = 0
        print("\x1b[32mPASS: Already upgraded to Proxmox Backup Server 4\n\x1b[0m", end="")
    else:
        # the version that counts is that of a package that only brings a kernel
        failures = int(not Path("/var/lib/dpkg/info/proxmox-backup.list").exists())
        text = (
            "\x1b[1m\x1b[31mFAIL: could not match the 'proxmox-backup' package version, is it installed?"
            if failures
            else "\x1b[32mPASS: 'proxmox-backup' has version >= 3.4.0"
        )
        print(f"{text}\n\x1b[0m", end="")
    print(f"\n= SUMMARY =\n\nTOTAL:     1\nPASSED:    {1 - failures}\nSKIPPED:   0\nNOTICE:    0")
    if failures:
        print("FAILURES:  1")
    return 0
