"""Shortens the start of the thousands of Python processes in the tests. The Makefile puts it on their path.

Molecule also copies it to the machines of its racks. The demo, the acceptance tests and the benchmarks run without it.
"""

import atexit
import gc
import marshal
import os
import sys
import zipimport

# Imports and syntax trees allocate much and free little
gc.set_threshold(50_000, 20, 100)
# Python would search all objects for cycles several times on its way out
atexit.register(gc.freeze)

_compile = getattr(zipimport, "_compile_source", None)
_cache = sys.pycache_prefix or "/var/cache/rack-startup"


def _kept(kind, source, make):
    """What `make` returns for these bytes, from a file if another process has asked before."""
    from importlib.util import source_hash

    file = f"{_cache}/{kind}-{source_hash(source).hex()}"
    try:
        with open(file, "rb") as cached:
            return marshal.loads(cached.read())
    except (FileNotFoundError, EOFError):
        made = make()
    with open(f"{file}.{os.getpid()}", "wb") as cached:
        marshal.dump(made, cached)
    os.replace(cached.name, file)
    return made


def _cached(pathname, source, *more):
    """Ansible ships a module as a ZIP file of sources, which Python compiles twice in every task."""
    name = pathname.rpartition(".zip/")[2]
    return _kept("zip", name.encode() + source, lambda: _compile(name, source, *more))


def _keep_plugins(module):
    """Ansible keeps no bytecode of collections: every run compiles them again, and so does every worker."""

    def cached(source, filename, *more, **options):
        key = filename.encode() + (source if isinstance(source, bytes) else source.encode())
        return _kept("plugin", key, lambda: compile(source, filename, *more, **options))

    module.compile = cached


def _keep_routing(module):
    """Ansible's own table of plugins is nearly 10,000 lines of YAML."""
    parse = module._meta_yml_to_dict
    module._meta_yml_to_dict = lambda text, name: _kept("routing", repr(text).encode(), lambda: parse(text, name))


def _keep_settings(module):
    """The definitions of Ansible's settings, not their values."""
    read = module.ConfigManager._read_config_yaml_file

    def cached(manager, name):
        with open(name, "rb") as file:
            return _kept("settings", file.read(), lambda: read(manager, name))

    module.ConfigManager._read_config_yaml_file = cached


_PATCHES = {
    "ansible.config.manager": _keep_settings,
    "ansible.utils.collection_loader._collection_finder": _keep_plugins,
    "ansible.utils.collection_loader._collection_meta": _keep_routing,
}


class _Patcher:
    """Applies _PATCHES to modules as they are imported."""

    @staticmethod
    def find_spec(name, path=None, target=None):
        if name not in _PATCHES:
            return None
        from importlib.machinery import PathFinder

        spec = PathFinder.find_spec(name, path, target)
        if spec is None:
            return None
        execute = spec.loader.exec_module

        def patched(module):
            execute(module)
            _PATCHES[name](module)

        spec.loader.exec_module = patched
        return spec


def _share_payloads():
    """Each ansible-playbook would build these ZIP files again, in a temporary directory of its own."""
    own = getattr(sys.modules.get("ansible.constants"), "DEFAULT_LOCAL_TMP", None)
    if own and os.path.isdir(own) and not os.path.lexists(f"{own}/ansiballz_cache"):
        os.symlink(_payloads, f"{own}/ansiballz_cache")


if _payloads := os.environ.get("RACK_PAYLOADS"):
    os.register_at_fork(before=_share_payloads)
if _compile and os.access(_cache, os.W_OK):
    zipimport._compile_source = _cached
    sys.meta_path.insert(0, _Patcher)
