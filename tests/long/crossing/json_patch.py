"""The model of JSON Patch, for paths without escapes that end within an object or an array."""

import copy


def _place(document, path):
    """Returns the container, and the name or the index in it. Raises LookupError if the container is missing."""
    *parents, last = (int(name) if name.isdigit() else name for name in path.split("/")[1:])
    for name in parents:
        document = document[name]
    return document, len(document) if last == "-" else last


def _add(document, path, value):
    container, name = _place(document, path)
    if isinstance(container, dict):
        container[name] = value
    elif name <= len(container):
        container.insert(name, value)
    else:
        raise IndexError(path)


def _apply(document, operation):
    """Returns False if a test fails."""
    container, name = _place(document, operation.get("from", operation["path"]))
    match operation["op"]:
        case "test":
            return container[name] == operation["value"]
        case "add":
            _add(document, operation["path"], operation["value"])
        case "copy":
            _add(document, operation["path"], copy.deepcopy(container[name]))
        case "move":
            _add(document, operation["path"], container.pop(name))
        case "remove":
            del container[name]
        case "replace":
            if name not in container:
                raise KeyError(name)
            container[name] = operation["value"]
        case "incr":
            container[name] = container.get(name, 0) + operation["value"]
    return True


def patched(value, operations):
    """Returns the new value, or None if a test fails or the patch does not fit."""
    if not isinstance(value, dict):
        return None
    document = copy.deepcopy(value)
    try:
        return document if all(_apply(document, each) for each in copy.deepcopy(operations)) else None
    except LookupError:
        return None
