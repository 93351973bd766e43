"""Shortens the start of the thousands of Python processes in the tests. The Makefile puts it on their path.

Molecule also copies it to the machines of its racks. The demo, the acceptance tests and the benchmarks run without it.
"""

import gc
import marshal
import os
import sys
import zipimport

# Imports and syntax trees allocate much and free little
gc.set_threshold(50_000, 20, 100)

_compile = getattr(zipimport, "_compile_source", None)
_cache = sys.pycache_prefix or "/var/cache/rack-startup"


def _cached(pathname, source, *more):
    """Ansible ships a module as a ZIP file of sources, which Python compiles twice in every task."""
    from importlib.util import source_hash

    name = pathname.rpartition(".zip/")[2]
    file = f"{_cache}/zip-{source_hash(name.encode() + source).hex()}"
    try:
        with open(file, "rb") as cached:
            return marshal.loads(cached.read())
    except (FileNotFoundError, EOFError):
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
if _compile and os.access(_cache, os.W_OK):
    zipimport._compile_source = _cached
