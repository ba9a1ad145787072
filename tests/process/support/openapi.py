"""Checks requests and answers against /openapi.json, with the validator of python3-jsonschema."""

import json
import pathlib
import re
from typing import Any, Iterator, Optional
from urllib.parse import parse_qsl, urlsplit

import jsonschema

from .cluster import Answer

# From the Debian package openapi-specification.
OFFICIAL_SCHEMA = pathlib.Path("/usr/share/openapi-specification/schemas/v3.0/schema.json")
# Not specific to a route, so not described.
GENERAL_HEADERS = {"date", "cache-control", "connection", "content-length", "content-type", "transfer-encoding", "vary",
                   "x-accel-buffering", "x-content-type-options"}


def objects(node: Any) -> Iterator[dict[str, Any]]:
    if isinstance(node, dict):
        yield node
    if isinstance(node, (dict, list)):
        for child in node.values() if isinstance(node, dict) else node:
            yield from objects(child)


class Description:
    """The document, and which of its responses were seen."""

    def __init__(self, document: dict[str, Any]) -> None:
        self.document = document
        self.seen: set[tuple[str, int]] = set()  # operation and status

    def operations(self) -> list[dict[str, Any]]:
        return [operation for path in self.document["paths"].values() for operation in path.values()]

    def resolve(self, node: dict[str, Any]) -> dict[str, Any]:
        if "$ref" not in node:
            return node
        _, _, kind, name = node["$ref"].split("/")
        return self.resolve(self.document["components"][kind][name])

    def json_schema(self, schema: dict[str, Any], around: tuple[str, ...] = ()) -> dict[str, Any]:
        """A schema of OpenAPI 3.0 as one of JSON Schema, in which members that are not described are errors."""
        if "$ref" in schema:
            around = (*around, schema["$ref"])
            if around.count(schema["$ref"]) > 3:  # transactions nest; no test goes deeper
                return {}
        schema = dict(self.resolve(schema))
        # Its parts are objects with different members, so each alone would refuse those of the others.
        for part in map(self.resolve, schema.pop("allOf", [])):
            if "properties" not in part:  # a reference that is wrapped to give it a description
                schema.update(part)
                continue
            schema["type"] = part["type"]
            schema["properties"] = {**schema.get("properties", {}), **part["properties"]}
            schema["required"] = schema.get("required", []) + part.get("required", [])
        if schema.pop("nullable", False):
            schema["type"] = [schema["type"], "null"]
        if "properties" in schema:
            schema["properties"] = {name: self.json_schema(one, around) for name, one in schema["properties"].items()}
            schema.setdefault("additionalProperties", False)
        for name in ("items", "additionalProperties"):
            if isinstance(schema.get(name), dict):
                schema[name] = self.json_schema(schema[name], around)
        for name in {"oneOf", "anyOf"} & schema.keys():
            schema[name] = [self.json_schema(one, around) for one in schema[name]]
        return schema

    def validate(self, value: Any, schema: dict[str, Any]) -> None:
        jsonschema.Draft4Validator(self.json_schema(schema)).validate(value)

    def operation(self, method: str, target: str) -> dict[str, Any]:
        found = [path[method.lower()] for template, path in self.document["paths"].items()
                 if method.lower() in path and re.fullmatch(re.sub(r"{\w+}", "[^/]+", template), urlsplit(target).path)]
        assert len(found) == 1, f"{method} {target} is described {len(found)} times"
        return dict(found[0])

    def check_request(self, method: str, target: str, headers: dict[str, Optional[str]], document: Any) -> None:
        """For requests that the node has accepted. `document`: the JSON of the body, or None."""
        operation = self.operation(method, target)
        described = {self.resolve(one)["name"] for one in operation.get("parameters", [])}
        sent = {name for name, _ in parse_qsl(urlsplit(target).query, keep_blank_values=True)}
        sent |= headers.keys() - {"Accept", "Authorization", "Content-Type", "Host"}
        assert sent <= described, f"{method} {target}: {sent - described} is not described"
        if document is not None:
            content = self.resolve(operation["requestBody"])["content"]
            self.validate(document, content[headers.get("Content-Type", "application/json")]["schema"])

    def check_answer(self, method: str, target: str, answer: Answer, schema_name: Optional[str] = None) -> None:
        """`schema_name`: which one it must be, where a stored JSON value could stand too, and so anything."""
        operation = self.operation(method, target)
        assert str(answer.status) in operation["responses"], f"{method} {target}: {answer} is not described"
        response = self.resolve(operation["responses"][str(answer.status)])
        headers = {name.lower(): self.resolve(one) for name, one in response.get("headers", {}).items()}
        for name, value in answer.headers.items():
            if name.lower() not in GENERAL_HEADERS:
                assert name.lower() in headers, f"{method} {target}: {name} of {answer.status} is not described"
                schema = headers[name.lower()]["schema"]
                self.validate(int(value) if schema["type"] == "integer" else value, schema)
        if media_type := answer.headers.get("Content-Type", "").partition(";")[0]:
            assert media_type in response["content"], f"{method} {target}: {media_type} is not described"
            schema = response["content"][media_type]["schema"]
            if schema_name:
                named = {"$ref": f"#/components/schemas/{schema_name}"}
                assert named in schema.get("anyOf", [schema]), f"{method} {target}: {schema_name} is not described"
                schema = named
            if media_type.endswith("json"):
                self.validate(json.loads(answer.body), schema)
        self.seen.add((operation["operationId"], answer.status))
