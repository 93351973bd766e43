"""The virtual rack: Debian machines in systemd-nspawn, on networks of their own.

`Rack` is the whole of it for tests; `pve-rack` is the same for a person.
"""

from __future__ import annotations

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import Spec, load_spec

__all__ = ["Rack", "RackError", "Spec", "load_spec"]
