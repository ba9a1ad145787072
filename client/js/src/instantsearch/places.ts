// Algolia's geo search: its parameters, and the attribute `_geoloc` of hits.

import type { Box, Near, SearchParameters } from "../search.js";
import type { Warn } from "./warnings.js";

type Degrees = string | readonly number[] | readonly (readonly number[])[];

export interface GeoParameters {
  /** "48.14, 11.58" */
  aroundLatLng?: string | undefined;
  /** Metres. */
  aroundRadius?: number | "all" | undefined;
  insideBoundingBox?: Degrees | null | undefined;
  /** These three only cause a warning. */
  insidePolygon?: Degrees | undefined;
  aroundLatLngViaIP?: boolean | undefined;
  aroundPrecision?: unknown;
}

interface Point {
  lat: number;
  lng: number;
}

function numberOf(given: unknown): number {
  return typeof given === "number" || (typeof given === "string" && given.trim()) ? Number(given) : NaN;
}

function degreesOf(given: Degrees): number[] {
  return (typeof given === "string" ? given.replace(/[[\]]/g, "").split(",") : given.flat()).map(numberOf);
}

function nearOf(given: string, field: string | undefined, warn: Warn): Near | undefined {
  const [lat = NaN, lng = NaN, ...others] = degreesOf(given);
  if (Math.abs(lat) <= 90 && Number.isFinite(lng) && others.length === 0) return { field, lat, lng };
  warn('aroundLatLng is ignored: it must be a latitude and a longitude, as in "48.14, 11.58"');
  return undefined;
}

function boxOf(given: Degrees, field: string | undefined, warn: Warn): Box | undefined {
  const [lat1 = NaN, lng1 = NaN, lat2 = NaN, lng2 = NaN, ...others] = degreesOf(given);
  if (!(Math.abs(lat1) <= 90 && Math.abs(lat2) <= 90 && Number.isFinite(lng1 + lng2)) || others.length > 0) {
    warn("insideBoundingBox is ignored: it must be one box, with the latitudes and longitudes of two corners");
    return undefined;
  }
  // The geoSearch widget writes the north-eastern corner first, which tells whether its map shows the date line.
  if (typeof given === "string" && lat1 > lat2) return { field, south: lat2, west: lng2, north: lat1, east: lng1 };
  const [south, north] = [Math.min(lat1, lat2), Math.max(lat1, lat2)];
  return { field, south, west: Math.min(lng1, lng2), north, east: Math.max(lng1, lng2) };
}

export function placeOf(
  params: GeoParameters,
  field: string | undefined,
  warn: Warn,
): Pick<SearchParameters, "near" | "box" | "sort"> {
  const { aroundLatLng, aroundRadius, insideBoundingBox } = params;
  if (params.insidePolygon?.length) warn("insidePolygon is ignored: use insideBoundingBox");
  if (params.aroundLatLngViaIP && !aroundLatLng) warn("aroundLatLngViaIP is ignored: use aroundLatLng");
  if (params.aroundPrecision) warn("aroundPrecision is ignored: hits are ordered by the exact distance");
  const near = aroundLatLng ? nearOf(aroundLatLng, field, warn) : undefined;
  const box = insideBoundingBox?.length ? boxOf(insideBoundingBox, field, warn) : undefined;
  // As with Algolia a box replaces the circle, or a map that was moved out of it would stay empty.
  if (box) return { box, ...(near && { near }) };
  if (!near) return {};
  return { near: { ...near, radius: aroundRadius === "all" ? undefined : aroundRadius }, sort: "@distance,@score" };
}

export function hasPlace({ aroundLatLng, insideBoundingBox }: GeoParameters): boolean {
  return Boolean(aroundLatLng) || Boolean(insideBoundingBox?.length);
}

export function withoutPlace<Params extends GeoParameters>(params: Params): Params {
  return { ...params, aroundLatLng: undefined, insideBoundingBox: undefined };
}

/** The field of the values that an attribute of hits comes from. */
export function fieldOf(attribute: string, geoField: string | undefined): string {
  return attribute === "_geoloc" ? (geoField ?? attribute) : attribute;
}

/** In any of the forms that nodes understand. */
function pointOf(value: object): Point | undefined {
  const { type, coordinates, lat, latitude, lng, lon, longitude } = value as Record<string, unknown>;
  const [x, y]: unknown[] =
    type === "Point" && Array.isArray(coordinates)
      ? (coordinates as unknown[])
      : [lng ?? lon ?? longitude, lat ?? latitude];
  const point = { lat: numberOf(y), lng: numberOf(x) };
  return Math.abs(point.lat) <= 90 && Math.abs(point.lng) <= 180 ? point : undefined;
}

/** The points of each field that has some, by its path. */
function collectPoints(value: unknown, path: string, into: Map<string, Point[]>): void {
  if (Array.isArray(value)) {
    for (const element of value) collectPoints(element, path, into);
  } else if (typeof value === "object" && value !== null) {
    const point = path ? pointOf(value) : undefined;
    if (!point)
      for (const [name, member] of Object.entries(value)) collectPoints(member, path ? `${path}.${name}` : name, into);
    else if (into.has(path)) into.get(path)?.push(point);
    else into.set(path, [point]);
  }
}

/** Without a `field`, of the only one that has points: the adapter does not know the settings of collections. */
export function geolocOf(value: unknown, field: string | undefined): { _geoloc?: Point | Point[] } {
  const found = new Map<string, Point[]>();
  collectPoints(value, "", found);
  const [only] = found.size === 1 ? found.values() : [];
  const [first, ...others] = (field === undefined ? only : found.get(field)) ?? [];
  return first ? { _geoloc: others.length > 0 ? [first, ...others] : first } : {};
}
