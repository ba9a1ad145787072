"""Methods and arguments of Redis, etcd and Meilisearch are refused with an error that shows troupe's equivalent."""

import ast
import asyncio
import copy
import inspect
import pathlib
import pickle
import subprocess
import sys
from unittest import mock

import pytest

import troupe
from troupe import AsyncDatabaseClient, DatabaseClient, guesses


@pytest.fixture(params=[DatabaseClient, AsyncDatabaseClient])
def kind(request):
    return request.param


@pytest.mark.parametrize("name, blocking, asynchronous", [
    ("put", "use db.set(key, value)", "use await db.set(key, value)"),
    ("keys", "use [key for key in db.scan(", "use [key async for key in db.scan("),
    ("serach", "did you mean 'search'?", "did you mean 'search'?"),
    ("zadd", "its methods are add_member, backup_status, ", "its methods are add_member, backup_status, "),
])
def test_the_error_for_an_unknown_method_suggests_a_real_one(kind, name, blocking, asynchronous):
    with pytest.raises(AttributeError) as raised:
        getattr(kind(), name)
    hint = blocking if kind is DatabaseClient else asynchronous
    assert str(raised.value).startswith(f"'{kind.__name__}' object has no attribute '{name}'; {hint}")


def test_every_suggested_call_fits_a_real_method(kind):
    for name in " ".join(guesses.METHODS).split():
        with pytest.raises(AttributeError) as raised:
            getattr(kind(), name)
        nodes = list(ast.walk(ast.parse(str(raised.value).partition("; use ")[2])))
        awaited = [node.value for node in nodes if isinstance(node, ast.Await)]
        calls = [node for node in nodes if isinstance(node, ast.Call)]
        assert calls, name
        for call in calls:
            called = eval(ast.unparse(call.func), {"db": kind(), "troupe": troupe})
            inspect.signature(called).bind(*call.args, **{keyword.arg: None for keyword in call.keywords})
            assert inspect.iscoroutinefunction(called) == (call in awaited), name


def test_every_suggested_keyword_belongs_to_a_method_that_gives_hints(kind):
    methods = [method for _, method in inspect.getmembers(kind) if hasattr(method, "__wrapped__")]
    real = {name for method in methods for name in inspect.signature(method).parameters}
    assert {hint.partition("=")[0] for hint in guesses.KEYWORDS.values()} <= real


@pytest.mark.parametrize("call, hint", [
    (lambda db: db.set("k", 1, ex=60), "'ex'; use ttl=\"60s\""),
    (lambda db: db.set("k", 1, ttl=1, nx=True), "'nx'; use if_absent=True"),
    (lambda db: db.set("k", 1, ex=1, nx=True), "'ex'; use ttl=.*; also 'nx'; use if_absent"),
    (lambda db: db.search("a", {"limit": 2}), "give options as keyword arguments"),
    (lambda db: db.delete("a", "b"), "use bulk_delete"),
    (lambda db: db.search(query="a"), "'query'; use q="),
    (lambda db: db.search("a", hitsPerPage=5), "'hitsPerPage'; use limit="),
    (lambda db: db.search("a", filters="n>1"), "did you mean 'filter'"),
    (lambda db: db.scan(match="a*"), "'match'; use prefix="),
    (lambda db: db.scan(nx=True), "its arguments are prefix, start, "),
    (lambda db: type(db)(decode_responses=True), "its arguments are host, port, "),
    (lambda db: db.set("k"), "missing 1 required positional argument: 'value'$"),
])
def test_the_error_for_a_wrong_argument_suggests_a_real_one(kind, server, call, hint):
    with pytest.raises(TypeError, match=hint):
        asyncio.run(call(kind(server.address)))
    assert not server.requests


def test_a_client_can_be_probed_copied_and_mocked(kind):
    db = kind()
    assert not hasattr(db, "keys") and "keys" not in dir(db)
    assert vars(copy.copy(db)) == vars(db)
    assert type(pickle.loads(pickle.dumps(kind.__new__(kind)))) is kind
    with mock.patch.object(db, "put", 7, create=True):
        assert db.put == 7
    double = mock.create_autospec(kind, instance=True)
    assert not hasattr(double, "put")
    assert isinstance(double.set, mock.AsyncMock) == (kind is AsyncDatabaseClient)


def test_hints_do_not_replace_the_attribute_error_of_a_subclass_property(kind):
    class Subclass(kind):
        @property
        def keys(self):
            raise AttributeError("not loaded")

    with pytest.raises(AttributeError, match="^not loaded$"):
        Subclass().keys


def test_hints_do_not_hide_the_getattr_of_a_later_base_class(kind):
    class Fallback:
        def __getattr__(self, name):
            return name

    assert type("Subclass", (kind, Fallback), {})().put == "put"


def test_mypy_still_reports_unknown_methods_and_keywords(tmp_path):
    pytest.importorskip("mypy", reason="deploy/install-dependencies --tests installs mypy")
    program = "import troupe\n" + "".join(
        f"troupe.{kind}().put\nresult_of_{kind} = troupe.{kind}().set('k', 1, ex=1)\n"
        for kind in ("DatabaseClient", "AsyncDatabaseClient"))
    command = [sys.executable, "-B", "-m", "mypy", "--follow-imports=silent", f"--cache-dir={tmp_path}", "-c", program]
    done = subprocess.run(command, cwd=pathlib.Path(__file__).parents[1], capture_output=True, text=True, timeout=600)
    assert done.stdout.count('has no attribute "put"') == 2, done
    assert done.stdout.count('Unexpected keyword argument "ex"') == 2, done
