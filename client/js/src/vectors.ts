// Vectors in requests and answers: lists of numbers, or the base64 of little-endian float32.

import { InvalidRequest } from "./errors.js";
import { base64Of, bytesFromJson } from "./values.js";

export type Vector = ArrayLike<number>;
/** Of a value: one, or up to 64, of which the nearest counts. */
export type Vectors = Vector | readonly Vector[];
export type WireVector = number[] | { base64: string };

/** Fewer numbers gain nothing from base64. */
const PACKED_MIN = 16;

function vectorInJson(vector: Vector, packedMin: number): WireVector {
  if (!(vector?.length >= packedMin)) return Array.from(vector ?? []);
  const view = new DataView(new ArrayBuffer(4 * vector.length));
  for (let at = 0; at < vector.length; at++) {
    const number = vector[at];
    // As a list it is refused with its cause.
    if (typeof number !== "number" || !Number.isFinite(Math.fround(number))) return Array.from(vector);
    view.setFloat32(4 * at, number, true);
  }
  return base64Of(new Uint8Array(view.buffer));
}

const areSeveral = (given: Vectors): given is readonly Vector[] => typeof given[0] === "object" && given[0] !== null;

/** The members of a write. */
export function vectorsInJson(given: Vectors): { vector: WireVector | undefined; further_vectors?: WireVector[] } {
  const all = areSeveral(given) ? given : [given];
  const [vector, ...further] = all.map((one) => vectorInJson(one, all.length > 1 ? 1 : PACKED_MIN));
  return { vector, ...(further.length > 0 && { further_vectors: further }) };
}

export function queryVectorInJson(given: Vector): WireVector | undefined {
  const { vector, further_vectors } = vectorsInJson(given);
  if (further_vectors) throw new InvalidRequest("a search takes one vector");
  return vector;
}

export function vectorFromJson(shown: WireVector): Float32Array {
  if (Array.isArray(shown)) return Float32Array.from(shown, Number);
  const view = new DataView((bytesFromJson(shown) as Uint8Array).buffer);
  return new Float32Array(view.byteLength / 4).map((_, at) => view.getFloat32(4 * at, true));
}
