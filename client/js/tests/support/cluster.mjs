// Real nodes on free ports. TROUPE_BUILD_DIR selects the build.

import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Client } from "troupe";

export const CHECKOUT = fileURLToPath(new URL("../../../..", import.meta.url));
export const PROGRAMS = join(process.env.TROUPE_BUILD_DIR ?? join(CHECKOUT, "build/release"), "bin");
/** React, Autocomplete and their like. */
export const LIBRARIES = join(CHECKOUT, "tests/javascript/typescript/node_modules");
const MODEL_DIR = join(CHECKOUT, "build/model/all-MiniLM-L6-v2");
/** Settings for the model that deploy/fetch-model brings. */
export const WITH_MODEL = `[embedding]\nprovider = "builtin"\nmodel_dir = "${MODEL_DIR}"`;
/** For `describe`: a test that hangs fails. */
export const LIMIT = { timeout: 300_000 };

export async function waitUntil(condition, what) {
  const deadline = performance.now() + 60_000;
  while (!(await condition())) {
    if (performance.now() > deadline)
      throw new Error(`waited in vain until ${typeof what === "function" ? what() : what}`);
    await sleep(20);
  }
}

export async function all(iterable) {
  const elements = [];
  for await (const element of iterable) elements.push(element);
  return elements;
}

export async function keysOf(iterable) {
  return (await all(iterable)).map((one) => one.key);
}

async function listens(socket) {
  try {
    await once(socket, "listening");
    return true;
  } catch (error) {
    if (error.code !== "EADDRINUSE") throw error;
    socket.close();
    return false;
  }
}

/** Claims ports as tests/process/support/ports.py does, so that no other test takes one while its node is down. */
async function* ownPorts() {
  const [FIRST, STRIDE, EPHEMERAL] = [11_000, 250, 32_768];
  for (;;) {
    const first = FIRST + Math.floor(Math.random() * STRIDE);
    if (!(await listens(createSocket("udp4").bind(first, "127.0.0.1").unref()))) continue;
    for (let port = first; port < EPHEMERAL; port += STRIDE) {
      const server = createServer().listen(port, "127.0.0.1");
      if (!(await listens(server))) continue;
      await new Promise((resolve) => server.close(resolve));
      yield port;
    }
  }
}

const ports = ownPorts();
export const freePort = async () => (await ports.next()).value;

class Node {
  constructor(directory, id, port, peerPort) {
    Object.assign(this, {
      directory,
      id,
      port,
      address: `127.0.0.1:${port}`,
      peer: `127.0.0.1:${peerPort}`,
      data: join(directory, id),
    });
    this.table = `[[node]]\nid = "${id}"\npeer = "${this.peer}"\nhttp = "${this.address}"\ndata_dir = "${this.data}"\n`;
  }

  spawn() {
    const log = openSync(`${this.data}.log`, "a");
    const flags = ["--config", join(this.directory, "cluster.toml"), "--node", this.id];
    this.process = spawn(join(PROGRAMS, "trouped"), flags, { stdio: ["ignore", log, log] });
    this.ended = once(this.process, "exit");
    closeSync(log);
  }

  async start() {
    this.spawn();
    const ready = async () => {
      const answer = await fetch(`http://${this.address}/readyz`).catch(() => undefined);
      await answer?.arrayBuffer();
      return answer?.ok;
    };
    await waitUntil(ready, () => `${this.id} is ready:\n${readFileSync(`${this.data}.log`, "utf8")}`);
  }

  async kill() {
    this.process?.kill("SIGKILL");
    await this.ended;
  }
}

export class Cluster {
  directory = mkdtempSync(join(tmpdir(), "troupe-js-"));
  nodes = [];
  #clients = [];

  /** `settings`: further tables of the cluster file. Without `waits` the nodes may not be ready yet. */
  static async start(size = 1, settings = "", { waits = true } = {}) {
    const cluster = new Cluster();
    process.on("exit", () => cluster.nodes.forEach((node) => node.process?.kill("SIGKILL")));
    for (let number = 1; number <= size; number++)
      cluster.nodes.push(new Node(cluster.directory, `n${number}`, await freePort(), await freePort()));
    // A new node fills a segment with zeros, by default 64 MiB.
    const storage = '[storage]\nsegment_bytes = "2MiB"\n';
    const tables = ['[cluster]\nname = "test"\n', storage, ...cluster.nodes.map((node) => node.table), settings];
    writeFileSync(join(cluster.directory, "cluster.toml"), tables.join("\n"));
    if (waits) await cluster.#startAll();
    else cluster.nodes.forEach((node) => node.spawn());
    return cluster;
  }

  async #startAll() {
    await Promise.all(this.nodes.map((node) => node.start()));
    for (const node of this.nodes) {
      const raised = async () => {
        const { featureLevel, members } = await new Client(node.address).cluster();
        return featureLevel === Math.max(...members.map((member) => member.knownFeatureLevel ?? 0));
      };
      await waitUntil(raised, "the feature level is raised");
    }
  }

  get addresses() {
    return this.nodes.map((node) => node.address);
  }

  /** A client that is closed with the cluster. */
  connect(options = {}, addresses = this.addresses) {
    this.#clients.push(new Client(addresses, { timeout: "30s", ...options }));
    return this.#clients.at(-1);
  }

  /** Creates the cluster anew, with the same lease ids and revisions. */
  async wipe() {
    for (const node of this.nodes) {
      await node.kill();
      rmSync(node.data, { recursive: true });
    }
    await this.#startAll();
  }

  async stop() {
    await Promise.all(this.#clients.map((db) => db.close()));
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.directory, { recursive: true });
  }
}
