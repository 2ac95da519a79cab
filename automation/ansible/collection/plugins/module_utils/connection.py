"""HTTPS to one host. Ansible's own client cannot pin a certificate."""

from __future__ import annotations

import http.client
import json
import re
import ssl
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from .model import Failure
from .trust import Trust

CONNECT_SECONDS = 10
RESPONSE_SECONDS = 180


class Response(NamedTuple):
    body: Any
    headers: http.client.HTTPMessage


class Connection:
    def __init__(self, url: str, trust: Trust) -> None:
        self.trust = trust
        try:
            parts = urlsplit(url if "://" in url else f"https://{url}")
            if parts.scheme != "https" or not parts.hostname:
                raise ValueError(url)
            self.http = http.client.HTTPSConnection(
                parts.hostname, parts.port or 443, context=trust.context, timeout=CONNECT_SECONDS
            )
        except (ValueError, http.client.InvalidURL) as error:
            raise Failure("api_url must be an address such as https://192.0.2.10.") from error
        site = re.match(r"/at/([A-Za-z0-9][\w.-]*)", parts.path)
        self.base = f"/api/v1/sites/{site[1]}/api" if site else "/api/v1"
        # Otherwise it would reconnect without the check of the fingerprint.
        self.http.auto_open = 0

    def close(self) -> None:
        self.http.close()

    def _connect(self) -> None:
        host = self.http.host
        try:
            self.http.connect()
        except OSError as error:
            self.close()
            if isinstance(error, ssl.SSLCertVerificationError):
                advice = "Set api_fingerprint or api_ca_file."
                raise Failure(f"The certificate of {host} is not trusted: {error.verify_message}. {advice}") from error
            raise Failure(f"{host} cannot be reached: {error}", "unreachable") from error
        self.http.sock.settimeout(RESPONSE_SECONDS)
        if not self.trust.accepts(self.http.sock.getpeercert(True) or b""):
            self.close()
            raise Failure(f"The certificate of {host} has another fingerprint. Compare it with the host's console.")

    def send(self, method: str, path: str, body: Any, headers: dict[str, str]) -> Response:
        if self.http.sock is None:
            self._connect()
        if isinstance(body, bytes):
            headers = {**headers, "Content-Type": "application/octet-stream"}
        elif body is not None:
            body, headers = json.dumps(body).encode(), {**headers, "Content-Type": "application/json"}
        try:
            self.http.request(method, self.base + path, body, headers)
            response = self.http.getresponse()
            text = response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Failure(f"{self.http.host} did not respond to {method} {path}: {error}", "no_response") from error
        content = json.loads(text) if text and "json" in response.headers.get_content_type() else text
        if response.status < 300:
            return Response(content, response.headers)
        if isinstance(content, dict) and "code" in content:
            raise Failure(content["message"], content["code"], content.get("details"))
        code = "no_response" if response.status in (502, 503, 504) else ""
        raise Failure(f"{method} {path}: {response.status} {response.reason}", code)
