// The settings of a collection as the texts of a form, and back. Saving replaces all of them, so each must survive.

import { fromWire, toWire } from "../lib/bytes";
import { keysAsText, keysIn, listAsText, listIn } from "../lib/lists";
import type { Collection, CollectionSettings } from "../node/documents";

export interface RuleForm {
  query: string;
  contains: boolean;
  pin: string;
  hide: string;
}

export function formOf(old: Collection | undefined) {
  return {
    name: old?.name ?? "",
    prefix: old ? keysAsText([fromWire(old.prefix)]) : "",
    index: old?.index ?? true,
    fields: listAsText(old?.fields ?? [], ","),
    embed: old?.embed !== false,
    embedded: listAsText(Array.isArray(old?.embed) ? old.embed : [], ","),
    source: old?.client_vectors ? "clients" : old?.model ? "named" : "cluster",
    model: old?.model ?? "",
    dimension: String(old?.client_vectors?.dimension ?? ""),
    metric: old?.client_vectors?.metric ?? "cosine",
    language: old?.language ?? "",
    synonyms: listAsText(old?.synonyms ?? [], "\n"),
    tieBreak: old?.tie_break ?? "",
    geo: listAsText(old?.geo ?? [], ","),
    html: listAsText(old?.html ?? [], ","),
    htmlText: old?.html_text ?? false,
    infix: listAsText(old?.infix ?? [], ","),
    boost: listAsText(old?.boost ?? [], "\n"),
    collation: old?.collation ?? "",
    rules: (old?.rules ?? []).map((rule): RuleForm => ({
      ...rule,
      pin: keysAsText(rule.pin.map(fromWire)),
      hide: keysAsText(rule.hide.map(fromWire)),
    })),
  };
}

export type Form = ReturnType<typeof formOf>;

function modelOf({ source, model, dimension, metric }: Form, old: Collection | undefined) {
  if (source === "clients") return { client_vectors: { dimension: Number(dimension), metric } };
  if (source === "named") return { model: model.trim() };
  return (old?.model ?? old?.client_vectors) ? { model: null } : {};
}

export function settingsOf(form: Form, old: Collection | undefined): CollectionSettings {
  const embedded = listIn(form.embedded, ",");
  return {
    prefix: toWire(keysIn(form.prefix)[0] ?? (old?.prefix === "" ? "" : `${form.name}/`)),
    index: form.index,
    fields: listIn(form.fields, ","),
    embed: form.embed && (embedded.length === 0 || embedded),
    ...modelOf(form, old),
    language: form.language.trim() || null,
    synonyms: listIn(form.synonyms, "\n"),
    tie_break: form.tieBreak.trim() || null,
    geo: listIn(form.geo, ","),
    html: listIn(form.html, ","),
    html_text: form.htmlText,
    infix: listIn(form.infix, ","),
    boost: listIn(form.boost, "\n"),
    collation: form.collation.trim() || null,
    rules: form.rules
      .filter(({ query, pin, hide }) => query || pin || hide)
      .map((rule) => ({ ...rule, pin: keysIn(rule.pin).map(toWire), hide: keysIn(rule.hide).map(toWire) })),
  };
}
