// Servers that answer as a test says, for the faults of nodes, proxies and networks.

import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";

/** Gives each request to the next of `steps`, and all further ones to the last. Ends with the test `t`. */
export async function scripted(t, ...steps) {
  const requests = [];
  const server = createServer(async (request, response) => {
    if (request.url === "/healthz") return made.frozen || response.end();
    const seen = { method: request.method, url: request.url, headers: request.headers, body: await buffer(request) };
    requests.push(seen);
    await steps[Math.min(requests.length, steps.length) - 1](response, seen);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = () => {
    server.close();
    server.closeAllConnections();
  };
  const made = { address: `127.0.0.1:${server.address().port}`, requests, frozen: false, stop };
  t.after(stop);
  return made;
}

export const json =
  (body, status = 200, headers = {}) =>
  (response) =>
    response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(body));
export const problem = (status, name, seconds = 0) =>
  json({ type: `urn:troupe:problem:${name}`, detail: name }, status, { "retry-after": String(seconds) });
export const drop = (response) => response.destroy();
export const hang = () => undefined;

/** Passes the request on to a real node. With `lose` its answer does not arrive. */
export const forward =
  (address, { lose = false } = {}) =>
  async (response, { method, url, headers, body }) => {
    const passed = Object.entries(headers).filter(([name]) => !["connection", "content-length", "host"].includes(name));
    const answer = await fetch(`http://${address}${url}`, {
      method,
      headers: passed,
      body: body.length > 0 ? body : null,
    });
    const bytes = Buffer.from(await answer.arrayBuffer());
    if (lose) response.destroy();
    else response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(bytes);
  };
