import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { after, before, describe, it } from "node:test";
import { promisify } from "node:util";
import { CHECKOUT, Cluster, LIBRARIES, LIMIT } from "./support/cluster.mjs";

const SOURCE = join(CHECKOUT, "client/js");
const COMPILER = join(SOURCE, "node_modules/typescript/bin/tsc");
/** What the examples of the README take from their surroundings. */
const SURROUNDINGS = `declare const db: import("troupe").Client;
  declare const users: Map<unknown, unknown>;
  declare const signal: AbortSignal;
  declare function makeBackup(token: number | bigint, signal: AbortSignal): Promise<void>;`;

async function run(cwd, program, ...words) {
  try {
    return (await promisify(execFile)(program, words, { cwd })).stdout;
  } catch (error) {
    throw new Error(error.message + error.stdout, { cause: error });
  }
}

function unbuiltCopy(checkout) {
  const copy = join(checkout, "client/js");
  cpSync(SOURCE, copy, { recursive: true, filter: (path) => !["dist", "node_modules"].includes(basename(path)) });
  cpSync(join(CHECKOUT, "LICENSE"), join(checkout, "LICENSE"));
  symlinkSync(join(SOURCE, "node_modules"), join(copy, "node_modules"));
  return copy;
}

describe("the package, in an empty project", LIMIT, () => {
  let cluster, project;
  before(async () => {
    cluster = await Cluster.start();
    // A copy, because packing compiles anew what the other tests use.
    const copy = unbuiltCopy(join(cluster.directory, "packed"));
    const archive = (await run(copy, "npm", "pack", "--silent")).trim();
    project = join(cluster.directory, "project");
    mkdirSync(project);
    writeFileSync(join(project, "package.json"), "{}");
    await run(project, "npm", "install", "--offline", "--no-audit", join(copy, archive));
  });
  after(() => cluster.stop());

  it("has no dependencies, and the version of the Python client", () => {
    assert.deepEqual(
      readdirSync(join(project, "node_modules")).filter((name) => !name.startsWith(".")),
      ["troupe"],
    );
    const { version } = JSON.parse(readFileSync(join(project, "node_modules/troupe/package.json")));
    const python = readFileSync(join(CHECKOUT, "client/python/pyproject.toml"), "utf8");
    assert.ok(python.includes(`version = "${version.replace("-dev", ".dev0")}"`));
  });

  it("has the licence", () => {
    const licence = readFileSync(join(project, "node_modules/troupe/dist/LICENSE"), "utf8");
    assert.equal(licence, readFileSync(join(CHECKOUT, "LICENSE"), "utf8"));
  });

  it("runs the first example of the README", async () => {
    const [, example] = /```js\n(.*?)```/s.exec(readFileSync(join(project, "node_modules/troupe/README.md"), "utf8"));
    writeFileSync(
      join(project, "example.mjs"),
      example.replace(/new Client\(.*\)/, `new Client("${cluster.addresses[0]}")`),
    );
    assert.match(await run(project, process.execPath, "example.mjs"), /user\/1 \{ name: 'Ada'.*\nfaq\/1/s);
  });

  it("can be loaded with require()", async () => {
    const script = `require("troupe/instantsearch"); new (require("troupe").Client)("${cluster.addresses[0]}").incr("n", 5).then(console.log)`;
    assert.match(await run(project, process.execPath, "-e", script), /5/);
  });

  it("gives require() and import the same classes", async () => {
    const script = 'import("troupe").then(({ NotFound }) => console.log(NotFound === require("troupe").NotFound))';
    assert.match(await run(project, process.execPath, "-e", script), /true/);
  });

  it("has type declarations that compile in ES and CommonJS modules", async () => {
    const program = `import { Client, keyText } from "troupe";
      import { createSearchClient } from "troupe/instantsearch";
      export async function main(db = new Client()): Promise<string | undefined> {
        await using lock = await db.lock("a");
        await db.txn({ compare: [lock.held], success: [{ incr: { key: "a", by: 1n } }] });
        await createSearchClient(db).search([{ indexName: "a" }]);
        const item = await db.getItem("a", { vectors: true });
        if (item) await db.bulkSet([[item.key, item.value, item.vector]]);
        if (item) await db.txn({ success: [{ put: { key: "b", value: item.value, vector: item.vector } }] });
        const used: number | undefined = (await db.cluster()).members[0]?.usage?.memory?.dataBytes;
        const texts: string[] = (await db.search("a")).hits.map((hit) => keyText(hit.key));
        // @ts-expect-error: no key
        await db.get(1);
        // @ts-expect-error: Only withLock takes a callback.
        await db.lock("a", {}, () => 1);
        // @ts-expect-error: A watch takes no callback.
        db.watch("a", {}, () => 1);
        return (await db.get<{ name: string }>("a"))?.name;
      }`;
    const files = ["typed.mts", "typed.cts"];
    for (const file of files) writeFileSync(join(project, file), program);
    for (const module of ["node16", "nodenext"]) {
      const flags = ["--strict", "--noEmit", "--skipDefaultLibCheck", "--module", module, "--target", "es2022"];
      assert.equal(await run(project, process.execPath, COMPILER, ...flags, ...files), "");
    }
  });

  async function compileExamples(directory, forPages, flags) {
    const readme = readFileSync(join(project, "node_modules/troupe/README.md"), "utf8");
    const examples = [...readme.matchAll(/```js(x?)\n(.*?)```/gs)].filter(
      ([text]) => text.includes("troupe/instantsearch") === forPages,
    );
    assert.ok(examples.length >= 3);
    mkdirSync(join(project, directory));
    symlinkSync(LIBRARIES, join(project, directory, "node_modules"));
    const files = new Map(examples.map(([, x, code], at) => [`example${at}.ts${x}`, `${code}\nexport {};`]));
    files.set("surroundings.d.ts", SURROUNDINGS);
    for (const [name, code] of files) writeFileSync(join(project, directory, name), code);
    writeFileSync(join(project, directory, "package.json"), '{ "type": "module" }');
    const all = ["--strict", "--noEmit", "--target", "es2022", ...flags.split(" "), ...files.keys()];
    assert.equal(await run(join(project, directory), process.execPath, COMPILER, ...all), "");
  }

  it("has examples that compile for Node.js, without the DOM library", () =>
    compileExamples("server", false, "--module node16 --lib es2022 --types node"));

  it("has examples that compile with InstantSearch and React", () =>
    compileExamples("page", true, "--module es2022 --moduleResolution bundler --jsx react-jsx --skipLibCheck"));

  it("is built when it is installed from its directory", async () => {
    const other = join(cluster.directory, "other");
    mkdirSync(other);
    writeFileSync(join(other, "package.json"), "{}");
    await run(other, "npm", "install", "--offline", "--no-audit", unbuiltCopy(join(cluster.directory, "linked")));
    assert.match(await run(other, process.execPath, "-p", 'typeof require("troupe").Client'), /function/);
  });
});
