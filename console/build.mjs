// usage: node console/build.mjs FOLDER
// Builds the files that the server embeds (net/rest/console_embedded.cpp.in). Writes nothing but FOLDER, so the
// source tree may be read-only; that is why there is no configuration file, which Vite would compile in place.

import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "vite";

if (process.argv.length !== 3) throw new Error("usage: node console/build.mjs FOLDER");
const root = import.meta.dirname;
const out = resolve(process.argv[2]);

await build({
  root,
  configFile: false,
  envDir: false,
  base: "./", // a proxy may put the node under a path
  logLevel: "warn",
  css: { postcss: {} },
  resolve: { alias: { troupe: join(root, "../client/js/src/index.ts") } },
  build: {
    outDir: out,
    emptyOutDir: false,
    target: "es2025",
    modulePreload: false,
    rolldownOptions: { output: { entryFileNames: "console.js", assetFileNames: "console[extname]" } },
  },
});

for (const name of ["console.js", "console.css"]) {
  writeFileSync(join(out, `${name}.gz`), gzipSync(readFileSync(join(out, name)), { level: 9 }));
}
copyFileSync(join(root, "../examples/products.csv"), join(out, "products.csv"));
const licence = (name) => `${name}\n\n${readFileSync(join(root, "node_modules", name, "LICENSE"), "utf8")}`;
writeFileSync(join(out, "licenses.txt"), ["preact", "uplot"].map(licence).join("\n\n"));
