"""The command line of `make official`."""

from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

from pve_rehearsal.rack import state
from pve_rehearsal.rack.errors import RackError

from official import download, run


def parse_options(arguments: list[str]) -> run.Options:
    parser = argparse.ArgumentParser(prog="official", description=__doc__)
    parser.add_argument("--iso", default="", help="image to use instead of a download")
    parser.add_argument("--mirror", default="", help=f"directory to download from instead of {download.SERVER}")
    parser.add_argument("--stand-in", action="store_true", help="use the rack's installer and repository")
    given = parser.parse_args(arguments)
    if [bool(given.iso), bool(given.mirror), given.stand_in].count(True) > 1:
        raise RackError("ISO, MIRROR and STANDIN each select an installer. Set only one of them")
    iso = None
    if given.iso:
        # make -C has left the directory that a relative path refers to
        iso = Path(os.environ.get("CALLER_DIRECTORY", "."), given.iso).resolve()
        if not iso.is_file():
            raise RackError(f"ISO: there is no file {iso}")
    return run.Options(iso, given.mirror or download.SERVER, given.stand_in)


def main(arguments: list[str]) -> int:
    try:
        options = parse_options(arguments)
        with state.locked("official"):
            run.start(options)
    except RackError as error:
        print(f"official: FAILED: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("official: interrupted", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
