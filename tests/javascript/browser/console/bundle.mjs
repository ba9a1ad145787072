// Compiles TypeScript for Node.js with Rolldown, the bundler that Vite builds the console with.

import { createRequire } from "node:module";
import { join } from "node:path";

export const inCheckout = (path) => join(import.meta.dirname, "../../../..", path);

const { build } = createRequire(inCheckout("console/package.json"))("rolldown");

/** The address of one ES module that has the code of a file of the checkout, and of all that it imports. */
export async function bundled(path) {
  const resolve = { alias: { troupe: inCheckout("client/js/src/index.ts") } };
  const { output } = await build({ input: inCheckout(path), resolve, write: false });
  return `data:text/javascript;base64,${Buffer.from(output[0].code).toString("base64")}`;
}
