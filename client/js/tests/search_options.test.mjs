// Geo search, boosts, rules and alphabetical order, in the client and for InstantSearch.

import assert from "node:assert/strict";
import { after, before, describe, it } from "node:test";
import { createSearchClient } from "troupe/instantsearch";
import { Cluster, LIMIT, waitUntil, WITH_MODEL } from "./support/cluster.mjs";

const NOT_UTF8 = Uint8Array.of(114, 47, 255);
const STORES = {
  "s/1": { name: "repair shop", city: "München", at: { lat: 48.1374, lng: 11.5755 }, id: 2n ** 63n - 1n },
  "s/2": { name: "repair desk", city: "den Bosch", at: { type: "Point", coordinates: [11.5822, 48.1642] }, id: 5 },
  "s/3": { name: "garden centre", city: "Örebro", at: { latitude: "59.27", lon: "15.21" } },
  "s/4": { name: "repair van", city: "Zürich" },
  "s/5": { name: "boat", city: "Taveuni", at: [-16.8, -17].map((lat) => ({ lat, lng: -179.9 })) },
};
const keys = ({ hits }) => hits.map((hit) => hit.key ?? hit.objectID);

describe("options of searches", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start(1, WITH_MODEL);
    db = cluster.connect();
    await db.collections.put("s", { geo: ["at"], embed: ["name"], rules: [{ query: "desk", pin: ["s/3"] }] });
    await db.bulkSet(STORES);
  });
  after(() => cluster.stop());
  const search = (q, options) => db.search(q, { collection: "s", ...options });
  const instant = async (params, options, indexName = "s") =>
    (await createSearchClient(db, options).search([{ indexName, params }])).results[0];
  const facetHits = async (params, client = db, indexName = "s") =>
    (await createSearchClient(client).searchForFacetValues([{ indexName, params }]))[0].facetHits;

  it("groups hits, keeps the setting htmlText, and patches and deletes by filter", async () => {
    await db.collections.put("g", { htmlText: true });
    assert.equal((await db.collections.get("g")).htmlText, true);
    await db.bulkSet({ "g/1": { n: 1 }, "g/2": { n: 2 }, "g/3": { n: 3 } });
    assert.equal((await db.patchWhere({ collection: "g", filter: ["n>0"], patch: { model: "a" } })).changed, 3);
    assert.equal((await db.deleteWhere({ prefix: "g/", filter: "n>1", dryRun: true })).matched, 2);
    const dry = { prefix: "g/", filter: 'n>2 OR n="1"', dryRun: true };
    const { firstKeys, warnings } = await db.deleteWhere(dry);
    assert.deepEqual([firstKeys, warnings.length], [["g/3"], 1]);
    await assert.rejects(db.deleteWhere({ ...dry, filter: "model:a" }), /strict/);
    const { hits, countsCut } = await db.search("", { collection: "g", distinct: "model", groupSize: 2 });
    assert.deepEqual([hits[0].groupCount, hits[0].groupHits.map((hit) => hit.key), countsCut], [3, ["g/2"], false]);
    await assert.rejects(db.deleteWhere({ prefix: "g/", filter: "n>1", dry_run: true }), /no option/);
    assert.equal((await db.deleteWhere({ prefix: "g/", filter: "n>0" })).changed, 3);
  });

  it("finds points within a radius or a box", async () => {
    const near = await search("repair", { near: { lat: 48.17, lng: 11.58, radius: "5km" }, sort: "@distance" });
    assert.deepEqual([keys(near), Math.round(near.hits[0].distance)], [["s/2", "s/1"], 665]);
    assert.deepEqual(keys(await search("", { near: { field: "at", lat: 48.17, lng: 11.58, radius: 1000 } })), ["s/2"]);
    const { hits } = await search("", { box: { south: 50, west: 0, north: 60, east: 20 } });
    assert.deepEqual([keys({ hits }), hits[0].distance, hits[0].pinned], [["s/3"], undefined, false]);
  });

  it("boosts, sorts alphabetically and searches facets", async () => {
    const [best] = (await search("repair", { boost: ["city=Zürich^3"], explain: true })).hits;
    assert.deepEqual([best.key, best.explanation.boosts], ["s/4", [{ boost: "city=Zürich^3", factor: 3 }]]);
    assert.equal((await search("repair", { filter: "city=Zürich", explain: true })).plan.at(-1).field, "city");
    assert.deepEqual(keys(await search("", { sort: "city", collation: "sv" })), ["s/2", "s/1", "s/5", "s/4", "s/3"]);
    const { facets } = await search("", { facets: [{ field: "city", query: "mun" }] });
    assert.deepEqual(
      facets.city.map(({ value }) => value),
      ["München"],
    );
  });

  it("returns exact facet statistics for 64-bit integers", async () => {
    const { facetStats } = await search("", { facets: ["id"] });
    const max = 2n ** 63n - 1n;
    assert.deepEqual(facetStats.id, { min: 5, max, exactMax: max, count: 2, sum: max + 5n, avg: 2 ** 62 });
    const rounded = (await instant({ facets: ["id"] })).facets_stats.id;
    assert.deepEqual(rounded, { min: 5, max: 2 ** 63, sum: 2 ** 63, avg: 2 ** 62 });
  });

  it("finds nothing for a nonsense query with minSimilarity auto", async () => {
    const byMeaning = { mode: "semantic", waitVectors: true };
    assert.equal((await search("zzqqxx", byMeaning)).total, 5);
    assert.equal((await search("zzqqxx", { ...byMeaning, minSimilarity: "auto" })).total, 0);
    const options = { mode: "hybrid", minSimilarity: "auto" };
    assert.equal((await instant({ query: "zzqqxx" }, options)).nbHits, 0);
    assert.equal(keys(await instant({ query: "plant nursery" }, options))[0], "s/3");
  });

  it("keeps the settings of a collection", async () => {
    const settings = {
      geo: ["at"],
      html: ["about"],
      infix: ["name"],
      boost: ["sold^1.5"],
      rules: [{ query: "trikot", contains: true, pin: [NOT_UTF8], hide: ["r/2"] }],
      collation: "de",
    };
    await db.collections.put("r", { ...settings, embed: false });
    await db.collections.put("r", await db.collections.get("r"));
    await db.bulkSet([
      [NOT_UTF8, { about: "<b class=teaser>Ball</b>" }],
      ["r/1", { name: "Fußballtrikot" }],
      ["r/2", { name: "Trikot" }],
    ]);
    await waitUntil(async () => (await db.collections.get("r")).ready, "the index is built");
    const shown = await db.collections.get("r");
    assert.deepEqual(shown, { ...shown, ...settings });
    const found = await db.search("trikot", { collection: "r" });
    assert.deepEqual([keys(found), found.hits[0].pinned], [[NOT_UTF8, "r/1"], true]);
    assert.equal((await db.search("teaser", { collection: "r" })).total, 0);
    await assert.rejects(db.collections.put("r", { rules: [{ query: "a", pin: "r/1" }] }), /pin must be an array/);
  });

  it("orders InstantSearch's hits by distance", async () => {
    const aroundLatLng = "48.17, 11.58";
    const all = await instant({ aroundLatLng, aroundRadius: "all" });
    assert.deepEqual(keys(all), ["s/2", "s/1", "s/3", "s/5", "s/4"]);
    assert.deepEqual(all.hits[0]._rankingInfo, { geoDistance: 665 });
    assert.deepEqual(keys(await instant({ aroundLatLng })), keys(all));
    const circle = { query: "repair", aroundLatLng, aroundRadius: 5000 };
    assert.deepEqual(keys(await instant(circle)), ["s/2", "s/1"]);
    assert.deepEqual(keys(await instant(circle, {}, "s:id:desc")), ["s/1", "s/2"]);
    for (const mode of ["hybrid", "semantic"])
      assert.deepEqual(keys(await instant(circle, { mode, waitVectors: true })).sort(), ["s/1", "s/2"]);
  });

  it("gives InstantSearch _geoloc, and filters by insideBoundingBox", async () => {
    assert.deepEqual(
      (await instant({})).hits.map((hit) => hit._geoloc),
      [STORES["s/1"].at, { lat: 48.1642, lng: 11.5822 }, { lat: 59.27, lng: 15.21 }, undefined, STORES["s/5"].at],
    );
    for (const insideBoundingBox of ["60,20,50,0", "50,0,60,20", [[60, 0, 50, 20]], [50, 20, 60, 0]])
      assert.deepEqual(keys(await instant({ insideBoundingBox })), ["s/3"], String(insideBoundingBox));
    assert.deepEqual(keys(await instant({ insideBoundingBox: "-10,-170,-20,170" })), ["s/5"]);
    const moved = { aroundLatLng: "48.17, 11.58", aroundRadius: 5000, insideBoundingBox: "60,20,50,0" };
    assert.deepEqual(keys(await instant(moved)), ["s/3"]);
  });

  it("takes the points of InstantSearch from the named field", async () => {
    const [from, to] = [1, 2].map((lat) => ({ lat, lng: 0 }));
    await db.collections.put("trips", { geo: ["from", "end.at"], embed: false });
    await db.set("trips/1", { from, end: { at: to } });
    assert.equal((await instant({}, {}, "trips")).hits[0]._geoloc, undefined);
    const params = { aroundLatLng: "2,0", aroundRadius: 10, attributesToRetrieve: ["_geoloc"] };
    const { hits } = await instant(params, { indexes: { trips: { geoField: "end.at" } } }, "trips");
    assert.deepEqual([hits[0]._geoloc, hits[0]._rankingInfo], [to, { geoDistance: 0 }]);
  });

  it("warns once of an unsupported or invalid geo parameter, and still answers", async () => {
    const box = [50, 0, 60, 20];
    for (const [name, value] of [
      ["insidePolygon", [[1, 1, 2, 2, 3, 1]]],
      ["insideBoundingBox", [box, box]],
      ["insideBoundingBox", [box, box].join()],
      ["insideBoundingBox", "50,0,,20"],
      ["insideBoundingBox", "50,0,95,20"],
      ["aroundLatLng", "Munich"],
      ["aroundLatLng", "151.2,-33.8"],
      ["aroundLatLngViaIP", true],
      ["aroundPrecision", 100],
    ]) {
      const warnings = [];
      const client = createSearchClient(db, { onWarning: (message) => warnings.push(message) });
      for (const query of ["re", "rep"])
        assert.equal((await client.search([{ indexName: "s", params: { query, [name]: value } }])).results[0].nbHits, 3);
      assert.deepEqual(
        warnings.map((message) => message.split(" ")[0]),
        [name],
      );
    }
  });

  it("ignores aroundLatLng with a warning for an index without points", async () => {
    await db.set("plain/1", { name: "repair kit" });
    const warnings = [];
    const options = { onWarning: (message) => warnings.push(message) };
    const params = { query: "repair", aroundLatLng: "48.17, 11.58", aroundRadius: 1000 };
    const requests = ["s", "plain"].map((indexName) => ({ indexName, params }));
    assert.deepEqual((await createSearchClient(db, options).search(requests)).results.map(keys), [["s/2"], ["plain/1"]]);
    assert.match(String(warnings), /^aroundLatLng .* "plain" is no collection with points$/);
    await createSearchClient(db, { ...options, geoField: "nope" }).search([requests[0]]);
    assert.match(warnings[1], /"s" is no collection with points in "nope"$/);
  });

  it("boosts, pins and sorts for InstantSearch", async () => {
    const order = async (params, options) => keys(await instant({ query: "repair", ...params }, options));
    assert.deepEqual(await order({ optionalFilters: "city:Zürich" }), ["s/4", "s/1", "s/2"]);
    assert.deepEqual(await order({ optionalFilters: ["city:-München"] }), ["s/4", "s/2", "s/1"]);
    const scored = ["city:Zürich<score=3>", "city:den Bosch<score=2>", "id:5"];
    assert.deepEqual(await order({ optionalFilters: [scored] }), ["s/4", "s/2", "s/1"]);
    assert.deepEqual(await order({ optionalFilters: [scored], sumOrFiltersScores: true }), ["s/2", "s/4", "s/1"]);
    assert.deepEqual(await order({ optionalFilters: [["city:-München", "id:5"]] }), ["s/4", "s/2", "s/1"]);
    assert.deepEqual(await order({ optionalFilters: ["id:5"] }, { boost: ["city=Zürich^9"] }), ["s/4", "s/2", "s/1"]);
    assert.equal(keys(await instant({ optionalFilters: ["city:Taveuni"] }))[0], "s/5");
    assert.equal(keys(await instant({}, { collation: "en" }, "s:city"))[0], "s/2");
    const { hits } = await instant({ query: "desk" });
    assert.deepEqual(
      hits.map((hit) => hit._rankingInfo),
      [{ promoted: true }, undefined],
    );
  });

  it("searches all values of a facet for InstantSearch", async () => {
    assert.deepEqual(await facetHits({ facetName: "city", facetQuery: "mun" }), [
      { value: "München", count: 1, highlighted: "<mark>Mün</mark>chen" },
    ]);
    assert.equal((await facetHits({ facetName: "city", facetQuery: "", maxFacetHits: 2 })).length, 2);
    await db.collections.put("tags", { embed: false });
    const frequent = { tag: Array.from({ length: 1000 }, (_, at) => `t${at}`) };
    await db.bulkSet({ "tags/1": frequent, "tags/2": frequent, "tags/3": { tag: "very rare" } });
    const [rare] = await facetHits({ facetName: "tag", facetQuery: "ra ver" }, db, "tags");
    assert.equal(rare.highlighted, "<mark>ver</mark>y <mark>ra</mark>re");
  });

  it("gives InstantSearch as many hits as a facet has counted, with and without partial matches", async () => {
    await db.collections.put("w", { embed: false });
    const sizeOf = (at) => (at < 2 ? "S" : "L");
    const names = { "red shoes": 11, "red hat": 5, "blue shoes": 5, "green coat": 40 };
    for (const [name, count] of Object.entries(names))
      await db.bulkSet(Array.from({ length: count }, (_, at) => [`w/${name}${at}`, { name, size: sizeOf(at) }]));
    // 11 values have both words: more than the default of `fill`, and fewer than a page of 12.
    for (const [indexName, hitsPerPage, options, count] of [
      ["w", 5, { fill: undefined }, 2],
      ["w", 12, { fill: undefined }, 2],
      ["w:size", 12, { fill: undefined }, 2],
      ["w", 12, {}, 2],
    ]) {
      const client = createSearchClient(db, options);
      const request = (params) => ({ indexName, params: { query: "red shoes", hitsPerPage, ...params } });
      const [untouched] = (await client.search([request({ facets: ["size"] })])).results;
      const ticked = [request({ facetFilters: [["size:S"]] }), request({ facets: "size", hitsPerPage: 0 })];
      const [hits, counts] = (await client.search(ticked)).results;
      const [{ facetHits }] = await client.searchForFacetValues([request({ facetName: "size", facetQuery: "s" })]);
      assert.deepEqual(
        [untouched.facets.size.S, hits.nbHits, counts.facets.size.S, facetHits[0].count, counts.hits],
        [count, count, count, count, []],
      );
    }
  });
});
