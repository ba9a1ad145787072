"""Keys that consist of users' texts, with slashes between them."""

from __future__ import annotations

from urllib.parse import unquote


def path_of(*parts: object) -> str:
    """Only % and / are escaped, so keys stay readable. With "" as the last part, the path is a prefix."""
    return "/".join(str(part).replace("%", "%25").replace("/", "%2F") for part in parts)


def parts_of(key: str, prefix: str) -> list[str]:
    return [unquote(part) for part in key.removeprefix(prefix).split("/")]
