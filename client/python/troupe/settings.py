"""What a client is told when it is made: addresses, headers, times."""

from __future__ import annotations

import base64
import ipaddress
import re
import ssl
from dataclasses import dataclass, field, replace
from typing import Dict, List, Mapping, Optional, Sequence, Union
from urllib.parse import quote, unquote, urlsplit

from .ends import Duration, seconds
from .errors import InvalidRequest
from .values import text_of

# A cluster remembers an Idempotency-Key for ten minutes; after that a retry would count as a new write.
_TIMEOUT_MAX = 300.0
_PORT = 8000
_KEYS = "/v1/kv/"
_PORTS = {"http": 80, "https": 443}
# These describe a request, so they are not the same for all requests.
_OWN_HEADERS = {
    "accept", "accept-encoding", "connection", "content-length", "content-type", "expect", "idempotency-key", "if-match",
    "if-none-match", "transfer-encoding",
}  # fmt: skip


@dataclass(frozen=True)
class Address:
    """Where a node, or a proxy in front of nodes, answers."""

    host: str
    port: int
    tls: bool = False
    path: str = ""  #: comes before the path of each request; empty, or begins with a slash
    authorization: Optional[str] = None  #: made of the user and password in a URL

    def __str__(self) -> str:
        return ("https://" if self.tls else "") + self.authority + self.path

    @property
    def authority(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{host}:{self.port}"

    def target(self, target: str) -> str:
        """The target of a request at this address.

        A proxy, which a path or TLS gives away, may decode the path, so that the key "/a" becomes "a". It leaves queries alone.
        """
        if (self.path or self.tls) and target.startswith(_KEYS):
            key, _, query = target[len(_KEYS) :].partition("?")
            target = f"/v1/kv?key={key}" + (f"&{query}" if query else "")
        return self.path + target


@dataclass(frozen=True)
class Settings:
    addresses: Sequence[Address]
    timeout: float
    headers: Dict[str, str] = field(default_factory=dict)
    ssl_context: Optional[ssl.SSLContext] = None
    idempotency_keys: bool = True

    def within(self, timeout: Optional[float]) -> Settings:
        """The same with a shorter timeout."""
        return self if timeout is None or timeout >= self.timeout else replace(self, timeout=timeout)

    def headers_for(self, address: Address) -> Dict[str, str]:
        """The headers of every request to this address."""
        out = {"Host": address.authority, "Accept-Encoding": "identity"}
        if address.authorization is not None:
            out["Authorization"] = address.authorization
        out.update(self.headers)
        return out


def settings_of(
    host: str,
    port: Optional[int],
    nodes: Union[str, Sequence[str], None],
    timeout: Duration,
    token: Optional[str],
    headers: Optional[Mapping[str, str]],
    ssl_context: Optional[ssl.SSLContext],
    idempotency_keys: bool,
) -> Settings:
    """Checks the arguments of a client. Raises InvalidRequest."""
    limit = seconds("timeout", timeout)
    if isinstance(timeout, bool) or not 0 < limit <= _TIMEOUT_MAX:
        raise InvalidRequest(f"timeout must be more than 0 and at most {_TIMEOUT_MAX:g} seconds")
    addresses = _addresses(host, port, nodes)
    checked = _checked_headers(headers or {})
    if token is not None:
        checked["Authorization"] = bearer(token)
    if ssl_context is None and any(address.tls for address in addresses):
        ssl_context = ssl.create_default_context()
    return Settings(addresses, limit, checked, ssl_context, idempotency_keys)


def bearer(token: str) -> str:
    """Returns the value of the header Authorization. Raises InvalidRequest."""
    # Reading a token file leaves a line end, and perhaps a byte order mark.
    bare = text_of(token).lstrip("\ufeff").strip(" \t\r\n")
    return _header("Authorization", f"Bearer {bare or token}")


def _addresses(host: str, port: Optional[int], nodes: Union[str, Sequence[str], None]) -> List[Address]:
    if nodes is None:
        if not isinstance(host, str):
            raise InvalidRequest(f"host is a str like 'localhost', not {host!r}; several nodes are given as nodes=[...]")
        if port is not None and (isinstance(port, bool) or not isinstance(port, int) or not 0 < port < 65536):
            raise InvalidRequest(f"port is a number from 1 to 65535, not {port!r}")
        return [parse_address(host, port)]
    listed = nodes.split(",") if isinstance(nodes, str) else list(nodes)
    if not listed:
        raise InvalidRequest("no node to talk to: nodes is empty")
    return [parse_address(node) for node in listed]


def parse_address(text: str, port: Optional[int] = None) -> Address:
    """Parses "host", "host:port" or a URL. ``port`` holds if the text has none.

    Without both, the port is 8000, and in a URL that of its scheme.
    """
    if not isinstance(text, str):
        raise InvalidRequest(f"{text!r} is not an address like 'localhost:8000'")
    text = text.strip()
    try:
        # An IPv6 address without brackets would be taken for a host and a port.
        parts = urlsplit(text if "://" in text else f"//[{text}]" if _is_ipv6(text) else f"//{text}")
        found = parts.port
    except ValueError as error:
        raise InvalidRequest(f"'{text}' is not an address like 'localhost:8000': {error}") from None
    if parts.scheme not in ("", "http", "https"):
        raise InvalidRequest(f"'{text}' begins with {parts.scheme}://, and a node is reached by http:// or https://")
    if not parts.hostname or re.search(r"[\s\x00-\x20\x7f]", parts.netloc) or parts.query or parts.fragment or found == 0:
        raise InvalidRequest(f"'{text}' is not an address like 'localhost:8000' or 'https://db.example.com/troupe'")
    if port is not None and found is not None and port != found:
        raise InvalidRequest(f"'{text}' has another port than port={port}")
    return Address(
        host=parts.hostname,
        port=found or port or _PORTS.get(parts.scheme, _PORT),
        tls=parts.scheme == "https",
        path=quote(parts.path.rstrip("/"), safe="/%:@!$&'()*+,;=~"),
        authorization=_basic(parts.username, parts.password),
    )


def _is_ipv6(text: str) -> bool:
    try:
        return ipaddress.ip_address(text).version == 6
    except ValueError:
        return False


def _basic(user: Optional[str], password: Optional[str]) -> Optional[str]:
    if user is None:
        return None
    pair = f"{unquote(user)}:{unquote(password or '')}"
    return "Basic " + base64.b64encode(pair.encode("utf-8")).decode("ascii")


def _checked_headers(headers: Mapping[str, str]) -> Dict[str, str]:
    out: Dict[str, str] = {}
    for name, value in headers.items():
        if not isinstance(name, str) or not re.fullmatch(r"[!#$%&'*+.^_`|~0-9A-Za-z-]+", name):
            raise InvalidRequest(f"{name!r} is not the name of a header")
        if name.lower() in _OWN_HEADERS:
            raise InvalidRequest(f"the client sets the header {name} itself")
        canonical = {"host": "Host", "authorization": "Authorization"}.get(name.lower(), name)
        out[canonical] = _header(name, value)
    return out


def _header(name: str, value: str) -> str:
    if not isinstance(value, str) or not re.fullmatch(r"[\t\x20-\x7e\xa0-\xff]*", value):
        raise InvalidRequest(f"the value of the header {name} is not a str of one line in Latin-1")
    return value
