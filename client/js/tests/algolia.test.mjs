// Each of Algolia's search parameters is carried out, or causes one warning.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { InvalidRequest } from "troupe";
import { createSearchClient } from "troupe/instantsearch";
import { Cluster, LIBRARIES, LIMIT } from "./support/cluster.mjs";

const library = createRequire(join(LIBRARIES, "any.js"));

const GOODS = {
  "g/1": { name: "radio", category: "Audio", price: 30, "size:eu": 42, _tags: ["new"], at: { lat: 1, lng: 1 } },
  "g/2": { name: "radio play", category: "Audio Books", price: 9, "size:eu": 38, at: { lat: 9, lng: 9 } },
  "g/3": { name: "radiator", category: "Home", price: 80, opens: "12:30", maker: { name: "Ada's", city: "Bath" } },
};

/** For each parameter: a value, the other parameters that it needs, and the hits then. */
const CARRIED_OUT = {
  query: ["play", {}, [2]],
  page: [1, { hitsPerPage: 2 }, [3]],
  hitsPerPage: [1, {}, [1]],
  offset: [1, { length: 1 }, [2]],
  length: [2, { offset: 0 }, [1, 2]],
  filters: ["price<10", {}, [2]],
  facetFilters: [[["category:Home", ["category:Audio"]]], {}, [1, 3]],
  numericFilters: [["price:9 TO 30"], {}, [1, 2]],
  tagFilters: [["-new"], {}, [2, 3]],
  optionalFilters: [["category:Home"], {}, [3, 1, 2]],
  sumOrFiltersScores: [true, { optionalFilters: [["category:Audio", "price:80", "category:Home"]] }, [3, 1, 2]],
  restrictSearchableAttributes: [["category"], { query: "play" }, []],
  typoTolerance: [false, { query: "radaitor " }, []],
  queryType: ["prefixNone", { query: "radia", typoTolerance: false }, []],
  removeWordsIfNoResults: ["allOptional", { query: "play home " }, [3, 2]],
  aroundLatLng: ["9,9", {}, [2, 1, 3]],
  aroundRadius: [1000, { aroundLatLng: "9,9" }, [2]],
  insideBoundingBox: [[[0, 0, 2, 2]], {}, [1]],
  facets: [["category"], {}],
  maxValuesPerFacet: [1, { facets: ["category"] }],
  attributesToRetrieve: [["name"], {}],
  attributesToHighlight: [["name"], {}],
  attributesToSnippet: [["name:1"], {}],
  snippetEllipsisText: ["~", { attributesToSnippet: ["name:1"] }],
  highlightPreTag: ["<b>", { query: "play" }],
  highlightPostTag: ["</b>", { query: "play" }],
};

const IGNORED = {
  advancedSyntax: true,
  advancedSyntaxFeatures: ["exactPhrase"],
  allowTyposOnNumericTokens: true,
  alternativesAsExact: ["ignorePlurals"],
  analytics: true,
  analyticsTags: ["a"],
  aroundLatLngViaIP: true,
  aroundPrecision: 100,
  attributeCriteriaComputedBy: "sum",
  attributeCriteriaComputedByMinProximity: true,
  clickAnalytics: true,
  decompoundQuery: false,
  disableExactOnAttributes: ["name"],
  disableTypoToleranceOnAttributes: ["name"],
  distinct: true,
  enableABTest: true,
  enablePersonalization: true,
  enableReRanking: true,
  enableRules: false,
  exactOnSingleWordQuery: "word",
  facetingAfterDistinct: false,
  getRankingInfo: true,
  ignorePlurals: false,
  insidePolygon: [[1, 1, 2, 2, 3, 1]],
  minimumAroundRadius: 10,
  minProximity: 2,
  minWordSizefor1Typo: 2,
  minWordSizefor2Typos: 4,
  mode: "neuralSearch",
  naturalLanguages: ["en"],
  optionalWords: ["radio"],
  percentileComputation: true,
  personalizationImpact: 50,
  queryLanguages: ["de"],
  ranking: ["typo"],
  relevancyStrictness: 50,
  removeStopWords: true,
  renderingContent: { redirect: { url: "/" } },
  replaceSynonymsInHighlight: true,
  reRankingApplyFilter: ["category:Home"],
  responseFields: ["hits"],
  restrictHighlightAndSnippetArrays: true,
  ruleContexts: ["phone"],
  semanticSearch: { eventSources: ["a"] },
  similarQuery: "radio",
  sortFacetValuesBy: "alpha",
  synonyms: false,
  userToken: "ada",
};

describe("Algolia's parameters", LIMIT, () => {
  let cluster, db;
  before(async () => {
    cluster = await Cluster.start();
    db = cluster.connect();
    await db.collections.put("g", { geo: ["at"] });
    await db.bulkSet(GOODS);
  });
  after(() => cluster.stop());

  /** Asks twice, as two keystrokes would. */
  async function ask(params, options = {}, indexName = "g") {
    const warnings = [];
    const client = createSearchClient(db, { onWarning: (message) => warnings.push(message), ...options });
    await client.search([{ indexName, params }]);
    const [result] = (await client.search([{ indexName, params }])).results;
    return { ...result, processingTimeMS: 0, warnings, found: result.hits.map((hit) => Number(hit.objectID.slice(2))) };
  }

  it("are all classified by this test as supported or ignored", () => {
    const types = readFileSync(join(LIBRARIES, "@algolia/client-search/dist/browser.d.ts"), "utf8");
    const names = ["SearchParamsQuery", "BaseSearchParamsWithoutQuery", "IndexSettingsAsSearchParams"].flatMap((type) =>
      Array.from(new RegExp(`^type ${type} = .*?^};`, "ms").exec(types)[0].matchAll(/^ {4}(\w+)\?:/gm), (one) => one[1]),
    );
    assert.deepEqual(Object.keys({ ...CARRIED_OUT, ...IGNORED }).sort(), names.sort());
  });

  it("change the result without a warning if they are supported", async () => {
    for (const [name, [value, others, expected]] of Object.entries(CARRIED_OUT)) {
      const result = await ask({ ...others, [name]: value });
      assert.deepEqual(result.warnings, [], name);
      if (expected) assert.deepEqual(result.found, expected, name);
      assert.notDeepEqual(result, await ask(others), name);
    }
  });

  it("cause one warning if they are ignored, and the search is still answered", async () => {
    const unusual = [["queryType", "prefixAll"], ["removeWordsIfNoResults", "lastWords"], ["typoTolerance", "strict"]];
    for (const [name, value] of [...Object.entries(IGNORED), ...unusual, ["hitsperpage", 1], ["toString", 1]]) {
      const { found, warnings } = await ask({ [name]: value });
      assert.deepEqual([found, warnings.map((message) => message.split(":")[0])], [[1, 2, 3], [`${name} is ignored`]]);
    }
  });

  it("cause no warning if their value asks for troupe's own behaviour", async () => {
    const params = { analytics: false, clickAnalytics: false, tagFilters: "", ruleContexts: [], userToken: undefined };
    assert.deepEqual((await ask(params)).warnings, []);
  });

  it("may be one string, as in a URL", async () => {
    const params = new URLSearchParams({ query: "radio ", hitsPerPage: "1", facetFilters: '["price:9"]' });
    const { found, hitsPerPage, warnings } = await ask(String(params));
    assert.deepEqual([found, hitsPerPage, warnings], [[2], 1, []]);
    assert.deepEqual((await ask("query=404")).query, "404");
  });

  it("pass on the warnings of the node", async () => {
    assert.match(String((await ask({ numericFilters: ["prize<10"] })).warnings), /^filter: .* did you mean "price"\?$/);
  });

  it("choose attributes, and one hit for each value of a field", async () => {
    const third = async (params) => (await ask({ query: "radiator", ...params })).hits[0];
    const { _highlightResult, _snippetResult, ...members } = await third({
      attributesToRetrieve: ["*", "-maker.city", "-opens", "-price"],
      attributesToHighlight: ["maker.name"],
    });
    assert.deepEqual(members, { objectID: "g/3", name: "radiator", category: "Home", maker: { name: "Ada's" } });
    assert.deepEqual([Object.keys(_highlightResult.maker), Object.keys(_highlightResult).length], [["name"], 1]);
    assert.equal(_snippetResult.name.value, "<mark>radiator</mark>");
    assert.equal((await third({ attributesToRetrieve: [] })).name, undefined);
    await db.bulkSet({ "d/1": { model: "a" }, "d/2": { model: "a" } });
    const count = async (distinct) => (await ask({ distinct }, { distinct: "model" }, "d")).nbHits;
    assert.deepEqual([await count(true), await count(undefined), await count(0)], [1, 1, 2]);
  });

  it("give counts that are called exhaustive only if the node has counted exactly", async () => {
    const flags = (result) => [result.exhaustiveNbHits, result.exhaustiveFacetsCount];
    assert.deepEqual(flags(await ask({ facets: ["model"] }, {}, "e")), [true, true]);

    const searchMany = async (all) => (await db.searchMany(all)).map((one) => ({ ...one, countsCut: true }));
    const { results } = await createSearchClient({ searchMany }).search([{ indexName: "g", params: {} }]);
    assert.deepEqual(flags(results[0]), [false, false]);
  });

  it("find facets whose names or values have colons", async () => {
    for (const facets of [[], ["size:eu", "opens"], ["*"]]) {
      assert.deepEqual((await ask({ facets, facetFilters: [["size:eu:42", "opens:12:30"]] })).found, [1, 3]);
      assert.deepEqual((await ask({ facets, facetFilters: ["size:eu:-42", "opens:-12:30"] })).found, [2]);
    }
    assert.deepEqual((await ask({ facets: ["size:eu"], facetFilters: ["size:eu:42"] })).warnings, []);
  });

  it("expand the facet * to all fields, or to those of the option facets", async () => {
    const all = await ask({ facets: ["*"] });
    assert.deepEqual(all.facets.category, { Audio: 1, "Audio Books": 1, Home: 1 });
    assert.deepEqual(all.renderingContent.facetOrdering.facets.order, Object.keys(all.facets));
    const chosen = await ask({ facets: ["*"] }, { facets: ["price", "category"] });
    assert.deepEqual(Object.keys(chosen.facets), ["price", "category"]);
    await db.set("w/1", Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`f${at}`, at])));
    const wide = await ask({ facets: ["*", "f19"] }, {}, "w");
    assert.deepEqual([Object.keys(wide.facets).length, wide.facets.f19, wide.warnings.length], [16, { 19: 1 }, 1]);
    const many = await ask({ facets: ["*"] }, { facets: Array.from({ length: 20 }, (_, at) => `f${at}`) }, "w");
    assert.deepEqual([Object.keys(many.facets).length, many.warnings.length], [16, 1]);
  });

  it("read filters as Algolia does", async () => {
    for (const [filters, expected] of [
      ['category:"Audio"', [1]],
      ["category:'Audio Books' OR category:Home", [2, 3]],
      ["NOT category:Audio AND price >= 9.0", [2, 3]],
      ["category:Audio OR NOT price:9 TO 30", [1, 3]],
      ["category:Home OR category:Audio AND price<50", [1]],
      ['(price = 009 OR price != 80) AND NOT ("size:eu":42)', [2]],
      ["maker.name:Ada's AND maker.name:'Ada\\'s'", [3]],
      ["new OR _tags:old", [1]],
      ['category:"x\\" OR price>0"', []],
      [" ", [1, 2, 3]],
    ]) {
      const { found, warnings } = await ask({ filters });
      assert.deepEqual([found, warnings], [expected, []], filters);
    }
    for (const filters of ["category:Audio Books", "price < cheap", "(new", "new AND", 'a:"b', "(".repeat(10_000)])
      await assert.rejects(ask({ filters }), InvalidRequest);
  });

  it("read filters in troupe's language on request", async () => {
    const { found, warnings } = await ask({ filters: 'category:"Audio"' }, { filterSyntax: "troupe" });
    assert.deepEqual([found, warnings], [[1, 2], []]);
  });

  it("want one element of an array within the bounds of a slider", async () => {
    await db.bulkSet({ "s/1": { sizes: [36, 46] }, "s/2": { sizes: [36, 40] }, "s/3": { sizes: 41 } });
    for (const [params, expected] of [
      [{ numericFilters: ["sizes>=39", "sizes<=41"] }, [2, 3]],
      [{ numericFilters: ["sizes<=41", "sizes!=41", "sizes>=39"] }, [2]],
      [{ numericFilters: ["sizes:39 TO 41"] }, [2, 3]],
      [{ filters: "sizes:39 TO 41" }, [2, 3]],
    ])
      assert.deepEqual((await ask(params, {}, "s")).found, expected, JSON.stringify(params));
  });

  it("return a full page although the node cuts a large answer short", async () => {
    const large = Array.from({ length: 25 }, (_, at) => [`b/${10 + at}`, { text: "-".repeat(450_000) }]);
    await db.bulkSet(large, { batch: 5 });
    const client = createSearchClient(db);
    const page = async (page) => (await client.search([{ indexName: "b", params: { page } }])).results[0].hits;
    assert.deepEqual(
      [...(await page(0)), ...(await page(1))].map((hit) => hit.objectID),
      large.map(([key]) => key),
    );
  });

  it("are accepted from Autocomplete, and in the request forms of Algolia's newest client", async () => {
    const searchClient = createSearchClient(db);
    const facet = { indexName: "g", type: "facet", facet: "category", params: { facetQuery: "ho" } };
    const { fetchAlgoliaResults } = library("@algolia/autocomplete-preset-algolia");
    const [hits, values] = await fetchAlgoliaResults({ searchClient, queries: [{ indexName: "g", query: "pl" }, facet] });
    assert.deepEqual([hits.hits.map((hit) => hit.name), values.facetHits[0].value], [["radio play"], "Home"]);
    assert.equal((await searchClient.search({ requests: [{ indexName: "g", query: "pl" }] })).results[0].nbHits, 1);
    const request = { indexName: "g", facetName: "category", searchForFacetValuesRequest: { facetQuery: "boo" } };
    assert.equal((await searchClient.searchForFacetValues(request)).facetHits[0].value, "Audio Books");
  });

  it("are answered after server-side rendering", async () => {
    const searchClient = createSearchClient(db);
    const request = { indexName: "g", params: { query: "play" } };
    const { results } = await searchClient.search([request]);
    const { hydrateSearchClient } = library("instantsearch.js/cjs/lib/utils/index.js");
    hydrateSearchClient(searchClient, { g: { state: { index: "g" }, requestParams: [request.params], results } });
    assert.equal((await searchClient.search([request])).results[0].nbHits, 1);
  });
});
