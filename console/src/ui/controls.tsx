// Buttons and fields.

import type { ComponentChildren, TargetedEvent } from "preact";
import { useId } from "preact/hooks";
import { Icon, type IconName } from "./icon";

interface ButtonProps {
  children?: ComponentChildren;
  look?: "primary" | "danger" | "quiet";
  icon?: IconName;
  /** Its name, if the text is missing or says too little. */
  label?: string;
  /** Without it the button submits its form. */
  onClick?: () => void;
  disabled?: boolean;
}

export function Button({ children, look, icon, label, onClick, disabled }: ButtonProps) {
  return (
    <button
      type={onClick ? "button" : "submit"}
      class={`button ${look ?? ""} ${children ? "" : "square"}`}
      aria-label={label}
      title={children ? undefined : label}
      disabled={disabled}
      onClick={onClick}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

export function FileButton({ look, onChoose }: { look?: "primary"; onChoose: (file: File | undefined) => void }) {
  return (
    <label class={`button ${look ?? ""}`}>
      Choose a file
      <input type="file" class="unseen" onChange={(event) => onChoose(event.currentTarget.files?.[0])} />
    </label>
  );
}

interface ChoiceProps<T extends string> {
  label: string;
  value: T;
  options: Partial<Record<T, string>>;
  onChange: (value: T) => void;
}

/** One of a few, all in view. */
export function Segments<T extends string>({ label, value, options, onChange }: ChoiceProps<T>) {
  const name = useId();
  return (
    <div class="segments" role="radiogroup" aria-label={label}>
      {(Object.keys(options) as T[]).map((option) => (
        <label key={option}>
          <input type="radio" name={name} checked={option === value} onChange={() => onChange(option)} />
          <span>{options[option]}</span>
        </label>
      ))}
    </div>
  );
}

interface SelectProps<T extends string> extends Omit<ChoiceProps<T>, "options"> {
  options: [value: T, text: string][];
  inline?: boolean;
}

export function Select<T extends string>({ label, value, options, onChange, inline }: SelectProps<T>) {
  const id = useId();
  return (
    <div class={inline ? "field inline" : "field"}>
      <label for={id}>{label}</label>
      <select id={id} value={value} onChange={(event) => onChange(event.currentTarget.value as T)}>
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

interface FieldProps {
  label: string;
  value: string;
  onInput: (value: string) => void;
  hint?: string;
  placeholder?: string;
  /** More than one line. */
  rows?: number;
  type?: "password";
  autocomplete?: string;
  required?: boolean;
  readOnly?: boolean;
  autofocus?: boolean;
}

export function Field({ label, hint, onInput, rows, type, ...rest }: FieldProps) {
  const id = useId();
  const common = {
    id,
    autocomplete: "off",
    autocapitalize: "off" as const,
    spellcheck: false,
    "aria-describedby": hint && `${id}-hint`,
    onInput: (event: TargetedEvent<HTMLInputElement | HTMLTextAreaElement>) => onInput(event.currentTarget.value),
    ...rest,
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {rows ? <textarea rows={rows} {...common} /> : <input {...(type ? { type } : { type: "text" })} {...common} />}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

interface CheckProps {
  children: ComponentChildren;
  checked: boolean;
  onChange: (checked: boolean) => void;
}

export function Check({ children, checked, onChange }: CheckProps) {
  return (
    <label class="check">
      <input type="checkbox" checked={checked} onChange={(event) => onChange(event.currentTarget.checked)} />
      {children}
    </label>
  );
}

export const toggled = <T,>(list: T[], item: T, on: boolean): T[] =>
  on ? [...list, item] : list.filter((one) => one !== item);

export const submitting = (handle: () => void) => (event: Event) => {
  event.preventDefault();
  event.stopPropagation();
  handle();
};
