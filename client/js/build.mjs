// Compiles src/ into dist/, as ES modules and as CommonJS. Fetches the compiler if it is missing.

import { execFileSync, execSync } from "node:child_process";
import { copyFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

process.chdir(fileURLToPath(new URL(".", import.meta.url)));
// The standard output of `npm pack` is the name of the package.
const quiet = { stdio: ["ignore", 2, 2] };
const compiler = "node_modules/typescript/bin/tsc";
const compile = (...options) => execFileSync(process.execPath, [compiler, ...options], quiet);

if (!existsSync(compiler))
  execSync("npm ci --include=dev --dry-run=false --ignore-scripts --no-audit --no-fund", quiet);
rmSync("dist", { recursive: true, force: true });
compile();
compile("--module", "commonjs", "--moduleResolution", "node10", "--outDir", "dist/cjs", "--noCheck");
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
copyFileSync("../../LICENSE", "dist/LICENSE");
