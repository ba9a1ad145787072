// A dialog that changes a collection, and asks before that drops the vectors of clients or exposes keys.

import { useState } from "preact/hooks";
import type { Action, Confirmation } from "../node/actions";
import { failureOf } from "../node/send";
import { ActionDialog, type ActionDialogProps } from "../ui/action_dialog";
import { Check } from "../ui/controls";
import { Notice } from "../ui/feedback";

const QUESTIONS: { flag: Confirmation; warning: string; answer: string }[] = [
  {
    flag: "drop_vectors",
    warning: "This drops vectors that only your application can store again.",
    answer: "Drop the vectors",
  },
  {
    flag: "expose_keys",
    warning: "Keys that this collection keeps from the index or the model will be searched like all others.",
    answer: "Expose the keys",
  },
];

interface Props extends Omit<ActionDialogProps<unknown>, "action"> {
  action: (confirmed: Confirmation[]) => Action;
  /** What it is known to need. Otherwise the node's refusal tells. */
  known?: Record<Confirmation, boolean>;
}

export function CollectionDialog({ action, known, disabled, children, ...rest }: Props) {
  // A question and its answer hold for one change, and not for what is typed after it.
  const change = JSON.stringify(action([]));
  const [refused, setRefused] = useState<Partial<Record<Confirmation, string>>>({});
  const [confirmed, setConfirmed] = useState<Partial<Record<Confirmation, string>>>({});
  const asked = QUESTIONS.filter(({ flag }) => known?.[flag] || refused[flag] === change);
  const agreed = asked.map(({ flag }) => flag).filter((flag) => confirmed[flag] === change);
  const onFailure = (error: unknown) => {
    const needed = QUESTIONS.find(({ flag }) => failureOf(error).message.includes(`${flag}=true`));
    if (!needed) throw error;
    setRefused({ ...refused, [needed.flag]: change });
  };
  const waits = agreed.length < asked.length;
  return (
    <ActionDialog {...rest} action={action(agreed)} disabled={disabled || waits} onFailure={onFailure}>
      {children}
      {asked.map(({ flag, warning, answer }) => (
        <Notice key={flag} tone="warn" title={warning}>
          <Check
            checked={agreed.includes(flag)}
            onChange={(on) => setConfirmed({ ...confirmed, [flag]: on ? change : "" })}
          >
            {answer}
          </Check>
        </Notice>
      ))}
    </ActionDialog>
  );
}
