"""Every duration is seconds, a timedelta or a string."""

from datetime import timedelta

import pytest

from troupe import InvalidRequest, Unavailable

FORMS = pytest.mark.parametrize("time", [0.25, "250ms", "0.25s", timedelta(milliseconds=250)], ids=repr)


def test_a_long_client_timeout_is_capped_at_a_minute_for_searches(server, connect):
    with connect(server.address, timeout=300) as db:
        db.search("a")
    assert server.searches[0]["timeout"] == "60000ms"


@FORMS
def test_every_form_of_duration_is_sent_as_milliseconds(server, connect, time):
    with connect(server.address, timeout=time) as db:
        assert getattr(db, "_client", db)._settings.timeout == 0.25
    with connect(server.address) as db:
        db.search("a", timeout=time)
        db.set("k", 1, ttl=time)
    assert server.searches[0]["timeout"] == "250ms" and server.requests[1][1] == "/v1/kv/k?ttl=250ms"


@FORMS
def test_a_watch_and_a_lock_end_at_their_timeout(server, client, time):
    assert list(client.watch(timeout=time)) == []
    server.script += [("answer", 503, {}, b'{"type":"urn:troupe:problem:no-leader"}')] * 1000
    with pytest.raises(Unavailable), client.lock("a", timeout=time):
        pass


@pytest.mark.parametrize("time", ["5", "5 s", "soon", "-1s", b"5s", [5]], ids=repr)
def test_an_invalid_timeout_is_refused_at_once(client, time):
    for call in (client.lock, client.election, client.watch, client.search):
        with pytest.raises(InvalidRequest, match="timeout must be seconds, a timedelta or a string like '30s'"):
            call("a", timeout=time)
