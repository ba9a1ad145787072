// From the place that the user types to the parameters of a search.

import type { Search } from "../node/actions";

export interface Place {
  shape: "point" | "box";
  /** Empty: the collection's first. */
  field: string;
  point: string;
  radius: string;
  edges: string;
}

export const NOWHERE: Place = { shape: "point", field: "", point: "", radius: "", edges: "" };

/** None unless the text is `count` numbers. */
export function degreesIn(text: string, count: number): number[] {
  const parts = text.trim().split(/\s*,\s*|\s+/);
  return parts.length === count && parts.every((one) => /^[-+]?\d{1,9}(?:\.\d*)?$/.test(one)) ? parts.map(Number) : [];
}

export const isRadius = (text: string): boolean => /^\d+(?:\.\d*)?\s*(?:m|km|mi|ft)?$/i.test(text.trim());

/** What is only half typed is left out, so that no error flashes by. */
export function placeOf({ shape, point, radius, edges, ...place }: Place): Pick<Search, "near" | "box"> {
  const field = place.field || undefined;
  if (shape === "box") {
    const [south, west, north, east] = degreesIn(edges, 4);
    if (south === undefined || west === undefined || north === undefined || east === undefined) return {};
    return { box: { field, south, west, north, east } };
  }
  const [lat, lng] = degreesIn(point, 2);
  if (lat === undefined || lng === undefined) return {};
  return { near: { field, lat, lng, radius: isRadius(radius) ? radius.trim() : undefined } };
}
