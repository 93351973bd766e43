"""The collection's connection to Ceph, with python3-rados on a machine of the rack."""

from __future__ import annotations

import json
import subprocess

from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import Ceph
from pve_rehearsal.rack.rack import Rack

_SERVE = """
import json, rados, sys
with rados.Rados(conffile="/etc/pve/ceph.conf", rados_id="admin", conf={"rados_mon_op_timeout": "60"}) as client:
    for line in sys.stdin:
        code, output, sentence = client.mon_command(line, b"")
        print(json.dumps([code, output.decode(), sentence]), flush=True)
"""


class Rados:
    def __init__(self, rack: Rack) -> None:
        command = rack.enter_command("pve1", ["/usr/bin/python3", "-c", _SERVE])
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def mon_command(self, request: str, _inbuf: bytes) -> tuple[int, bytes, str]:
        print(request, file=self.process.stdin, flush=True)
        code, output, sentence = json.loads(self.process.stdout.readline())
        print(f"ceph {request}\n{code} {sentence} {output[:2000]}")
        return code, output.encode(), sentence

    def shutdown(self) -> None:
        self.process.communicate(timeout=60)


def connect(rack: Rack) -> Ceph:
    ceph = Ceph()
    ceph._rados = Rados(rack)
    return ceph
