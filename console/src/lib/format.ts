// Numbers and times for reading.

export const number = (value: number | bigint): string => value.toLocaleString("en-US");

/** `cut`: there are more. */
export const atLeast = (count: number, cut = false): string => number(count) + (cut ? "+" : "");

export const counted = (count: number, one: string, many = `${one}s`, cut = false): string =>
  `${atLeast(count, cut)} ${count === 1 && !cut ? one : many}`;

/** About three digits. */
export const rounded = (value: number): string =>
  number(Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3)));

export function size(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), units.length - 1);
  return `${rounded(bytes / 1024 ** power)} ${units[power] ?? ""}`;
}

export const distance = (metres: number): string =>
  metres < 999.5 ? `${Math.round(metres)} m` : `${rounded(metres / 1000)} km`;

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (seconds < 60) return `${seconds} s`;
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${number(Math.floor(hours / 24))} days`;
}

export const clock = (ms: number): string => new Date(ms).toLocaleTimeString("en-GB");

export const dateAndTime = (time: string): string =>
  new Date(time).toLocaleString("en-GB", { dateStyle: "medium", timeStyle: "short" });
