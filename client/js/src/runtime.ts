// What differs between the `fetch` of Node.js, Bun, Deno and browsers.

const inBun = "Bun" in globalThis;
const inDeno = "Deno" in globalThis;

/** In a page or its worker. */
export function inBrowser(): boolean {
  return "location" in globalThis && !inDeno && !inBun;
}

/**
 * Bun and Deno send a request again when its connection closes. If they then find the node gone, they report a refused
 * connection for a write that it may have applied.
 */
export const resendsByItself = inBun || inDeno;

/** Keeps them from doing so: Bun by a connection of its own, and Deno by a body that can be read only once. */
export function sentOnce(init: RequestInit): RequestInit {
  if (inBun) return { ...init, keepalive: false };
  const body = new Blob(init.body ? [init.body as BlobPart] : []).stream();
  return { ...init, body, duplex: "half" } as RequestInit;
}

/** What Node gives as the cause of a failed `fetch`. Bun throws such an error itself. */
interface Cause {
  message?: string;
  code?: string;
  syscall?: string;
  errors?: Cause[];
}

function causeOf(error: unknown): Cause | undefined {
  const cause = ((error as { cause?: Cause } | undefined)?.cause ?? (inBun ? error : undefined)) as Cause | undefined;
  return cause?.errors?.[0] ?? cause; // one for each address of a name
}

/** "lost": the node may have got the request. "hopeless": not sent, and a retry would fail alike. */
export type FailureKind = "lost" | "not-sent" | "hopeless";

export function failureOf(error: unknown): { kind: FailureKind; message: string } {
  const cause = causeOf(error);
  const message = cause?.message ?? (error instanceof Error ? error.message : String(error));
  if (!cause && inBrowser())
    return { kind: "lost", message: `${message} (the node is down, or [http] cors_origins lacks this page)` };
  const ofDeno = /client error \(Connect\): (.*)/.exec(message)?.[1];
  if (ofDeno) return { kind: /certificate|corrupt message/.test(ofDeno) ? "hopeless" : "not-sent", message: ofDeno };
  const { code = "", syscall = "" } = cause ?? {};
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY|WRONG_VERSION/.test(code) || message === "bad port")
    return { kind: "hopeless", message };
  const notSent = /^(?:connect|getaddrinfo)$/.test(syscall) || /^(?:UND_ERR_CONNECT_TIMEOUT|ConnectionRefused)$/.test(code);
  return { kind: notSent ? "not-sent" : "lost", message };
}
