"""Members and users for asyncio. client_admin.py is made of this file: after a change run make_sync.py."""

from __future__ import annotations

from typing import Any, Dict, List, Optional, Sequence, Tuple, Union

from . import access, backups, protocol
from .access import Role, SigningKey, Token, TokenInfo, User
from .async_client_base import AsyncClientBase
from .backups import BackupStatus
from .ends import Duration
from .retries import Request
from .values import Key
from .write_warnings import log_warnings


class AsyncAdminMethods(AsyncClientBase):
    async def cluster(self) -> Dict[str, Any]:
        """Returns the cluster status of one node: leader, members with their progress, and nodes that wait to join."""
        return protocol.json_in(await self._transport.call(Request("GET", "/v1/cluster")))

    async def backup_status(self) -> Optional[BackupStatus]:
        """How far the continuous backup reaches. None if the node knows of none."""
        shown = (await self.cluster()).get("backup")
        return None if shown is None else backups.status_of(shown)

    async def add_member(self, node: str, peer: Optional[str] = None) -> bool:
        """Adds a node that was started with --join, as a learner. Returns whether the membership changed.

        Raises Conflict, with the reason, when the change is not possible now. After OutcomeUnknown call the method
        again, which is safe. Both apply to all four methods that change the membership.
        """
        body = {"id": node} if peer is None else {"id": node, "peer": peer}
        return await self._change_members("POST", "/v1/cluster/members", body)

    async def promote_member(self, node: str) -> bool:
        """Makes a learner a voter. Raises Conflict while it has not caught up."""
        return await self._change_members("POST", protocol.member_path(node) + "/promote")

    async def remove_member(self, node: str) -> bool:
        """Removes a node from the cluster. Its process stops by itself."""
        return await self._change_members("DELETE", protocol.member_path(node))

    async def replace_member(self, node: str, peer: Optional[str] = None) -> bool:
        """Replaces a member by a node with the same id that was started with --join and becomes a learner."""
        body = {} if peer is None else {"peer": peer}
        return await self._change_members("POST", protocol.member_path(node) + "/replace", body)

    async def _change_members(self, method: str, target: str, body: Optional[Dict[str, Any]] = None) -> bool:
        answer = await self._transport.call(protocol.change_members(method, target, body))
        return bool(protocol.field(protocol.json_in(answer), "changed"))

    async def login(self, user: str, password: str, ttl: Optional[Duration] = None) -> Token:
        """Exchanges a password for a token, which this client uses from now on. It is valid for 12 hours unless ``ttl``
        says so.

        Raises Unauthenticated, or Unavailable after too many wrong passwords.
        """
        token = access.token_in(await self._transport.call(access.login(user, password, ttl)))
        self._settings.headers["Authorization"] = f"Bearer {token.secret}"
        self._transport.tokens = None
        return token

    async def whoami(self) -> Dict[str, Any]:
        """The user of this client, with its roles and tokens. The member "signed_token" describes such a token."""
        return protocol.json_in(await self._transport.call(Request("GET", "/v1/whoami")))

    async def users(self) -> List[User]:
        """All users. Like ``roles`` and ``tokens`` it needs the permission "users"."""
        return [access.user_of(one) for one in await self._listed("users")]

    async def roles(self) -> List[Role]:
        return [access.role_of(one) for one in await self._listed("roles")]

    async def tokens(self) -> List[TokenInfo]:
        return [access.token_info_of(one) for one in await self._listed("tokens")]

    async def signing_keys(self) -> List[SigningKey]:
        return [access.signing_key_of(one) for one in await self._listed("signing-keys")]

    async def _listed(self, kind: str) -> Any:
        listing = protocol.json_in(await self._transport.call(Request("GET", f"/v1/{kind}")))
        return protocol.field(listing, kind.replace("-", "_"))

    async def put_role(
        self, name: str, read: Sequence[Key] = (), write: Sequence[Key] = (), cluster: Sequence[str] = (), *,
        read_ranges: Sequence[Tuple[Key, Key]] = (), write_ranges: Sequence[Tuple[Key, Key]] = ()
    ) -> None:
        """Creates or replaces a role. ``read`` and ``write`` are prefixes of keys; "" is that of all.

        A range is a pair: its first key, and the key behind it, or "" for no bound.
        """
        request = access.put_role(name, read, write, cluster, read_ranges, write_ranges)
        log_warnings(protocol.json_in(await self._transport.call(request)))

    async def put_user(self, name: str, roles: Optional[Sequence[str]] = None, password: Optional[str] = None) -> None:
        """Creates a user, or changes what is given. The first administrator turns access control on."""
        protocol.json_in(await self._transport.call(access.put_user(name, roles, password)))

    async def create_token(self, user: str, name: Optional[str] = None, ttl: Optional[Duration] = None) -> Token:
        """Makes a token for a user, valid for 30 days unless ``ttl`` says so."""
        return access.token_in(await self._transport.call(access.new_token("/v1/tokens", ttl, user=user, name=name)))

    async def put_signing_key(self, user: str, id: str, public_key: Union[str, bytes]) -> None:
        """Lets the tokens that are signed with this key read what the user may read, or a part of it.

        ``public_key`` is in PEM. Raises NotFound for an unknown user, and Conflict if another key has this id.
        """
        protocol.json_in(await self._transport.call(access.put_signing_key(user, id, public_key)))

    async def remove_signing_key(self, user: str, id: str) -> None:
        """Ends its tokens, with their watches and cursors. Raises NotFound."""
        protocol.json_in(await self._transport.call(access.remove("signing-keys", user, id)))

    async def remove_role(self, name: str) -> None:
        """Raises NotFound, or Conflict while a user has the role."""
        protocol.json_in(await self._transport.call(access.remove("roles", name)))

    async def remove_user(self, name: str) -> None:
        """Removes its tokens and signing keys too. Raises NotFound, or Conflict for the last administrator."""
        protocol.json_in(await self._transport.call(access.remove("users", name)))

    async def revoke_token(self, id: str) -> None:
        """Raises NotFound, or Conflict if no administrator could log in afterwards."""
        protocol.json_in(await self._transport.call(access.remove("tokens", id)))
