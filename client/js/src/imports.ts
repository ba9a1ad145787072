// Imports of files, which a node reads.

import { InvalidRequest } from "./errors.js";
import { camelCased, snakeCased } from "./json.js";
import { type CallOptions, listOf } from "./options.js";
import { type Query, targetOf } from "./protocol.js";
import type { Transport } from "./transport.js";
import { bytesFromJson, type Key, type WireBytes } from "./values.js";

/** The content, or a `Blob` or `File`. A name helps to detect the format. */
export type ImportSource = Uint8Array | { readonly name?: string; arrayBuffer(): Promise<ArrayBuffer> };

/** The parameters of POST /v1/import, in camel case. */
export interface ImportOptions extends CallOptions {
  prefix?: Key | undefined;
  /** It is created if it does not exist. */
  collection?: string | undefined;
  /** Only check the file. */
  dryRun?: boolean | undefined;
  keyField?: string | undefined;
  rowNumbers?: boolean | undefined;
  /** Such as "zip=text". */
  type?: readonly string[] | undefined;
  /** Such as "at=lat,lng". */
  point?: readonly string[] | undefined;
  /** Overwrite stored records, whatever they lose. */
  replace?: boolean | undefined;
  /** Update only the fields that the file has. */
  merge?: boolean | undefined;
  /** Also delete the keys with the prefix that the file lacks. */
  sync?: boolean | undefined;
  maxDeletes?: number | undefined;
  /** What becomes of the vectors that clients have stored for values which the import changes. */
  vector?: "keep" | "drop" | undefined;
  format?: "csv" | "tsv" | "xlsx" | "json" | "jsonl" | "dump" | undefined;
  extension?: string | undefined;
  encoding?: string | undefined;
  delimiter?: string | undefined;
  headerLine?: number | undefined;
  headerRows?: number | undefined;
  columns?: readonly string[] | undefined;
  member?: string | undefined;
  sheet?: string | number | undefined;
  records?: string | undefined;
}

export interface ImportResult {
  written: number;
  /** The records of the file. */
  items: number;
  prefix: Key;
  /** Of the last write. */
  revision?: number;
  format: string;
  keyField?: string;
  /** The type of each column. */
  columns?: Record<string, string>;
  /** Of a dry run: five records. */
  first?: Record<string, unknown>[];
  sync?: Record<"created" | "updated" | "unchanged" | "deleted" | "kept", number>;
  warnings: string[];
  /** The report has further members for some formats. */
  [other: string]: unknown;
}

type WireReport = Pick<ImportResult, "written" | "columns" | "first"> & { prefix: WireBytes };

/** Other names are passed on, and the node refuses those that it does not know. */
function importTarget(name: string, { type = [], point = [], columns, ...others }: ImportOptions): string {
  if (columns && listOf("columns", columns).some((one) => one.includes(",")))
    throw new InvalidRequest("a name in columns cannot have a comma");
  const extension = others.extension ?? /\.(\w+?)(?:\.(?:gz|zst|xz|bz2))?$/i.exec(name)?.[1];
  const queries: Query[] = [
    { ...(snakeCased(others) as Query), signal: undefined, extension, columns: columns?.join() },
    ...listOf("type", type).map((one) => ({ type: one })),
    ...listOf("point", point).map((one) => ({ point: one })),
  ];
  return queries.reduce(targetOf, "/v1/import");
}

/** @internal */
export async function importFile(
  transport: Transport,
  file: ImportSource,
  options: ImportOptions,
): Promise<ImportResult> {
  const isBytes = file instanceof Uint8Array;
  if (!isBytes && typeof (file as Partial<Blob> | undefined)?.arrayBuffer !== "function")
    throw new InvalidRequest("a file is a Uint8Array, a Blob or a File; for a path give await readFile(path)");
  const request = {
    method: "POST",
    target: importTarget(isBytes ? "" : (file.name ?? ""), options),
    // A copy, because a retry must send the same bytes.
    body: isBytes ? new Uint8Array(file) : new Uint8Array(await file.arrayBuffer()),
    headers: { "content-type": "application/octet-stream" },
    write: !options.dryRun,
    // One node gets the whole time, since the next one would have to begin again.
    waits: transport.settings.timeout,
  };
  const { prefix, columns, first, ...others } = await transport.json<WireReport>(request, options, "written");
  // The names in these are the user's.
  const own = { ...(columns && { columns }), ...(first && { first }) };
  return { ...(camelCased(others) as ImportResult), prefix: bytesFromJson(prefix), ...own };
}
