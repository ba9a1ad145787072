// The dialog with the settings of a collection.

import { useState } from "preact/hooks";
import * as actions from "../node/actions";
import type { Collection } from "../node/documents";
import { Button, Check, Field, Select } from "../ui/controls";
import { isTaken, Notice, Taken } from "../ui/feedback";
import { CollectionDialog } from "./collection_dialog";
import { type Form, formOf, type RuleForm, settingsOf } from "./settings_form";

const NEW_RULE: RuleForm = { query: "", contains: false, pin: "", hide: "" };
const SOURCES = Object.entries({ cluster: "The cluster's model", named: "Another model", clients: "Clients" });
const METRICS = Object.entries({ cosine: "Cosine", inner_product: "Inner product", l2: "Euclidean distance" });
/** How a node warns that it has left keys out. */
const KEYS_WITHHELD = "rules: the keys that you may not read";

function Rules({ rules, onChange }: { rules: RuleForm[]; onChange: (rules: RuleForm[]) => void }) {
  const fieldsOf = (rule: RuleForm, at: number) => {
    const change = (changes: Partial<RuleForm>) =>
      onChange(rules.map((one) => (one === rule ? { ...one, ...changes } : one)));
    return (
      <fieldset key={at} class="stack rule" aria-label={`Rule ${at + 1}`}>
        <div class="row fields nowrap">
          <Field label="Query" value={rule.query} onInput={(query) => change({ query })} />
          <Button label={`Remove rule ${at + 1}`} onClick={() => onChange(rules.filter((one) => one !== rule))}>
            Remove
          </Button>
        </div>
        <Check checked={rule.contains} onChange={(contains) => change({ contains })}>
          Also queries that contain it
        </Check>
        <div class="sides">
          <Field label="Keys to pin" rows={2} value={rule.pin} onInput={(pin) => change({ pin })} />
          <Field label="Keys to hide" rows={2} value={rule.hide} onInput={(hide) => change({ hide })} />
        </div>
      </fieldset>
    );
  };
  return (
    <>
      {rules.map(fieldsOf)}
      <div class="row nowrap">
        <Button icon="plus" onClick={() => onChange([...rules, { ...NEW_RULE }])}>
          Add a rule
        </Button>
        <small>A rule puts keys first for a query, or hides them. Write one whole key on each line.</small>
      </div>
    </>
  );
}

function VectorFields({ form, change }: { form: Form; change: (changes: Partial<Form>) => void }) {
  const text = (name: "model" | "dimension" | "embedded") => ({
    value: form[name],
    onInput: (value: string) => change({ [name]: value }),
  });
  return (
    <div class="sides">
      <Select label="Vectors from" value={form.source} options={SOURCES} onChange={(source) => change({ source })} />
      {form.source === "named" && (
        <Field label="Model" required placeholder="Its name in [embedding.models]" {...text("model")} />
      )}
      {form.source === "clients" ? (
        <>
          <Field label="Dimension" required {...text("dimension")} />
          <Select label="Metric" value={form.metric} options={METRICS} onChange={(metric) => change({ metric })} />
        </>
      ) : (
        <Field label="Fields to embed" placeholder="All" {...text("embedded")} />
      )}
    </div>
  );
}

const isTuned = ({ geo, html, htmlText, infix, boost, collation, rules }: Form) =>
  htmlText || [geo, html, infix, boost, collation, rules].some((one) => one.length > 0);

interface SettingsProps {
  old: Collection | undefined;
  all: Collection[];
  onDone: () => void;
  onClose: () => void;
}

export function Settings({ old, all, onDone, onClose }: SettingsProps) {
  const [form, setForm] = useState(() => formOf(old));
  const [unfolded, setUnfolded] = useState(isTuned(form));
  const settings = settingsOf(form, old);
  const incomplete = old?.warnings?.some((warning) => warning.startsWith(KEYS_WITHHELD));
  const text = (name: Exclude<keyof Form, "index" | "embed" | "htmlText" | "rules">) => ({
    value: form[name],
    onInput: (value: string) => setForm({ ...form, [name]: value }),
  });
  return (
    <CollectionDialog
      title={old ? `Collection ${old.name}` : "New collection"}
      verb="Save"
      disabled={incomplete || (!old && isTaken(form.name, all))}
      action={(confirmed) => actions.ifStill(old, actions.putCollection(form.name, settings, confirmed))}
      onDone={onDone}
      onClose={onClose}
    >
      {old?.warnings?.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} />
      ))}
      <div class="row fields">
        {!old && <Field label="Name" required autofocus {...text("name")} />}
        <Field label="Prefix" placeholder={`${form.name || "name"}/`} {...text("prefix")} />
      </div>
      {!old && <Taken name={form.name} taken={all} />}
      <Check checked={form.index} onChange={(index) => setForm({ ...form, index })}>
        Its values can be searched
      </Check>
      <Field
        label="Searched fields"
        placeholder="All"
        hint="Comma-separated, with optional weights: title^3, description"
        {...text("fields")}
      />
      <Check checked={form.embed} onChange={(embed) => setForm({ ...form, embed })}>
        Also by meaning
      </Check>
      {form.embed && <VectorFields form={form} change={(changes) => setForm({ ...form, ...changes })} />}
      <div class="row fields">
        <Field label="Language" placeholder="Cluster default" {...text("language")} />
        <Field label="Order of equal scores" placeholder="rating:desc" {...text("tieBreak")} />
      </div>
      <Field label="Synonyms" rows={3} hint="One group on each line: tv, television" {...text("synonyms")} />
      <button type="button" class="expander" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
        Places, boosts, rules and more
      </button>
      {unfolded && (
        <>
          <div class="sides">
            <Field label="Fields with points" placeholder="None" {...text("geo")} />
            <Field label="Fields with HTML" placeholder="None" {...text("html")} />
            <Field label="Fields searched for parts of words" placeholder="None" {...text("infix")} />
            <Field label="Alphabetical order" placeholder="By bytes, or a language: en" {...text("collation")} />
          </div>
          <Check checked={form.htmlText} onChange={(htmlText) => setForm({ ...form, htmlText })}>
            Text values are HTML pages
          </Check>
          <Field
            label="Boosts"
            rows={2}
            hint="One on each line: in_stock=true^2, sold^1.5, or added~30d^2 for newer first"
            {...text("boost")}
          />
          <Rules rules={form.rules} onChange={(rules) => setForm({ ...form, rules })} />
        </>
      )}
      {incomplete && (
        <Notice tone="warn" title="You cannot save these settings.">
          <p>That would remove the keys that you may not read from the rules. Ask somebody who may read them all.</p>
        </Notice>
      )}
    </CollectionDialog>
  );
}
