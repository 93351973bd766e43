from __future__ import annotations

import sys

from pve_rehearsal.rack.cli import main

sys.exit(main(sys.argv[1:]))
