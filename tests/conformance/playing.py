"""Runs roles with the real ansible-playbook against the stand-in's API in this machine."""

from __future__ import annotations

import hashlib
import os
import shutil
import ssl
import subprocess
from pathlib import Path
from typing import Any

import forked_playbook
import rig
import yaml
from known_secrets import showing_arguments

ROOT = Path(__file__).resolve().parents[2]


def by_token(node: rig.Rig) -> dict[str, Any]:
    """Options of the modules to reach pve1 with its token, the certificate pinned."""
    certificate = ssl.PEM_cert_to_DER_cert((node.pve / "local" / "pve-ssl.pem").read_text())
    token, secret = node.token.split("=")
    return {
        "api_host": node.nodes["pve1"],
        "api_port": node.port,
        "api_token_id": token,
        "api_token_secret": secret,
        "api_fingerprint": hashlib.sha256(certificate).hexdigest(),
    }


def write(path: Path, defaults: dict[str, Any], variables: dict[str, Any] | None = None, **work: Any) -> None:
    """A playbook for localhost; C(work) is its C(tasks) or C(roles), perhaps other C(hosts)."""
    play = {
        "hosts": "localhost",
        "connection": "local",
        "gather_facts": False,
        "vars": {"ansible_python_interpreter": shutil.which("python3"), **(variables or {})},
        "module_defaults": {"group/baremetal.proxmox.proxmox": defaults},
        **work,
    }
    path.write_text(yaml.safe_dump([play]))


def run(directory: Path, *words: str, timeout: int = 300, forked: bool = True) -> subprocess.CompletedProcess[str]:
    """ansible-playbook in a directory, where its temporary files stay."""
    arguments = ["--diff", *words]
    environment = {
        **os.environ,
        **showing_arguments(words),
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "ANSIBLE_REMOTE_TEMP": str(directory / "remote"),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_STDOUT_CALLBACK": "default",
    }
    if forked:
        return forked_playbook.run(arguments, cwd=directory, environment=environment, timeout=timeout)
    return subprocess.run(
        ["ansible-playbook", *arguments],
        cwd=directory,
        env={**environment, "ANSIBLE_LOCAL_TEMP": str(directory / "local")},
        capture_output=True,
        text=True,
        timeout=timeout,
        check=False,
    )
