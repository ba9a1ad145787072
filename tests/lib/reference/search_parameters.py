"""The table of formats/json/search_parameters.hpp, for the manual and for the OpenAPI document."""

import collections
import json
import re
import subprocess

from support.programs import CHECKOUT, program

from .regions import Table

OPENAPI = CHECKOUT / "net/rest/openapi.json"


def read_rows():
    """Returns the rows as tests/net/print_search_parameters.cpp prints them."""
    printed = subprocess.run([program("print_search_parameters", "tests")], capture_output=True, encoding="utf-8",
                             check=True)
    return [json.loads(line) for line in printed.stdout.splitlines()]


def table(rows):
    """Returns the manual's table, in which parameters with the same meaning share a row."""
    names, options = collections.defaultdict(list), collections.defaultdict(list)
    for row in rows:
        names[row["meaning"]].append(f"`{row['name']}`")
        if option := f"`--{row['name'].replace('_', '-')}`" if row["has_option"] else row["other_options"]:
            options[row["meaning"]].append(option)
    return Table(["Parameter", "Option of `troupe search`", "Meaning"],
                 [[", ".join(names[meaning]), ", ".join(options[meaning]), meaning] for meaning in names])


def _schema(row, column):
    return json.loads(row[column].replace("LIMIT", str(row["limit"])))


def _description(row):
    without_links = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", row["meaning"])
    return f"{without_links} {row['details']}".strip()


def _query_parameter(row):
    """The schema gets no default and no example, because the page /docs would send them with every request."""
    schema = _schema(row, "query_schema" if row["query_schema"] else "schema")
    schema.pop("default", None)
    example = {"example": schema.pop("example")} if "example" in schema else {}
    return {"name": row["name"], "in": "query", "description": _description(row), "schema": schema, **example}


def _body_member(row):
    """A reference gets no description, because OpenAPI 3.0 ignores whatever stands beside `$ref`."""
    schema = _schema(row, "schema")
    return schema if "$ref" in schema else {**schema, "description": _description(row)}


def _replaced(text, path, value):
    """Replaces the array or object at a path of member names, and keeps the layout of the remaining text.

    The document must be indented by two spaces for each level. Each element of `value` gets a line.
    """
    begin = 0
    for depth, name in enumerate(path, 1):
        label = f'\n{"  " * depth}"{name}": '
        begin = text.index(label, begin) + len(label)
    _, end = json.JSONDecoder().raw_decode(text, begin)
    if isinstance(value, dict):
        brackets, lines = "{}", [f'"{name}": {json.dumps(member)}' for name, member in value.items()]
    else:
        brackets, lines = "[]", [json.dumps(element) for element in value]
    indent = "  " * len(path)
    elements = ",\n".join(f"{indent}  {line}" for line in lines)
    return f"{text[:begin]}{brackets[0]}\n{elements}\n{indent}{brackets[1]}{text[end:]}"


def in_openapi(text, rows):
    """Returns the text of the OpenAPI document with the search parameters of `rows`.

    The document itself says which shared parameters GET refers to, and which members `Searches` has.
    """
    document = json.loads(text)
    shared = [one for one in document["paths"]["/v1/search"]["get"]["parameters"] if "$ref" in one]
    query = [_query_parameter(row) for row in rows if row["in_query"]]
    body = {row["name"]: _body_member(row) for row in rows if row["in_body"]}
    several = {name: body.get(name, member)
               for name, member in document["components"]["schemas"]["Searches"]["properties"].items()}
    text = _replaced(text, ["paths", "/v1/search", "get", "parameters"], query + shared)
    text = _replaced(text, ["components", "schemas", "Search", "properties"], body)
    return _replaced(text, ["components", "schemas", "Searches", "properties"], several)
