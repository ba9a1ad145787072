"""The requests for users, roles, tokens and signing keys."""

from __future__ import annotations

import dataclasses
from datetime import datetime
from typing import Any, Dict, List, Optional, Sequence, Tuple, Union
from urllib.parse import quote

from .ends import Duration, duration
from .errors import InvalidRequest
from .http1 import Answer
from .protocol import field, json_in, post, time_of
from .retries import Request
from .values import Key, key_from_json, key_in_json


@dataclasses.dataclass(frozen=True)
class Token:
    """A new token. The cluster keeps only its hash, so nobody can show ``secret`` again."""

    secret: str = dataclasses.field(repr=False)  #: for ``token=`` of a client
    id: str  #: to revoke it
    expires: datetime


@dataclasses.dataclass(frozen=True)
class TokenInfo:
    """A token without its secret."""

    id: str  #: to revoke it
    user: str
    name: str
    created: datetime
    expires: datetime


@dataclasses.dataclass(frozen=True)
class SigningKey:
    """A public key whose signed tokens the cluster accepts."""

    user: str  #: the ``iss`` of its tokens
    id: str  #: the ``kid`` of its tokens
    algorithm: str  #: "EdDSA", "ES256" or "RS256"
    public_key: str  #: in PEM


@dataclasses.dataclass(frozen=True)
class User:
    name: str
    roles: List[str]
    has_password: bool


@dataclasses.dataclass(frozen=True)
class Role:
    """Its members are the arguments of ``put_role``."""

    name: str
    read: List[Key]
    write: List[Key]
    cluster: List[str]
    read_ranges: List[Tuple[Key, Key]]
    write_ranges: List[Tuple[Key, Key]]


def put_role(name: str, read: Sequence[Key], write: Sequence[Key], cluster: Sequence[str],
             read_ranges: Sequence[Tuple[Key, Key]] = (), write_ranges: Sequence[Tuple[Key, Key]] = ()) -> Request:
    return _change("PUT", _path("roles", name), read=_prefixes("read", read), write=_prefixes("write", write), cluster=_list("cluster", cluster),
                   read_ranges=_ranges("read_ranges", read_ranges), write_ranges=_ranges("write_ranges", write_ranges))


def put_user(name: str, roles: Optional[Sequence[str]], password: Optional[str]) -> Request:
    return _change("PUT", _path("users", name), roles=None if roles is None else _list("roles", roles), password=password)


def new_token(target: str, ttl: Optional[Duration], **members: Optional[str]) -> Request:
    return _change("POST", target, ttl=None if ttl is None else duration(ttl), **members)


def login(user: str, password: str, ttl: Optional[Duration]) -> Request:
    return dataclasses.replace(new_token("/v1/login", ttl, user=user, password=password), is_login=True)


def put_signing_key(user: str, id: str, public_key: Union[str, bytes]) -> Request:
    pem = public_key.decode("utf-8-sig", "replace") if isinstance(public_key, bytes) else public_key
    return _change("PUT", _path("signing-keys", user, id), public_key=pem)


def remove(kind: str, *names: str) -> Request:
    return Request("DELETE", _path(kind, *names), write=True, repeatable=True)


def token_in(answer: Answer) -> Token:
    shown = json_in(answer)
    return Token(field(shown, "token"), field(shown, "id"), time_of(field(shown, "expires")))


def token_info_of(shown: Dict[str, Any]) -> TokenInfo:
    created, expires = (time_of(field(shown, name)) for name in ("created", "expires"))
    return TokenInfo(field(shown, "id"), field(shown, "user"), field(shown, "name"), created, expires)


def signing_key_of(shown: Dict[str, Any]) -> SigningKey:
    return SigningKey(*(field(shown, name) for name in ("user", "id", "algorithm", "public_key")))


def user_of(shown: Dict[str, Any]) -> User:
    return User(field(shown, "name"), field(shown, "roles"), field(shown, "has_password"))


def role_of(shown: Dict[str, Any]) -> Role:
    read, write = ([key_from_json(one) for one in field(shown, name)] for name in ("read", "write"))
    read_ranges, write_ranges = (
        [(key_from_json(one["start"]), key_from_json(one["end"])) for one in shown.get(name, ())]
        for name in ("read_ranges", "write_ranges")
    )
    return Role(field(shown, "name"), read, write, field(shown, "cluster"), read_ranges, write_ranges)


def _change(method: str, target: str, **members: Any) -> Request:
    """It may be sent twice: it describes the desired state, or makes a token that nobody learns."""
    given = {name: value for name, value in members.items() if value is not None}
    return dataclasses.replace(post(target, given), method=method, repeatable=True)


def _path(kind: str, *names: str) -> str:
    return f"/v1/{kind}/" + "/".join(quote(name, safe="") for name in names)


def _list(name: str, items: Sequence[Any]) -> List[Any]:
    # Each character of a str would be a prefix, and allow much more than was meant.
    if isinstance(items, (str, bytes)):
        raise InvalidRequest(f"{name} must be a list, such as [{items!r}]")
    return list(items)


def _prefixes(name: str, prefixes: Sequence[Key]) -> List[Any]:
    return ["" if prefix in ("", b"") else key_in_json(prefix) for prefix in _list(name, prefixes)]


def _ranges(name: str, ranges: Sequence[Tuple[Key, Key]]) -> Optional[List[Any]]:
    pairs = _list(name, ranges)
    if not all(isinstance(pair, (tuple, list)) and len(pair) == 2 for pair in pairs):
        raise InvalidRequest(f'{name} must be a list of pairs, such as [("a", "n")]')
    if any(None in pair for pair in pairs):
        raise InvalidRequest(f'{name} cannot hold None; "" stands for no bound')
    return [dict(zip(("start", "end"), _prefixes(name, pair))) for pair in pairs] or None
