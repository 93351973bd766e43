"""How the CPU time and memory of the validation grow with the inventory. Each measurement has a process of its own."""

from __future__ import annotations

import json
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple


class Cost(NamedTuple):
    """CPU time to load and validate an inventory, without imports, and the peak memory of the process."""

    seconds: float
    megabytes: float


def cost(hosts: int, variables: dict[str, list[dict[str, object]]]) -> Cost:
    nodes = {f"pve{number}": {"ansible_host": f"192.0.2.{number}"} for number in range(1, hosts + 1)}
    with tempfile.TemporaryDirectory() as directory:
        inventory = Path(directory, "hosts.yml")
        inventory.write_text(json.dumps({"pve": {"hosts": nodes}}))
        lines = ["pve_cluster_name: lab", *(f"{name}: {json.dumps(value)}" for name, value in variables.items())]
        Path(directory, "group_vars").mkdir()
        Path(directory, "group_vars/pve.yml").write_text("\n".join(lines))
        return Cost(*json.loads(subprocess.check_output([sys.executable, __file__, inventory])))


def many_hosts() -> tuple[float, float]:
    """With 5,000 guests: the CPU time of 32 hosts relative to 3, and the megabytes of 32."""
    guests = [{"name": f"vm{n}", "kind": "vm", "vmid": 1000 + n, "memory": "2G", "disk": "20G"} for n in range(5000)]
    few, many = (cost(hosts, {"pve_guests": guests}) for hosts in (3, 32))
    return many.seconds / few.seconds, many.megabytes


def many_users() -> float:
    """The CPU time of 2,000 users with one ACL each, relative to 200."""
    users: list[dict[str, object]] = [{"userid": f"user{n}@pve"} for n in range(2000)]
    acls = [{"path": f"/vms/{1000 + n}", "ugid": one["userid"], "roleid": "PVEVMUser"} for n, one in enumerate(users)]
    few, many = (cost(3, {"pve_access_users": users[:n], "pve_access_acls": acls[:n]}) for n in (200, 2000))
    return many.seconds / few.seconds


def _measure(inventory: Path) -> Cost:
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader()
    sys.path.append(str(Path(__file__).parent / "unit"))
    from validate_in_process import judge

    start = time.process_time()
    if errors := judge(inventory).errors:
        sys.exit(errors[0])
    return Cost(time.process_time() - start, resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024)


if __name__ == "__main__":
    print(json.dumps(_measure(Path(sys.argv[1]))))
