// Translates facet filters, numeric filters and optional filters into troupe's query language.

import { InvalidRequest } from "../errors.js";
import { quoted } from "../search.js";
import type { Conditions, InstantSearchParameters } from "./requests.js";

const BOOST_WEIGHT_MAX = 1000;
/** Of a facet filter whose field is not known, so many colons may end its name. */
const COLONS_MAX = 4;

/** InstantSearch knows only strings, so "2024" may have been a number. */
export function equality(field: string, value: string): string {
  const typed =
    /^(?:true|false|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?)$/.test(value) && Math.abs(Number(value)) !== Infinity;
  const spellings = typed ? [value, quoted(value)] : [quoted(value)];
  return `(${spellings.map((one) => `${quoted(field)}=${one}`).join(" OR ")})`;
}

/** A minus excludes the value. One that belongs to the value has a backslash before it. */
function signedEquality(field: string, value: string): string {
  return value.startsWith("-") ? `-${equality(field, value.slice(1))}` : equality(field, value.replace(/^\\-/, "-"));
}

/**
 * "brand:Acme". Both the field and the value may have colons. `known`: the facets of the page, which tell where the
 * field ends. Without one that fits, all readings count.
 */
export function facetCondition(condition: string, known: readonly string[]): string {
  const all = Array.from(condition.matchAll(/:/g), ({ index }) => condition.slice(0, index));
  if (all.length === 0) throw new InvalidRequest(`the facet filter "${condition}" is not of the form field:value`);
  const read = (field: string) => signedEquality(field, condition.slice(field.length + 1));
  const possible = all.slice(0, COLONS_MAX);
  const sure =
    all.filter((field) => known.includes(field)).at(-1) ?? possible.find((field) => condition[field.length + 1] === "-");
  if (sure !== undefined) return read(sure);
  return possible.length === 1 ? possible.map(read).join() : `(${possible.map(read).join(" OR ")})`;
}

export const tagCondition = (tag: string): string => signedEquality("_tags", tag);

/** One element of an array has to meet both bounds. */
export const range = (field: string, from: string, to: string): string => `(${quoted(field)}:[${from} TO ${to}])`;

const COMPARISON = /^(.*?)\s*([<>!]=|[<>=])\s*(-?[\d.]+(?:e[+-]?\d+)?)$/s;

/** "price>=10", or "price:10 TO 20" */
function numericCondition(condition: string): string {
  const [, ranged, from = "", to = ""] = /^(.*?)\s*:\s*([-+\d.e]+)\s+TO\s+([-+\d.e]+)$/s.exec(condition) ?? [];
  if (ranged !== undefined) return range(ranged, from, to);
  const [, field, sign = "", number = ""] = COMPARISON.exec(condition) ?? [];
  if (field === undefined)
    throw new InvalidRequest(`the numeric filter "${condition}" is not of the form field<number`);
  return quoted(field) + sign + number;
}

/** A slider sends its bounds apart, as "price>=10" and "price<=20". They become one range. */
export function numericConditions(given: Conditions | undefined): (string | string[])[] {
  const all = conditionsOf(given);
  const parts = all.map((one) => (typeof one === "string" ? COMPARISON.exec(one) : null));
  const bound = (field: string, sign: string) => parts.find((one) => one?.[1] === field && one[2] === sign);
  return all.flatMap((one, at): (string | string[])[] => {
    if (typeof one !== "string") return [one.map(numericCondition)];
    const field = parts[at]?.[1] ?? "";
    const [low, high] = [bound(field, ">="), bound(field, "<=")];
    if (!low || !high || (parts[at] !== low && parts[at] !== high)) return [numericCondition(one)];
    return parts[at] === low ? [range(field, low[3] ?? "", high[3] ?? "")] : [];
  });
}

const leavesOf = (given: Conditions): string[] => (typeof given === "string" ? [given] : given.flatMap(leavesOf));

export function conditionsOf(given: Conditions | undefined, translate = (one: string) => one): (string | string[])[] {
  const all = typeof given === "string" ? [given] : (given ?? []);
  return all
    .filter((one) => one.length > 0)
    .map((one) => (typeof one === "string" ? translate(one) : leavesOf(one).map(translate)));
}

/** Of optional filters of which only the best that holds counts. Each multiplies the score by 1 more than its own. */
function boostsOf(filters: readonly string[], known: readonly string[]): string[] {
  const scored = filters.map((filter) => {
    const [, condition = "", score = "1"] = /^(.*?)(?:<score=(\d+)>)?$/s.exec(filter) ?? [];
    return { condition: facetCondition(condition, known), weight: Math.min(Number(score) + 1, BOOST_WEIGHT_MAX) };
  });
  return [...new Set(scored.map(({ weight }) => weight))].map((weight) => {
    const equal = scored.filter((one) => one.weight === weight).map(({ condition }) => condition);
    const better = scored.filter((one) => one.weight > weight).map(({ condition }) => ` -(${condition})`);
    return `(${equal.join(" OR ")})${better.join("")}^${weight}`;
  });
}

export function optionalBoosts(params: InstantSearchParameters, known: readonly string[]): string[] {
  const { optionalFilters, sumOrFiltersScores } = params;
  const all = conditionsOf(optionalFilters);
  return (sumOrFiltersScores ? all.flat() : all).flatMap((one) => boostsOf([one].flat(), known));
}
