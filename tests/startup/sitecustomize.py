"""Shortens the start of the thousands of Python processes in the tests. The Makefile puts it on their path.

Benchmarks and the machines of a rack run without it.
"""

import gc
import marshal
import os
import sys
import zipimport
from importlib.util import source_hash

# Imports and syntax trees allocate much and free little
gc.set_threshold(50_000, 20, 100)

_compile = getattr(zipimport, "_compile_source", None)


def _cached(pathname, source, *more):
    """Ansible ships a module as a ZIP file of sources, which Python compiles twice in every task."""
    name = pathname.rpartition(".zip/")[2]
    file = f"{sys.pycache_prefix}/zip-{source_hash(name.encode() + source).hex()}"
    try:
        with open(file, "rb") as cached:
            return marshal.loads(cached.read())
    except FileNotFoundError:
        code = _compile(name, source, *more)
    with open(f"{file}.{os.getpid()}", "wb") as cached:
        marshal.dump(code, cached)
    os.replace(cached.name, file)
    return code


def _share_payloads():
    """Each ansible-playbook would build these ZIP files again, in a temporary directory of its own."""
    own = getattr(sys.modules.get("ansible.constants"), "DEFAULT_LOCAL_TMP", None)
    if own and os.path.isdir(own) and not os.path.lexists(f"{own}/ansiballz_cache"):
        os.symlink(_payloads, f"{own}/ansiballz_cache")


if _payloads := os.environ.get("RACK_PAYLOADS"):
    os.register_at_fork(before=_share_payloads)
if _compile and sys.pycache_prefix and os.access(sys.pycache_prefix, os.W_OK):
    zipimport._compile_source = _cached
