// What scenarios share: pages whose conduct is watched, requests beside them, and ways to wait.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import axe from "axe-core";

const DEADLINE_MS = 60_000;
export const PHONE = { viewport: { width: 375, height: 700 }, colorScheme: "dark" };

export const button = (within, name) => within.getByRole("button", { name, exact: true });
export const link = (within, name) => within.getByRole("link", { name, exact: true });
export const field = (within, label) => within.getByLabel(label, { exact: true });
export const radio = (within, name) => within.getByRole("radio", { name, exact: true });
export const region = (within, name) => within.getByRole("region", { name, exact: true });
export const searchBox = (page) => page.getByRole("searchbox", { name: "Search" });
export const dialog = (page) => page.getByRole("dialog").last();
export const sees = (within, text) => within.getByText(text).first().waitFor();

/** Repeats `check` until it does not throw. */
export async function eventually(check) {
  for (const end = Date.now() + DEADLINE_MS; ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

export const hasTexts = (locator, texts) =>
  eventually(async () => assert.deepEqual(await locator.allTextContents(), texts));

/** Presses the dialog's button, and waits until that has worked. */
export async function confirm(page, verb) {
  await button(dialog(page), verb).click();
  await page.getByRole("dialog").waitFor({ state: "detached" });
}

/** Returns the text of the file. */
export async function exported(page, opener, format) {
  await button(page, opener).click();
  await radio(dialog(page), format).check();
  const [download] = await Promise.all([page.waitForEvent("download"), confirm(page, "Export")]);
  return readFile(await download.path(), "utf8");
}

export const chooseFile = (page, name, text) =>
  field(page, "Choose a file").setInputFiles({ name, mimeType: "application/vnd.ms-excel", buffer: Buffer.from(text) });

export async function drop(page, name, text) {
  const dataTransfer = await page.evaluateHandle(
    (file) => {
      const dropped = new DataTransfer();
      dropped.items.add(new File([file.text], file.name));
      return dropped;
    },
    { name, text },
  );
  await page.dispatchEvent("main", "drop", { dataTransfer });
}

/** No finding of axe-core, and nothing wider than the window. */
export async function isAccessible(page) {
  await page.mouse.move(0, 0);
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"], preload: false }));
  assert.deepEqual(
    violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)),
    [],
  );
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "the page scrolls sideways");
}

export class Visit {
  #browser;
  #pages = [];
  #misconduct = [];
  /** For request(). */
  token;

  /** `nodes`: their URLs by id. `control(verb, id)`: "kill", "start", "freeze" or "thaw". */
  constructor(browser, nodes, control) {
    this.#browser = browser;
    this.nodes = nodes;
    this.control = control;
  }

  /** Opens the console as another person would, by way of the node's bare address. */
  async open(node, fragment = "", options = {}) {
    const page = await this.#browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
    this.#pages.push(page);
    page.setDefaultTimeout(DEADLINE_MS);
    page.on("pageerror", (error) => this.#misconduct.push(error.stack));
    page.on("console", (message) => {
      if (!message.text().startsWith("Failed to load resource")) this.#misconduct.push(message.text());
    });
    page.on("request", (request) => {
      if (request.isNavigationRequest() || new URL(request.url()).origin === new URL(page.url()).origin) return;
      this.#misconduct.push(`a request to ${request.url()}`);
    });
    await page.goto(`${this.nodes[node]}/#/${fragment}`);
    return page;
  }

  /** To any node that serves it. Objects are sent as JSON. */
  request(method, target, body, type) {
    const json = body?.constructor === Object;
    const headers = {
      "Content-Type": type ?? (json ? "application/json" : "text/plain"),
      "Idempotency-Key": String(Math.random()),
      ...(this.token && { Authorization: `Bearer ${this.token}` }),
    };
    const urls = Object.values(this.nodes);
    let attempt = 0;
    return eventually(async () => {
      const url = urls[attempt++ % urls.length] + target;
      const response = await fetch(url, { method, headers, body: json ? JSON.stringify(body) : body });
      assert.ok(response.status < 500, `${method} ${url}: ${response.status}`);
      const bytes = Buffer.from(await response.arrayBuffer());
      return { status: response.status, headers: response.headers, bytes, json: () => JSON.parse(bytes) };
    });
  }

  async put(key, value, { type, query = "" } = {}) {
    const answer = await this.request("PUT", `/v1/kv?key=${encodeURIComponent(key)}${query}`, value, type);
    assert.ok(answer.status < 300, String(answer.bytes));
    return answer.json().revision;
  }

  /** Stores each of these objects under the prefix and its number. */
  async putAll(prefix, values) {
    const puts = values.map((value, at) => ({ put: { key: prefix + at, value } }));
    while (puts.length > 0) {
      const answer = await this.request("POST", "/v1/txn", { success: puts.splice(0, 1000) });
      assert.ok(answer.status < 300, String(answer.bytes));
    }
  }

  get(key) {
    return this.request("GET", `/v1/kv?key=${encodeURIComponent(key)}`);
  }

  async text(key) {
    return String((await this.get(key)).bytes);
  }

  /** The id of the leader, and those of the others. */
  roles() {
    return eventually(async () => {
      const { leader } = (await this.request("GET", "/v1/cluster")).json();
      assert.ok(leader);
      return [leader, ...Object.keys(this.nodes).filter((id) => id !== leader)];
    });
  }

  /** No script has failed, broken the content security policy, or turned to another address. */
  checkConduct() {
    assert.deepEqual(this.#misconduct, []);
  }

  async describe() {
    const texts = this.#pages.map((page) => page.innerText("body", { timeout: 5000 }).catch(String));
    return [...this.#misconduct, ...(await Promise.all(texts)).map((text) => text.slice(0, 2000))].join("\n---\n");
  }

  async close() {
    // A route that still handles a request would throw when its page closes, and end the driver.
    const open = this.#pages.filter((page) => !page.isClosed());
    await Promise.all(open.map((page) => page.unrouteAll({ behavior: "ignoreErrors" })));
    await Promise.all(open.map((page) => page.close()));
  }
}
