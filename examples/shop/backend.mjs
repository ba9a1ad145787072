// The shop's backend. It serves the page, and signs a token for the tenant that is signed in. No search passes here.

import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname } from "node:path";
import { text } from "node:stream/consumers";
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import { Client, NotFound } from "troupe";

const { PORT = 5173, TROUPE_NODES = "localhost:8000,localhost:8001,localhost:8002", TROUPE_TOKEN } = process.env;
const USER = "example-shop";
const KEY_ID = "example";
/** The products that each tenant may see. */
const FILTERS = new Map([
  ["indoors", "category IN [kitchen, home, office]"],
  ["outdoors", "category IN [garden, outdoor, sports]"],
]);
const TYPES = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".mjs": "text/javascript" };

/** A real backend loads a key that an administrator has registered, and needs no access to troupe for its tokens. */
async function registerNewKey() {
  const { publicKey, privateKey } = await generateKeyPair("EdDSA");
  const { access } = new Client(TROUPE_NODES, { token: TROUPE_TOKEN });
  await access.putRole(USER, { read: ["products/"] });
  await access.putUser(USER, { roles: [USER] });
  await access.removeSigningKey(USER, KEY_ID).catch((error) => {
    if (!(error instanceof NotFound)) throw error;
  });
  await access.putSigningKey(USER, KEY_ID, await exportSPKI(publicKey));
  return privateKey;
}

let registration;
function signingKey() {
  registration ??= registerNewKey().catch((error) => {
    registration = undefined;
    throw new Error(`The backend could not register its key: ${error.message}`);
  });
  return registration;
}

async function tokenFor(tenant) {
  return new SignJWT({ read: ["products/"], filter: FILTERS.get(tenant) })
    .setProtectedHeader({ alg: "EdDSA", kid: KEY_ID })
    .setIssuer(USER)
    .setSubject(tenant)
    .setExpirationTime("15m")
    .sign(await signingKey());
}

/** Anybody may be any tenant here. A real backend checks a password, and keeps a session that cannot be forged. */
function tenantOf(request) {
  const name = /(?:^|; )shop-tenant=(\w+)/.exec(request.headers.cookie ?? "")?.[1];
  return FILTERS.has(name) ? name : undefined;
}

async function respond(request, response) {
  const send = (status, body, type = "text/plain") =>
    response.writeHead(status, { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" }).end(body);
  const { pathname } = new URL(request.url, "http://shop");
  const tenant = tenantOf(request);
  if (pathname === "/sign-in" && request.method === "POST") {
    const name = new URLSearchParams(await text(request)).get("tenant");
    const cookie = `shop-tenant=${FILTERS.has(name) ? name : ""}; HttpOnly; SameSite=Strict`;
    return response.writeHead(303, { "set-cookie": cookie, location: "/" }).end();
  }
  if (pathname === "/session")
    return send(200, JSON.stringify({ nodes: TROUPE_NODES, tenants: [...FILTERS.keys()], tenant }), "application/json");
  if (pathname === "/token") return tenant ? send(200, await tokenFor(tenant)) : send(401, "Please sign in.");

  const path = pathname === "/" ? "/index.html" : pathname;
  const isOfPage = /^\/(?:index\.html$|shop\.mjs$|node_modules\/)/.test(path);
  const file = isOfPage && (await readFile(new URL(`.${path}`, import.meta.url)).catch(() => undefined));
  return file ? send(200, file, TYPES[extname(path)]) : send(404, "There is no such file.");
}

createServer((request, response) => {
  respond(request, response).catch((error) => response.writeHead(500).end(error.message));
}).listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://localhost:${PORT}`));
