# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The real apt and dpkg below a private root, with a repository on loopback. The packages have no files and no scripts."""

from __future__ import annotations

import functools
import hashlib
import subprocess
import threading
from email.utils import formatdate
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Cli, Command
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.release import TRIAL

_DIRECTORIES = (
    *("etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/sources.list.d", "var/log/apt", "proc"),
    *("var/lib/dpkg/info", "var/lib/dpkg/updates", "var/lib/apt/lists/partial", "var/cache/apt/archives/partial"),
)


def build_package(directory: Path, name: str, version: str, **fields: str) -> tuple[Path, str]:
    """Return the file, and its paragraph for a package list."""
    values = {"Package": name, "Version": version, "Architecture": "all", "Maintainer": "Test <test@localhost>"}
    values |= {key.capitalize(): value for key, value in fields.items()} | {"Description": "test"}
    control = "".join(f"{key}: {value}\n" for key, value in values.items())
    source = directory / f"{name}_{version}_{values['Architecture']}"
    (source / "DEBIAN").mkdir(parents=True, exist_ok=True)
    (source / "DEBIAN/control").write_text(control)
    file = directory / f"{source.name}.deb"
    subprocess.run(["dpkg-deb", "-Znone", "--build", source, file], check=True, capture_output=True)
    content = file.read_bytes()
    return (
        file,
        f"{control}Filename: pool/{file.name}\nSize: {len(content)}\nSHA256: {hashlib.sha256(content).hexdigest()}\n",
    )


class _Handler(SimpleHTTPRequestHandler):
    server: Mirror

    def do_GET(self) -> None:
        self.server.requests.append(self.path)
        # a list may change twice within a second
        del self.headers["If-Modified-Since"]
        if self.server.is_dead:
            self.send_error(503)
        else:
            super().do_GET()

    def log_message(self, *_words: Any) -> None:
        pass


class Mirror(ThreadingHTTPServer):
    def __init__(self, directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), functools.partial(_Handler, directory=str(directory)))
        self.directory, self.is_dead = directory, False
        self.requests: list[str] = []
        self._suites: dict[str, dict[tuple[str, str], str]] = {"bookworm": {}, "trixie": {}}
        self._write_lists()
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()

    def publish(self, name: str, version: str, suite: str = "trixie", **fields: str) -> None:
        self._suites[suite][name, version] = build_package(self.directory / "pool", name, version, **fields)[1]
        self._write_lists()

    def drop(self, name: str, version: str) -> None:
        del self._suites["trixie"][name, version]
        for file in self.directory.glob(f"pool/{name}_{version}_*.deb"):
            file.unlink()
        self._write_lists()

    def _write_lists(self) -> None:
        for suite, packages in self._suites.items():
            text = "\n".join(packages.values()).encode()
            release = f"Codename: {suite}\nDate: {formatdate(usegmt=True)}\n"
            release += "Architectures: amd64 i386\nComponents: main\nSHA256:\n"
            for architecture in ("amd64", "i386"):
                name = f"main/binary-{architecture}/Packages"
                (self.directory / "dists" / suite / name).parent.mkdir(parents=True, exist_ok=True)
                (self.directory / "dists" / suite / name).write_bytes(text)
                release += f" {hashlib.sha256(text).hexdigest()} {len(text)} {name}\n"
            (self.directory / "dists" / suite / "Release").write_text(release)


class _RootedCli(Cli):
    def __init__(self, root: Path) -> None:
        self.root = root
        self.prefix = ("env", f"APT_CONFIG={root}/apt.conf", f"DPKG_ROOT={root}", f"DPKG_ADMINDIR={root}/var/lib/dpkg")

    def _rooted(self, command: Command) -> Command:
        words = [word.replace(f"={TRIAL}/", f"={self.root}{TRIAL}/") for word in command.words]
        if "dpkg" in words:
            words.insert(words.index("dpkg") + 1, f"--log={self.root}/var/log/dpkg.log")
        return Command((*self.prefix, *words), command.positional, command.options, command.rest, command.ok)

    def run(self, command: Command, **given: Any) -> Any:
        return super().run(self._rooted(command), **given)

    def start(self, command: Command, **given: Any) -> Any:
        return super().start(self._rooted(command), **given)


class AptMachine(Machine):
    def __init__(self, root: Path, mirror: Mirror, release: str = "trixie") -> None:
        super().__init__(root, _RootedCli(root))
        self.hostname = root.name
        for name in _DIRECTORIES:
            (root / name).mkdir(parents=True)
        self.write("/var/lib/dpkg/arch", "amd64\ni386\n")
        self.write("/etc/os-release", f"VERSION_CODENAME={release}\n")
        self.write("/etc/apt/sources.list", f"deb [trusted=yes] http://127.0.0.1:{mirror.server_port} {release} main\n")
        self.write(
            "/var/lib/dpkg/status",
            "Package: dpkg\nStatus: install ok installed\nArchitecture: amd64\nVersion: 1.22\n"
            "Maintainer: Test\nDescription: test\n",
        )
        self.write("/var/lib/dpkg/info/dpkg.list", "")
        self.write(
            "/apt.conf",
            f'Dir "{root}/"; Dir::State::status "{root}/var/lib/dpkg/status"; APT::Sandbox::User "root";\n'
            'APT::Architecture "amd64"; APT::Architectures {"amd64"; "i386";}; Acquire::http::Proxy "DIRECT";\n'
            'Acquire::Retries "0"; Acquire::Languages "none"; DPkg::Use-Pty "false";\n'
            f'DPkg::Options {{"--root={root}"; "--log={root}/var/log/dpkg.log"; "--force-not-root"; "--force-unsafe-io";}};\n',
        )

    def write(self, path: str, text: str) -> None:
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def command(self, *words: str) -> str:
        return str(self.cli.run(Command(words)).stdout)

    def install(self, *names: str) -> None:
        self.command("apt-get", "update")
        self.command("apt-get", "--yes", "install", *names)

    def versions(self) -> dict[str, str]:
        """As dpkg tells them, without dpkg itself."""
        rows = self.command("dpkg-query", "-W", "-f", "${binary:Package} ${Version} ${db:Status-Status}\n").splitlines()
        return {
            name: version for name, version, state in map(str.split, rows) if state == "installed" and name != "dpkg"
        }
