"""Self-signed certificates for servers that tests start."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path


def make(
    certificate: Path,
    key: Path | None = None,
    *,
    subject: str = "/CN=localhost",
    address: str = "127.0.0.1",
    rsa: bool = True,
) -> None:
    """Write a certificate that is good for localhost, an address and two days, and its key unless nobody needs that."""
    command = ["openssl", "req", "-x509", "-nodes", "-days", "2", "-subj", subject]
    if rsa:
        # Three primes are found in a third of the time of two larger ones
        command += ["-newkey", "rsa:2048", "-pkeyopt", "rsa_keygen_primes:3"]
    else:
        command += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
    command += ["-addext", f"subjectAltName=IP:{address},DNS:localhost"]
    command += ["-keyout", str(key or os.devnull), "-out", str(certificate)]
    subprocess.run(command, check=True, capture_output=True)
