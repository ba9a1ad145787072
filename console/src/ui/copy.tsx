// Commands and code to take away.

import { useEffect, useRef, useState } from "preact/hooks";
import type { Action } from "../node/actions";
import { type Language, snippet } from "../node/snippets";
import { useSession } from "../node/session";
import { Button, Segments } from "./controls";
import { Dialog } from "./dialog";

export function Copyable({ text }: { text: string }) {
  const element = useRef<HTMLPreElement>(null);
  const [outcome, setOutcome] = useState("");
  useEffect(() => setOutcome(""), [text]);
  const select = () => {
    if (element.current) getSelection()?.selectAllChildren(element.current);
    setOutcome("Selected: press Ctrl+C");
  };
  const copy = () => {
    // Pages on plain HTTP have no clipboard, except on localhost.
    if (isSecureContext) navigator.clipboard.writeText(text).then(() => setOutcome("Copied"), select);
    else select();
  };
  return (
    <div class="copyable">
      <pre ref={element} tabIndex={0}>
        {text}
      </pre>
      <span role="status">{outcome}</span>
      <Button look="quiet" icon="copy" label="Copy" onClick={copy} />
    </div>
  );
}

const LANGUAGES: Record<Language, string> = { curl: "curl", python: "Python", javascript: "JavaScript" };
let lastLanguage: Language = "curl";

export function Snippet({ action }: { action: Action }) {
  const [language, setLanguage] = useState(lastLanguage);
  const withToken = useSession((now) => now.token !== null);
  const choose = (chosen: Language) => setLanguage((lastLanguage = chosen));
  return (
    <div class="stack">
      <Segments label="Language" value={language} options={LANGUAGES} onChange={choose} />
      <Copyable text={snippet(action, language, withToken)} />
    </div>
  );
}

/** `action` is called when the dialog opens. A string says why there is none. */
export function CopyAsCode({ action }: { action: () => Action | string }) {
  const [shown, setShown] = useState<Action | string | null>(null);
  return (
    <>
      <Button look="quiet" icon="code" onClick={() => setShown(action())}>
        Copy as code
      </Button>
      {shown !== null && (
        <Dialog title="Copy as code" onClose={() => setShown(null)}>
          {typeof shown === "string" ? <p>{shown}</p> : <Snippet action={shown} />}
        </Dialog>
      )}
    </>
  );
}
