"""Signs tokens with PyJWT as an application's backend does, and opens watches with them."""

import json
import time

import jwt
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from .access import manage, new_user
from .cluster import http_connection

FEATURE_LEVEL = 29
NEW_KEYS = {"EdDSA": ed25519.Ed25519PrivateKey.generate,
            "ES256": lambda: ec.generate_private_key(ec.SECP256R1()),
            "RS256": lambda: rsa.generate_private_key(65537, 2048)}


class Signer:
    """Has a new key pair, which no cluster knows yet."""

    def __init__(self, user, key_id="first", algorithm="EdDSA"):
        self.user, self.key_id, self.algorithm = user, key_id, algorithm
        self.path = f"/v1/signing-keys/{user}/{key_id}"
        self._key = NEW_KEYS[algorithm]()
        self.public_key = self._key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()
        self.private_key = self._key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode()

    def register(self, cluster):
        cluster.wait_feature_level(FEATURE_LEVEL)
        manage(cluster, f"PUT {self.path}", {"public_key": self.public_key})
        return self

    def sign(self, read, filter="*", seconds=3_600, **more):
        claims = {"iss": self.user, "exp": int(time.time()) + seconds, "read": read, "filter": filter, **more}
        return jwt.encode(claims, self._key, self.algorithm, {"kid": self.key_id})


def new_signer(cluster, readable="", algorithm="EdDSA"):
    """Makes a user who may read this prefix, and registers a key for that user."""
    return Signer(new_user(cluster, read=[readable])["user"], algorithm=algorithm).register(cluster)


class Watch:
    """Sends GET /v1/watch on a connection of its own, and does not wait for the answer."""

    def __init__(self, node, token, query):
        self._connection = http_connection(node.http_port, 30)
        self._connection.request("GET", f"/v1/watch?{query}", headers={"Authorization": f"Bearer {token}"})
        self._response = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self._response:
            self._response.close()
        self._connection.close()

    @property
    def response(self):
        self._response = self._response or self._connection.getresponse()
        return self._response

    def answer(self):
        """Returns the status and the document of a long poll or a refusal."""
        return self.response.status, json.load(self.response)

    def events(self):
        """Yields the name and the data of a stream's events, apart from `progress`. Changes have no name."""
        name = None
        for line in self.response:
            field, _, text = line.decode().rstrip("\n").partition(": ")
            if field == "event":
                name = text
            elif field == "data":
                if name != "progress":
                    yield name, json.loads(text)
                name = None
