// POST /v1/import. The client is not used: it would hold the file in memory, and give up after seconds.

import { parseKeepingValues } from "../lib/json";
import type { Imported, Suggestion } from "./documents";
import { Failure, NODE_URL, sentence } from "./send";
import { refused, session } from "./session";

export type Parameter = [name: string, value: string];

interface Question {
  text: string;
  choices: Suggestion[];
}

/** The node names the parameters with which it could read the file. */
export class Unreadable extends Failure {
  readonly suggestions: Suggestion[];
  /** None if the file is at fault. */
  readonly questions: Question[];

  constructor(message: string, { suggestions = [], questions = [] }: Problem) {
    super("refused", message, "bad-file");
    this.suggestions = suggestions;
    this.questions = questions;
  }
}

interface Problem {
  type: string;
  detail: string;
  suggestions?: Suggestion[];
  questions?: Question[];
}

/** The name tells more than the type: browsers on Windows call a CSV file an Excel workbook. */
function extensionOf({ name }: File): Parameter[] {
  const extension = /\.(\w+?)(?:\.(?:gz|zst|xz|bz2))?$/i.exec(name)?.[1];
  return extension ? [["extension", extension]] : [];
}

function failureIn(status: number, answer: Problem, fileName: string): Failure {
  const { type, detail } = answer;
  const problem = type.slice(type.lastIndexOf(":") + 1);
  const message = detail.startsWith("the body") ? `${fileName}${detail.slice("the body".length)}.` : sentence(detail);
  if (problem === "bad-file") return new Unreadable(message, answer);
  if (problem === "import-incomplete") return new Failure("incomplete", message, problem);
  if (problem === "outcome-unknown") return new Failure("unknown", message, problem);
  if (status === 401) refused();
  const kind = status === 401 ? "signed-out" : status === 403 ? "forbidden" : status === 503 ? "busy" : "refused";
  return new Failure(kind, message, problem);
}

export async function upload(
  file: File,
  parameters: Parameter[],
  write: boolean,
  signal?: AbortSignal,
): Promise<Imported> {
  const query = new URLSearchParams([...parameters, ...extensionOf(file), ["dry_run", String(!write)]]);
  const { token } = session.state;
  const headers = {
    "Content-Type": "application/octet-stream",
    ...(token && { Authorization: `Bearer ${token.secret}` }),
  };
  const lost = (why: string) =>
    write
      ? new Failure("unknown", `${why} Some records may be written. Importing the file again does no harm.`)
      : new Failure("refused", why);
  const response = await fetch(`${NODE_URL}/v1/import?${query.toString()}`, {
    method: "POST",
    headers,
    body: file,
    signal,
  }).catch(() => {
    throw lost("The upload was cut off. The file may be too large, or may have changed since you chose it.");
  });
  if (response.ok) {
    const text = await response.text();
    // Only the values of records stay JSON text, and not those of suggestions.
    return { ...(JSON.parse(text) as Imported), first: (parseKeepingValues(text) as Imported).first };
  }
  if (response.headers.get("Content-Type") !== "application/problem+json")
    throw lost(`A proxy answered with status ${response.status}; it may limit the size or the time of an upload.`);
  throw failureIn(response.status, (await response.json()) as Problem, file.name);
}
