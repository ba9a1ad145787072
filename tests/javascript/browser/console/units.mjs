// The parts of the console that need no page, in states that real nodes reach only with effort.

import assert from "node:assert/strict";
import { bundled } from "./bundle.mjs";

const load = async (path) => import(await bundled(`console/src/${path}.ts`));

export async function jsonAsText() {
  const { compact, indent, members, parseKeepingValues } = await load("lib/json");
  const nested = { value: { value: [1, { lease: 2 }] }, 'a":,{': ["\\", {}, [], [[]]], previous: { value: null } };
  for (const value of [nested, [nested], {}, [], "", '"', -1.5, null]) {
    const [tight, loose] = [JSON.stringify(value), JSON.stringify(value, null, 2)];
    assert.deepEqual([indent(tight), compact(loose)], [loose, tight]);
    const answer = `{"items":[{"value": ${loose},"previous":{"value":${tight}},"n":1}],"facets":{"value":[]}}`;
    assert.deepEqual(parseKeepingValues(answer), {
      items: [{ value: loose, previous: { value: tight }, n: 1 }],
      facets: { value: [] },
    });
  }
  const texts = Object.entries(nested).map(([name, value]) => [name, JSON.stringify(value)]);
  assert.deepEqual(members(JSON.stringify(nested), 9), texts);
  assert.deepEqual(members("{}", 9), []);
  const ranges = '{"facet_stats":{"value":{"min":-1.5,"max":9007199254740993}},"a":[{"min":1}]}';
  assert.deepEqual(parseKeepingValues(ranges), {
    facet_stats: { value: { min: "-1.5", max: "9007199254740993" } },
    a: [{ min: 1 }],
  });
}

export async function listsAsText() {
  const { keysAsText, keysIn, listAsText, listIn } = await load("lib/lists");
  const pairs = (parts) => parts.flatMap((first) => parts.map((second) => first + second));
  const texts = pairs(["a", ",", " ", "\n", "\r", "\\", "x41", "\\x41", "é", "\u00a0", "\u202e", "\ufeff"]);
  for (const separator of [",", "\n"]) assert.deepEqual(listIn(listAsText(texts, separator), separator), texts);
  const keys = pairs([...texts.map((text) => Buffer.from(text).toString("latin1")), "\xff", "\xc3"]);
  assert.deepEqual(keysIn(keysAsText(keys)), keys);
  assert.equal(listAsText(['tag="a\\"b, c"^2', "größe"], "\n"), 'tag="a\\"b, c"^2\ngröße');
}

export async function namesInFilters() {
  const { namesIn } = await load("search/names");
  const filter = 'a.b>1 -comments.{author="}" "x y".{n=true} "q\\""=1} last';
  const fields = ["a.b", "comments.author", "comments.x y.n", 'comments.q"', "last"];
  const others = ["author", "n", "comments.last"];
  assert.deepEqual([...fields, ...others].filter((name) => namesIn(filter).has(name)), fields);
}

export async function drafts() {
  const { converted, draftOf, valueOf } = await load("lib/value");
  for (const bytes of ['{"a":[1.50]}', '{ "a": 1 }\r\n', "[1,\r\n2,\n3\r]"]) {
    const draft = draftOf({ kind: "json", bytes });
    for (const kind of ["json", "text", "bytes"]) {
      assert.deepEqual(valueOf(converted(draft, kind)), { kind, bytes });
      assert.deepEqual(valueOf(converted(converted(draft, kind), "json")), { kind: "json", bytes });
    }
  }
  // Each way of three steps, from each value of three parts.
  const parts = ["", "1", "[1]", "ff", " ", "\r", "\n", "\r\n", "\0", "\xff", "\xc3\xa9", "\xef\xbb\xbf"];
  const kinds = ["json", "text", "bytes"];
  const triples = (all) => all.flatMap((a) => all.flatMap((b) => all.map((c) => [a, b, c])));
  for (const bytes of triples(parts).map((three) => three.join(""))) {
    for (const kind of kinds) {
      const start = draftOf({ kind, bytes });
      if (valueOf(start).kind !== kind) continue; // no node stores this
      for (const way of triples(kinds)) {
        let draft = start;
        for (const next of [...way, kind]) {
          draft = converted(draft, next) ?? draft;
          const saved = valueOf(draft);
          if (typeof saved !== "string" && saved.bytes !== bytes) assert.fail(JSON.stringify([bytes, kind, way]));
        }
        assert.equal(valueOf(draft).kind, kind);
      }
    }
  }
  const { survivesPython } = await load("node/quoting");
  const values = ["[1.50,12345678901234567890]", "0.12345678901234567890", "1e999", '"text"'];
  assert.deepEqual(values.map(survivesPython), [true, false, false, false]);
}

export async function differences() {
  const { diff } = await load("lib/diff");
  const texts = Array.from({ length: 40 }, (_, n) => [...n.toString(3)].join("\n"));
  for (const before of texts) {
    for (const after of texts) {
      const without = (change) => diff(before, after).flatMap((line) => (line.change === change ? [] : line.text));
      assert.deepEqual([without("added").join("\n"), without("removed").join("\n")], [before, after]);
    }
  }
  const changes = diff("a\nb\nc", "x\nb\ny").map(({ change }) => change);
  assert.deepEqual(changes, ["removed", "added", "same", "removed", "added"]);
}

export async function verdicts() {
  const { verdictOf } = await load("cluster/verdict");
  const verdict = ({ state = "ok", used = 1, alarm = false, failed = 0, waiting = [] }) =>
    verdictOf({
      memory: { logical_bytes: used, quota_bytes: 100, alarm },
      members: [],
      waiting,
      search: { failed },
      health: { status: "degraded", tolerates: 0, problems: [], members: [{ id: "n 2", state }] },
    });
  for (const [trouble, sentence, command] of [
    [{ state: "log lost" }, /disk of node n 2 has lost/, /^troupe member replace 'n 2'$/],
    [{ state: "unreachable", waiting: [{ id: "n 2" }] }, /^Node n 2 waits with an empty/, /^troupe member replace 'n 2'$/],
    [{ state: "disk full" }, /n 2 has a full disk/, /troupe del/],
    [{ state: "catching up" }, /n 2 is behind/, /troupe status/],
    [{ used: 85 }, /^85 % of the memory quota/, /troupe del/],
    [{ state: "behind", alarm: true }, /only deletes/, /troupe del/],
    [{ failed: 2 }, /^2 values could not be embedded/, /embeddings retry/],
  ]) {
    assert.match(verdict(trouble).sentence, sentence);
    assert.match(verdict(trouble).command, command);
  }
  assert.match(verdict({ state: "log lost" }).advice, /--join/);
  const alone = { node_id: "n3", members: [], health: { status: "unavailable" } };
  assert.equal(verdictOf(alone).sentence, "Node n3 is not a member of a cluster yet.");
  const lost = [{ id: "n1" }, { id: "n2" }];
  const survivor = { ...alone, cluster_id: "c", members: [...lost, { id: "n3" }], waiting: lost };
  assert.match(verdictOf(survivor).sentence, /empty on nodes n1 and n2\.$/);
}

export async function badges() {
  const { badgeOf } = await load("cluster/verdict");
  const badge = (node_id, { state = "ok", alarm = false, ...member }) => {
    const { subject, word } = badgeOf({
      node_id,
      memory: { alarm },
      members: [{ id: "n1" }, { id: "n2", ...member }],
      waiting: [],
      search: {},
      health: { problems: member.usage ? ["slow"] : [], tolerates: 1, members: [{ id: "n2", state }] },
    });
    return `${subject} ${word}`;
  };
  for (const [ofSecond, ...expected] of [
    [{}, "Node n1 healthy", "Node n2 healthy"],
    [{ state: "disk full" }, "Cluster degraded", "Node n2 degraded"],
    [{ usage: { disk_slow: true } }, "Cluster degraded", "Node n2 degraded"],
    [{ state: "behind", read_replica: true }, "Node n1 healthy", "Node n2 degraded"],
    [{ alarm: true }, "Cluster degraded", "Cluster degraded"],
  ])
    assert.deepEqual([badge("n1", ofSecond), badge("n2", ofSecond)], expected);
}

export async function summaries() {
  const { summaryOf } = await load("search/summary");
  const prose = "A crew sails to the end of the world and back again.";
  const cast = "Ann Lee, Bob Ray, Cy Young, Di Prince, Ed Wood, Flo Rida, Gus Grissom";
  const passage = { field: "", text: "…and back again.", marks: [] };
  const inner = { field: "parts.sku", text: "x", marks: [[0, 1]] };
  for (const [value, highlights, ...expected] of [
    [{ code: "k", Film: "Sea", cast, story: prose, year: 1999 }, [], "Sea", prose, ["year"]],
    [{ kind: "small", "Airport Name": "Lee", lat: 1, url: "http://x" }, [], "Lee", undefined, ["kind"]],
    [
      { type: "Feature", geometry: { type: "Point" }, properties: { name: "Inn", beds: 2 } },
      [],
      "Inn",
      undefined,
      ["beds"],
    ],
    [{ title: "Sea", body: prose.repeat(9) }, [passage], "Sea", passage.text, []],
    [{ name: "Kit", parts: [{ sku: "x" }] }, [inner], "Kit", undefined, ["parts.sku"]],
    [{ on: true, n: 1 }, [], undefined, undefined, ["on", "n"]],
    [{ a: null }, [], undefined, '{"a":null}', []],
    [[1], [], undefined, "[1]", []],
  ]) {
    const hit = { key: "p/k", media_type: "application/json", value: JSON.stringify(value), highlights };
    const { title, text, facts } = summaryOf(hit, { needed: [], telling: [] });
    assert.deepEqual([title?.text, text?.text, facts.map(({ label }) => label)], expected);
  }
}
