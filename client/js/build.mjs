// Compiles src/ into dist/, as ES modules, which `require` loads too. Fetches the compiler if it is missing.

import { execFileSync, execSync } from "node:child_process";
import { copyFileSync, cpSync, existsSync, rmSync, writeFileSync } from "node:fs";

process.chdir(import.meta.dirname);
// The standard output of `npm pack` is the name of the package.
const quiet = { stdio: ["ignore", 2, 2] };
const compiler = "node_modules/typescript/bin/tsc";

if (!existsSync(compiler))
  execSync("npm ci --include=dev --dry-run=false --ignore-scripts --no-audit --no-fund", quiet);
rmSync("dist", { recursive: true, force: true });
execFileSync(process.execPath, [compiler], quiet);
// With `"module": "node16"` or `"node18"`, TypeScript lets CommonJS files import only declarations of their own kind.
cpSync("dist/esm", "dist/cjs", { recursive: true, filter: (path) => !path.endsWith(".js") });
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
copyFileSync("../../LICENSE", "dist/LICENSE");
