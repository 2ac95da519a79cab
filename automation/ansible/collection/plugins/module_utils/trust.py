"""Which certificates are accepted."""

from __future__ import annotations

import re
import ssl
from base64 import b64encode
from hashlib import sha256

from .model import Failure

VERSION_TAG = 0xA0
# Serial number, algorithm, issuer, validity and subject.
FIELDS_BEFORE_KEY = 5


def _content(der: bytes, at: int) -> tuple[int, int]:
    """Where the content of the element at `at` begins and ends."""
    length, begin = der[at + 1], at + 2
    if length > 0x80:
        begin += length - 0x80
        length = int.from_bytes(der[at + 2 : begin], "big")
    return begin, begin + length


def _public_key(certificate: bytes) -> bytes:
    at = _content(certificate, _content(certificate, 0)[0])[0]
    for _ in range(FIELDS_BEFORE_KEY + (certificate[at] == VERSION_TAG)):
        at = _content(certificate, at)[1]
    return certificate[at : _content(certificate, at)[1]]


def _pin(text: str) -> str:
    pin = text if text.startswith("sha256//") else re.sub("^sha-?256[:=]|:", "", text.lower())
    if not re.fullmatch("[0-9a-f]{64}|sha256//[A-Za-z0-9+/]{43}=", pin):
        raise Failure("api_fingerprint must be a SHA-256 fingerprint, as the console of the host shows it.")
    return pin


class Trust:
    """Fingerprints, of certificates or their keys, replace the verification by CA and name."""

    def __init__(self, ca_file: str | None, fingerprints: str | None) -> None:
        self.pins = {_pin(each) for each in (fingerprints or "").replace(",", " ").split()}
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        if self.pins:
            self.context.check_hostname = False
            self.context.verify_mode = ssl.CERT_NONE
        elif ca_file:
            try:
                self.context.load_verify_locations(ca_file)
            except OSError as error:
                raise Failure(f"The certificate in {ca_file} cannot be read: {error}") from error
        else:
            self.context.load_default_certs()

    def accepts(self, certificate: bytes) -> bool:
        if not self.pins or sha256(certificate).hexdigest() in self.pins:
            return True
        return f"sha256//{b64encode(sha256(_public_key(certificate)).digest()).decode()}" in self.pins
