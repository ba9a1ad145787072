// examples/shop and the client itself, in Chromium, on another origin than the nodes.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { launch } from "../../../tests/javascript/browser/chromium.mjs";
import { all, CHECKOUT, Cluster, freePort, LIMIT, PROGRAMS, waitUntil, WITH_MODEL } from "./support/cluster.mjs";
import { json, scripted } from "./support/server.mjs";

const CATEGORIES = { indoors: ["kitchen", "home", "office"], outdoors: ["garden", "outdoor", "sports"] };
const HTML = `<img src=x onerror="document.title='run'">`;

describe("a page of another origin", LIMIT, () => {
  let cluster, db, token, port, browser, page, products;
  const endings = [];

  async function startBackend() {
    const env = { PORT: port, TROUPE_NODES: cluster.addresses.join() };
    const script = join(CHECKOUT, "examples/shop/backend.mjs");
    const backend = spawn(process.execPath, [script], { env, stdio: ["ignore", "pipe", "inherit"] });
    endings.push(() => backend.kill());
    await once(backend.stdout, "readable");
    assert.match(String(backend.stdout.read()), /^Open /, "the backend listens");
  }

  before(async () => {
    port = await freePort();
    cluster = await Cluster.start(3, `[http]\ncors_origins = ["http://localhost:${port}"]\n${WITH_MODEL}`);
    endings.push(() => cluster.stop());
    const catalogue = ["import", join(CHECKOUT, "examples/products.csv"), "--prefix", "products/"];
    execFileSync(join(PROGRAMS, "troupe"), ["--endpoints", cluster.nodes[0].peer, ...catalogue], { stdio: "pipe" });
    db = cluster.connect();
    products = (await all(db.scan("products/"))).map((item) => item.value);
    await db.access.putRole("shop", { read: ["products/"] });
    await db.access.putUser("shop", { roles: ["shop"] });
    token = (await db.access.createToken("shop")).secret;
    await startBackend();
    const path = execFileSync("sh", ["-c", "command -v chromium-headless-shell"], { encoding: "utf8" });
    browser = await launch(path.trim());
    endings.unshift(() => browser.close());
    page = await browser.newPage();
  });
  after(async () => {
    for (const ending of endings) await ending();
  });

  const open = (host = "localhost") => page.goto(`http://${host}:${port}/`);
  /** Runs `start` in the page, with an adapter that has these options. */
  async function openWithSearchClient(options, start) {
    await open();
    const searchClient = await page.evaluateHandle(
      async ([nodes, token, options]) => {
        const { Client } = await import("/node_modules/troupe/dist/esm/index.js");
        const { createSearchClient } = await import("/node_modules/troupe/dist/esm/instantsearch/index.js");
        return createSearchClient(new Client(nodes, { token }), options);
      },
      [cluster.addresses, token, options],
    );
    await page.evaluate(start, searchClient);
  }
  const texts = (selector) => page.locator(selector).allTextContents();
  const type = (text) => page.fill("#search input", text);
  async function shows(selector, expected) {
    let shown;
    await waitUntil(
      async () => isDeepStrictEqual((shown = await texts(selector)), expected),
      () => `${selector} shows ${expected}, not ${shown}`,
    );
  }
  const finds = (count) => page.locator("#stats", { hasText: new RegExp(`^${count} results?`) }).waitFor();

  it("searches as one types, and marks the words", async () => {
    await open();
    await finds(products.length);
    await type("fryng pa");
    const pans = products.filter((one) => one.name.includes("frying pan"));
    await finds(pans.length);
    await shows("#hits li:first-child h3 mark", ["frying", "pan"]);
  });

  it("searches by meaning, and finds nothing for nonsense", async () => {
    await db.search("kettle", { mode: "semantic", waitVectors: true });
    await open();
    await type("teapot");
    await finds("No");
    await page.check("#meaning");
    await page.locator("#hits h3", { hasText: "kettle" }).first().waitFor();
    await type("zzqqxx");
    await finds("No");
    await shows("#error", [""]);
  });

  it("answers the geoSearch widget", async () => {
    await db.collections.put("stores", { prefix: "products/stores/", geo: ["at"], embed: false });
    const stores = {
      "products/stores/1": { at: { lat: 48, lon: 11 } },
      "products/stores/2": { at: { lat: 52, lon: 13 } },
    };
    await db.bulkSet(stores);
    await openWithSearchClient({ collection: "stores" }, (searchClient) => {
      const { instantsearch } = globalThis;
      const map = instantsearch.connectors.connectGeoSearch((state) => (globalThis.map = state));
      instantsearch({ indexName: "stores", searchClient }).addWidgets([map({})]).start();
    });
    const markers = () => page.evaluate(() => globalThis.map.items.map((hit) => hit._geoloc));
    await waitUntil(async () => (await markers()).length === 2, "both stores are on the map");
    const view = { northEast: { lat: 53, lng: 14 }, southWest: { lat: 50, lng: 10 } };
    await page.evaluate((view) => globalThis.map.refine(view), view);
    await waitUntil(async () => isDeepStrictEqual(await markers(), [{ lat: 52, lng: 13 }]), "one store is left");
    await db.bulkDelete(Object.keys(stores));
  });

  it("fills the lists of dynamicWidgets", async () => {
    await openWithSearchClient({}, (searchClient) => {
      const { instantsearch } = globalThis;
      const { dynamicWidgets, refinementList } = instantsearch.widgets;
      const container = Object.assign(document.body.appendChild(document.createElement("div")), { id: "dynamic" });
      const widgets = [(container) => refinementList({ container, attribute: "category", limit: 20 })];
      instantsearch({ indexName: "products", searchClient })
        .addWidgets([dynamicWidgets({ container, widgets })])
        .start();
    });
    const kitchen = '#dynamic li:has(input[value="kitchen"]) .ais-RefinementList-count';
    await shows(kitchen, [String(products.filter((one) => one.category === "kitchen").length)]);
  });

  it("refines by lists and a range, sorts and turns pages", async () => {
    await open();
    const categories = [...new Set(products.map((one) => one.category))].slice(0, 2);
    let chosen = [];
    for (const category of categories) {
      await page.click(`#category input[value="${category}"]`);
      chosen.push(...products.filter((one) => one.category === category));
      await finds(chosen.length);
    }
    const prices = () => chosen.map((one) => one.price).sort((a, b) => b - a);
    assert.equal(
      await page.getAttribute("#price .ais-RangeInput-input--max", "placeholder"),
      String(Math.ceil(prices()[0])),
    );
    await page.fill("#price .ais-RangeInput-input--min", "20");
    await page.fill("#price .ais-RangeInput-input--max", "90");
    await page.click("#price button");
    await page.click("#stock label");
    const fits = (one) => one.price >= 20 && one.price <= 90 && one.in_stock;
    chosen = chosen.filter(fits);
    await finds(chosen.length);
    for (const category of new Set(products.filter(fits).map((one) => one.category))) {
      const count = products.filter((one) => fits(one) && one.category === category).length;
      await shows(`#category li:has(input[value="${category}"]) .ais-RefinementList-count`, [String(count)]);
    }
    assert.ok(chosen.length > 12, "there is a second page");
    await page.selectOption("#sort select", "products:price:desc");
    await shows(
      "#hits .price",
      prices()
        .slice(0, 12)
        .map((price) => price.toFixed(2)),
    );
    await page.click('#pages a:text-is("2")');
    await shows(
      "#hits .price",
      prices()
        .slice(12, 24)
        .map((price) => price.toFixed(2)),
    );
  });

  it("searches the values of a facet", async () => {
    await open();
    await page.fill("#brand input[type=search]", "ladle");
    await shows("#brand .ais-RefinementList-labelText", ["Ladlewick"]);
  });

  /** Signs in from the page that is open, and returns the tenant's products. */
  async function signIn(tenant) {
    await page.getByRole("button", { name: `Sign in as ${tenant}` }).click();
    await page.getByText(`Signed in as ${tenant}`).waitFor();
    return products.filter((one) => CATEGORIES[tenant].includes(one.category));
  }
  const signOut = () => page.getByRole("button", { name: "Sign out" }).click();

  it("shows each tenant only its own hits and facets, which come straight from the nodes", async () => {
    const searched = new Set();
    const note = (request) => request.url().includes("/v1/search") && searched.add(new URL(request.url()).host);
    page.on("request", note);
    await open();
    for (const [tenant, ownWord, otherWord, otherBrand] of [
      ["indoors", "kettle", "tunnel", "tarn"],
      ["outdoors", "tunnel", "kettle", "ladle"],
    ]) {
      const own = await signIn(tenant);
      await finds(own.length);
      await page.click("#brand .ais-RefinementList-showMore");
      for (const field of ["category", "brand"]) {
        const counts = new Map();
        for (const one of own) counts.set(one[field], (counts.get(one[field]) ?? 0) + 1);
        const sorted = [...counts].sort(([a, ofA], [b, ofB]) => ofB - ofA || a.localeCompare(b));
        await shows(`#${field} .ais-RefinementList-label > span`, sorted.flat().map(String));
      }
      await page.fill("#brand input[type=search]", otherBrand);
      await shows("#brand .ais-RefinementList-labelText", []);
      await type(otherWord);
      await finds("No");
      await type(ownWord);
      const named = own.map((one) => one.name).filter((name) => name.toLowerCase().includes(ownWord));
      await finds(named.length);
      assert.deepEqual((await texts("#hits h3")).sort(), named.sort());
      await shows("#error", [""]);
      await signOut();
    }
    await finds(products.length);
    page.off("request", note);
    assert.ok(searched.size > 0 && [...searched].every((host) => cluster.addresses.includes(host)));
  });

  it("shows stored HTML as text", async () => {
    await db.set("products/html", {
      name: `${HTML} zebra & co`,
      description: "</p>",
      brand: HTML,
      category: HTML,
      price: 1,
    });
    await open();
    await type("zebra");
    await shows("#hits h3", [`${HTML} zebra & co`]);
    for (const facet of ["#brand", "#category"]) await shows(`${facet} .ais-RefinementList-labelText`, [HTML]);
    assert.deepEqual([await page.locator("img").count(), await page.title()], [0, "Shop"]);
  });

  it("serves only the tenants once access control is on", async () => {
    await db.access.putUser("ada", { roles: ["admin"], password: "correct horse battery" });
    await db.login("ada", "correct horse battery");
    await open();
    await page.locator("#error", { hasText: "token" }).waitFor();
    await finds((await signIn("indoors")).length);
  });

  // The page stays signed in from here on.
  it("can watch but not write with a read-only token, and goes on when its node is killed", async () => {
    await open();
    const refused = await page.evaluate(
      async ([nodes, token]) => {
        const { Client } = await import("/node_modules/troupe/dist/esm/index.js");
        const client = new Client(nodes, { token });
        globalThis.watch = await client.watch("products/").start();
        const refusals = await Promise.allSettled([client.set("products/x", 1), client.get("secret")]);
        return [...refusals.map((one) => one.reason.name), (await client.getRaw("products/html")).mediaType];
      },
      [cluster.addresses, token],
    );
    assert.deepEqual(refused, ["Forbidden", "Forbidden", "application/json"]);
    const event = page.evaluate(async () => (await globalThis.watch.next()).value.key);
    await cluster.nodes[0].kill();
    await db.set("products/new", { name: "Unicycle", category: "home", price: 99 });
    assert.equal(await event, "products/new");
    await type("unicycle");
    await shows("#hits h3", ["Unicycle"]);
  });

  it("sends one preflight for many searches, and sends identical reads concurrently", async (t) => {
    const cors = { "access-control-allow-origin": "*", "access-control-allow-headers": "content-type" };
    const reads = [];
    const node = await scripted(t, (response, { method }) => {
      if (method === "OPTIONS") return response.writeHead(204, { ...cors, "access-control-max-age": "600" }).end();
      if (method === "POST") return json({ hits: [], total: 0 }, 200, cors)(response);
      if (reads.push(response) === 3) reads.forEach(json(1, 200, { ...cors, "cache-control": "no-store" }));
    });
    await open();
    await page.evaluate(async (address) => {
      const { Client } = await import("/node_modules/troupe/dist/esm/index.js");
      const client = new Client(address);
      for (const q of ["a", "ab", "abc"]) await client.search(q);
      await Promise.all([1, 2, 3].map(() => client.request("GET", "/v1/kv/a")));
    }, node.address);
    assert.equal(node.requests.map(({ method }) => method).join(), "OPTIONS,POST,POST,POST,GET,GET,GET");
  });

  it("names cors_origins in its error if its origin is not listed", async () => {
    await open("127.0.0.1");
    await page.locator("#error", { hasText: "cors_origins" }).waitFor();
    assert.deepEqual(await texts("#hits h3"), []);
  });
});
