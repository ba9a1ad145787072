"""GET /v1/kv?contains=: keys by a part of their name."""


def test_contains_scans_one_page_for_each_request_and_returns_a_cursor(make_cluster):
    node = make_cluster(size=1, settings={"limits": {"range_items": 10}}).start().nodes[0]
    keys = [f"k/{number:02}/" + ("Lamp" if number in (0, 1, 2, 33) else "desk") for number in range(40)]
    for key in keys + ["other/lamp"]:
        node.request("PUT", f"/v1/kv/{key}", b"x")

    def pages(query):
        found, cursor = [], ""
        while cursor is not None:
            more = cursor and f"&cursor={cursor}"
            page = node.request("GET", f"/v1/kv?prefix=k/&contains=lAM{query}{more}").json()
            found.append([keys.index(item["key"]) for item in page["items"]])
            cursor = page["cursor"]
        return found

    assert pages("") == [[0, 1, 2], [], [], [33]]
    assert pages("&limit=2&keys_only=true") == [[0, 1], [2], [], [], [33]]
    assert pages("&reverse=true") == [[33], [], [], [2, 1, 0]]
    cursor = node.request("GET", "/v1/kv?contains=lamp").json()["cursor"]
    for query in (f"cursor={cursor}", "contains=", "contains=a&count=true", "contains=a&delimiter=/"):
        assert node.request("GET", f"/v1/kv?{query}").status == 400
