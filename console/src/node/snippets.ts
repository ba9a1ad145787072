// An action as a command or a program that can be pasted and run. A token is read from the environment.

import { toText } from "../lib/bytes";
import type { Action } from "./actions";
import { isSafeToPaste, printf, pythonBytes, shellWord, stringLiteral } from "./quoting";
import { NODE_URL } from "./send";

export type Language = "curl" | "python" | "javascript";

/** Systems limit the arguments of a program, but not those of the shell's own printf. */
const ARGUMENT_BYTES_MAX = 30_000;

function curl({ method, target, headers = {}, body }: Action, withToken: boolean): string {
  const parts = [`curl ${method === "GET" ? "" : `-X ${method} `}${shellWord(NODE_URL + target)}`];
  if (withToken) parts.push('-H "Authorization: Bearer $TROUPE_TOKEN"');
  for (const [name, value] of Object.entries(headers)) parts.push(`-H ${shellWord(`${name}: ${value}`)}`);
  if (body === undefined) return parts.join(" \\\n  ");
  const text = toText(body);
  if (text !== null && body.length <= ARGUMENT_BYTES_MAX && isSafeToPaste(text)) return [...parts, `--data-raw ${shellWord(text)}`].join(" \\\n  ");
  return `${printf(body)} |\n${[...parts, "--data-binary @-"].join(" \\\n  ")}`;
}

/** For what the client has no method for. */
function pythonRequest({ method, target, headers = {}, body }: Action, withToken: boolean): string {
  const pairs = Object.entries(headers).map(([name, value]) => `${stringLiteral(name)}: ${stringLiteral(value)}`);
  if (withToken) pairs.push('"Authorization": "Bearer " + os.environ["TROUPE_TOKEN"]');
  const data = body === undefined ? "None" : pythonBytes(body);
  return `from urllib.request import Request, urlopen

headers = {${pairs.join(", ")}}
request = Request(${stringLiteral(NODE_URL + target)}, ${data}, headers, method="${method}")
print(urlopen(request).read().decode())`;
}

function python(action: Action, withToken: boolean): string {
  const imports = withToken ? "import os\n" : "";
  if (action.python === undefined) return imports + pythonRequest(action, withToken);
  const classes = new Set(["DatabaseClient", ...(action.python.match(/(?<=[=[])(?:Near|Box|Rule)(?=\()/g) ?? [])]);
  return `${imports}from troupe import ${[...classes].join(", ")}

db = DatabaseClient(${stringLiteral(NODE_URL)}${withToken ? ', token=os.environ["TROUPE_TOKEN"]' : ""})
${action.python}`;
}

function javascript(action: Action, withToken: boolean): string {
  const call = action.javascript ?? `await db.request("${action.method}", ${stringLiteral(action.target)});`;
  return `import { Client${call.includes("new Raw(") ? ", Raw" : ""} } from "troupe";

const db = new Client(${stringLiteral(NODE_URL)}${withToken ? ", { token: process.env.TROUPE_TOKEN }" : ""});
${call}`;
}

export function snippet(action: Action, language: Language, withToken: boolean): string {
  return { curl, python, javascript }[language](action.shownAs ?? action, withToken);
}
