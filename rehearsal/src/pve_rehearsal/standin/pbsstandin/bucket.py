"""The bucket of a datastore on S3: always HTTPS, with signature version 4 (docs/storage.rst).

Endpoints with a name for examples (RFC 2606) are never contacted: their objects are files of the stand-in.
"""

from __future__ import annotations

import hashlib
import hmac
import http.client
import re
import ssl
import time
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from pvestandin import paths

from . import formats, kinds
from .errors import refused

MARKER = ".in-use"
_EXAMPLE = re.compile(r"(.+\.)?example(\.(org|com|net))?")


@dataclass(frozen=True)
class Bucket:
    """Keys are below the name of the datastore, `prefix`."""

    endpoint: dict[str, Any]
    name: str
    prefix: str

    @classmethod
    def of(cls, store: str, config: dict[str, Any]) -> Bucket | None:
        backend = formats.property_string("backend", config.get("backend", ""))
        if backend.get("type") != "s3":
            return None
        for key in ("client", "bucket"):
            if key not in backend:
                raise refused(f"missing {key} for s3 backend")
        return cls(kinds.S3.read().get("s3-endpoint", backend["client"]), backend["bucket"], store)

    def ask(self, context: str, method: str, key: str = "", body: bytes = b"") -> bytes | None:
        """The body of the answer, None for an object that does not exist. Without a key, it asks for the bucket."""
        region = self.endpoint.get("region", "us-west-1")
        host = self.endpoint["endpoint"].replace("{{bucket}}", self.name).replace("{{region}}", region)
        if _EXAMPLE.fullmatch(host):
            return self._locally(method, key, body)
        parts = [*([self.name] if self.endpoint.get("path-style") else []), *([self.prefix, key] if key else [])]
        try:
            status, content = self._send(host, region, method, quote("/" + "/".join(parts)), body)
        except ConnectionRefusedError as error:
            url = f"https://{host}:{self.endpoint['port']}/" if "port" in self.endpoint else f"https://{host}/"
            cause = f"error connecting to {url} - tcp connect error: Connection refused (os error 111)"
            raise refused(f"{context}: client error (Connect): {cause}") from error
        except (OSError, http.client.HTTPException) as error:
            raise refused(f"{context}: client error (Connect): {error}") from error
        if status >= 300 and not (status == 404 and method == "GET"):
            raise refused(f"{context}: unexpected status code {status}")
        return None if status == 404 else content

    def _locally(self, method: str, key: str, body: bytes) -> bytes | None:
        file = paths.at(f"/var/lib/pbs-standin/buckets/{self.name}/{self.prefix}/{key}")
        if method == "PUT":
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(body)
        elif method == "DELETE":
            file.unlink(missing_ok=True)
        return file.read_bytes() if file.is_file() else None

    def _send(self, host: str, region: str, method: str, path: str, body: bytes) -> tuple[int, bytes]:
        pin, port = self.endpoint.get("fingerprint"), self.endpoint.get("port")
        context = ssl.create_default_context()
        if pin:
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(host, port or 443, timeout=30, context=context)
        try:
            connection.connect()
            if pin and hashlib.sha256(connection.sock.getpeercert(True) or b"").digest().hex(":") != pin.lower():
                raise ssl.SSLError("certificate verify failed")
            authority = (f"[{host}]" if ":" in host else host) + (f":{port}" if port else "")
            connection.request(method, path, body, self._signed(authority, region, method, path, body))
            answer = connection.getresponse()
            return answer.status, answer.read()
        finally:
            connection.close()

    def _signed(self, authority: str, region: str, method: str, path: str, body: bytes) -> dict[str, str]:
        now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
        headers = {"host": authority, "x-amz-content-sha256": digest, "x-amz-date": now}
        names, scope = ";".join(headers), f"{now[:8]}/{region}/s3/aws4_request"
        request = "\n".join(
            [method, path, "", *(f"{name}:{value}" for name, value in headers.items()), "", names, digest]
        )
        key = f"AWS4{self.endpoint['secret-key']}".encode()
        for part in (
            *scope.split("/"),
            f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}",
        ):
            key = hmac.digest(key, part.encode(), "sha256")
        credential = f"Credential={self.endpoint['access-key']}/{scope}"
        return {
            **headers,
            "authorization": f"AWS4-HMAC-SHA256 {credential}, SignedHeaders={names}, Signature={key.hex()}",
        }
