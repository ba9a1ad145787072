"""The request that imports a file."""

from __future__ import annotations

import os
import pathlib
import re
from typing import Any, Dict, Union
from urllib.parse import quote, urlencode

from .errors import InvalidRequest
from .retries import Request
from .settings import Settings
from .values import BYTES

#: A path, or the content.
File = Union[str, "os.PathLike[str]", bytes]


def request(file: File, options: Dict[str, Any], settings: Settings) -> Request:
    """Reads the file. The node refuses options that it does not know."""
    query: Dict[str, Any] = {}
    if isinstance(file, (bytes, bytearray, memoryview)):
        body = bytes(file)
    elif isinstance(file, (str, os.PathLike)):
        path = pathlib.Path(file)
        body = path.read_bytes()
        if extension := re.search(r"(?i)\.(\w+?)(?:\.(?:gz|zst|xz|bz2))?$", path.name):
            query["extension"] = extension[1]
    else:
        raise InvalidRequest(f"a file is a path or bytes, not {type(file).__name__}; bulk_set() stores values")
    query.update({name: _parameter(name, value) for name, value in options.items() if value is not None})
    target = "/v1/import?" + urlencode(query, doseq=True, quote_via=quote)
    # One node gets the whole time, since the next one would have to begin again.
    return Request("POST", target, body, {"Content-Type": BYTES}, write=not options["dry_run"], waits=settings.timeout)


def _parameter(name: str, value: Any) -> Any:
    if name == "columns" and isinstance(value, (list, tuple)):
        if any("," in one for one in value):
            raise InvalidRequest("a name in columns cannot have a comma")
        return ",".join(value)
    return str(value).lower() if isinstance(value, bool) else value
