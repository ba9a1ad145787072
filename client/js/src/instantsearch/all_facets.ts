// What `facets: ["*"]` stands for. Nodes can count any field, so a sample of the values has to tell.

import type { Hit } from "../search.js";
import { mapLeaves } from "./hits.js";

export const SAMPLE_SIZE = 100;
/** In a smaller sample, the values of a good facet may all differ too. */
const TELLING_SAMPLE = 20;
const LABEL_LENGTH_MAX = 100;

/** Numbers, and labels that repeat. The fields with the fewest different values come first. */
export function facetsIn(sample: readonly Hit[]): string[] {
  const fields = new Map<string, unknown[]>();
  for (const { value, mediaType } of sample)
    mapLeaves(mediaType === "application/json" ? value : null, (leaf, field) => {
      if (field && leaf !== null && !fields.get(field)?.push(leaf)) fields.set(field, [leaf]);
    });
  return [...fields]
    .map(([field, values]) => ({ field, values, different: new Set(values).size }))
    .filter(({ values, different }) => {
      if (values.some((one) => typeof one === "string" && one.length > LABEL_LENGTH_MAX)) return false;
      return typeof values[0] === "number" || values.length < TELLING_SAMPLE || different < values.length;
    })
    .sort((a, b) => a.different - b.different)
    .map(({ field }) => field);
}
