"""Client for troupe, a replicated key-value store."""

from .access import Role, SigningKey, Token, TokenInfo, User
from .async_client import AsyncDatabaseClient
from .backups import BackupStatus
from .changes import Event
from .client import DatabaseClient
from .collection import Collection, Rule
from .errors import (
    BadSearch,
    Compacted,
    Conflict,
    CursorGone,
    Forbidden,
    IndexBehind,
    InvalidRequest,
    MemoryFull,
    NotAcquired,
    NotFound,
    OtherCluster,
    OutcomeUnknown,
    ResultLost,
    ServerError,
    TooLarge,
    TroupeError,
    Unauthenticated,
    Unavailable,
)
from .facets import Facet, FacetQuery, FacetRange, FacetStats, FacetValue
from .leasing import LeaseStatus
from .listings import Directory, Version
from .protocol import Item, VectorItem
from .search import Correction, Highlight, Hit, Passage, SearchResult, quoted
from .search_options import Box, Near
from .transactions import Compare, Delete, DeleteRange, Get, Incr, Patch, Put, Range, RangeResult, Touch, Txn, TxnResult
from .values import key_text
from .where import WhereResult

__all__ = [
    "AsyncDatabaseClient",
    "BackupStatus",
    "BadSearch",
    "Box",
    "Collection",
    "Compacted",
    "Compare",
    "Conflict",
    "Correction",
    "CursorGone",
    "DatabaseClient",
    "Delete",
    "DeleteRange",
    "Directory",
    "Event",
    "Facet",
    "FacetQuery",
    "FacetRange",
    "FacetStats",
    "FacetValue",
    "Forbidden",
    "Get",
    "Highlight",
    "Hit",
    "Incr",
    "IndexBehind",
    "InvalidRequest",
    "Item",
    "LeaseStatus",
    "MemoryFull",
    "Near",
    "NotAcquired",
    "NotFound",
    "OtherCluster",
    "OutcomeUnknown",
    "Passage",
    "Patch",
    "Put",
    "Range",
    "RangeResult",
    "ResultLost",
    "Role",
    "Rule",
    "SearchResult",
    "ServerError",
    "SigningKey",
    "Token",
    "TokenInfo",
    "TooLarge",
    "Touch",
    "TroupeError",
    "Txn",
    "TxnResult",
    "Unauthenticated",
    "Unavailable",
    "User",
    "VectorItem",
    "Version",
    "WhereResult",
    "key_text",
    "quoted",
]
