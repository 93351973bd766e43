"""The servers of a site, for a rack: a proxy, a mail relay, a receiver of webhooks and a log server.

As a program, it runs in the networks of the rack, and writes what it gets to a file. `Services` starts it, and reads that.
"""

from __future__ import annotations

import base64
import contextlib
import email
import email.policy
import http.server
import json
import shutil
import socketserver
import ssl
import subprocess
import sys
import threading
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import urlsplit

PROXY, MAIL, HOOKS, LOGS = 3129, 587, 8080, 514
PACKAGES, RELAY = "packages.example.org", "mail.example.org"
USER, PASSWORD = "rack", "canary p@ss:word"
LOGIN = base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True

    def __init__(self, address, handler, directory, mirror):
        super().__init__(address, handler)
        self.file, self.mirror = directory / "received.jsonl", mirror
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(directory / "server.pem", directory / "server.key")

    def keep(self, kind, **values):
        with self.file.open("a") as file:
            file.write(json.dumps({"kind": kind, **values}) + "\n")


class Handler(socketserver.StreamRequestHandler):
    secure = False

    def start_tls(self):
        self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        self.secure = True
        self.setup()


class Web(Handler, http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self, status, length=0):
        self.send_response(status)
        self.send_header("Content-Length", str(length))
        self.end_headers()

    def log_message(self, *_arguments):
        pass


class Proxy(Web):
    """Whatever the name of the server, the packages come from the rack's mirror."""

    def admitted(self):
        known = self.secure or self.headers["Proxy-Authorization"] == f"Basic {LOGIN}"
        if not known:
            self.answer(407)
        return known

    def do_CONNECT(self):
        if self.admitted():
            self.send_response(200)
            self.end_headers()
            self.start_tls()
            self.close_connection = False

    def do_GET(self):
        if not self.admitted():
            return
        path = urlsplit(self.path).path
        self.server.keep("download", client=self.client_address[0], path=path, secure=self.secure)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.server.mirror + path) as found:
                body = found.read()
        except urllib.error.HTTPError as error:
            self.answer(error.code)
        else:
            self.answer(200, len(body))
            self.wfile.write(body)


class Hooks(Web):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.server.keep("hook", path=self.path, authorization=self.headers["Authorization"], body=body)
        self.answer(200)

    def do_GET(self):
        self.server.keep("heartbeat", client=self.client_address[0])
        self.answer(200)


class Mail(Handler):
    """Takes mail only after STARTTLS and a login."""

    def say(self, text):
        self.wfile.write(f"{text}\r\n".encode())

    def handle(self):
        self.say(f"220 {RELAY}")
        known, envelope = False, []
        while line := self.rfile.readline().decode().strip():
            verb = line.split()[0].upper()
            if verb == "EHLO":
                self.say(f"250-{RELAY}\r\n250 {'AUTH PLAIN' if self.secure else 'STARTTLS'}")
            elif verb == "STARTTLS":
                self.say("220 go ahead")
                self.start_tls()
            elif verb == "AUTH":
                known = base64.b64decode(line.split()[-1]).decode().split("\0")[1:] == [USER, PASSWORD]
                self.say("235 welcome" if known else "535 wrong password")
            elif verb == "QUIT" or not known:
                self.say("221 bye" if verb == "QUIT" else "530 log in first")
            elif verb == "DATA":
                self.say("354 go ahead")
                text = b"".join(one.removeprefix(b".") for one in iter(self.rfile.readline, b".\r\n"))
                self.server.keep("mail", envelope=envelope, text=text.decode(errors="replace"))
                self.say("250 queued")
            else:
                envelope.append(line)
                self.say("250 ok")


class Logs(Handler):
    def handle(self):
        for line in self.rfile:
            if b"canary-log" in line:
                self.server.keep("log", client=self.client_address[0], line=line.decode())


def issue(directory, name, names):
    """A certificate from the authority in the directory, as (text, key)."""
    key, certificate = directory / f"{name}.key", directory / f"{name}.pem"
    command = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "90", "-subj", f"/CN={name}"]
    if names:
        command += ["-CA", directory / "ca.pem", "-CAkey", directory / "ca.key", "-addext", f"subjectAltName={names}"]
        command += ["-addext", "basicConstraints=CA:FALSE"]
    else:
        command += ["-addext", "keyUsage=keyCertSign"]
    subprocess.run([*command, "-keyout", key, "-out", certificate], check=True, capture_output=True)
    return certificate.read_text(), key.read_text()


class Services:
    def __init__(self, rack, directory):
        self.directory = directory
        self.address = rack.spec.networks[0].gateway
        self.authority = issue(directory, "ca", None)[0]
        issue(directory, "server", f"DNS:{PACKAGES},DNS:{RELAY}")
        (directory / "received.jsonl").touch()
        mirror = rack.inventory()["all"]["vars"]["rack_proxy_url"]
        program = [sys.executable, __file__, self.address, directory, mirror]
        self._command = [shutil.which("nsenter"), f"--net={rack.check_network()}", *program]

    @contextlib.contextmanager
    def running(self):
        with subprocess.Popen(self._command, stdout=subprocess.PIPE) as process:
            try:
                assert process.stdout.readline() == b"ready\n"
                yield self
            finally:
                process.kill()

    def received(self, kind):
        lines = (self.directory / "received.jsonl").read_text().splitlines(keepends=True)
        return [one for one in (json.loads(line) for line in lines if line.endswith("\n")) if one["kind"] == kind]

    def mails(self):
        return [email.message_from_string(one["text"], policy=email.policy.default) for one in self.received("mail")]

    def hooks(self):
        return [json.loads(one["body"]) for one in self.received("hook")]


def main():
    address, directory, mirror = sys.argv[1:]
    for port, handler in ((PROXY, Proxy), (MAIL, Mail), (HOOKS, Hooks), (LOGS, Logs)):
        threading.Thread(target=Server((address, port), handler, Path(directory), mirror).serve_forever).start()
    print("ready", flush=True)


if __name__ == "__main__":
    main()
