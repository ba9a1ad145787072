// A dialog that changes a collection, and asks before that drops the vectors of clients.

import { useState } from "preact/hooks";
import type { Action } from "../node/actions";
import { failureOf } from "../node/send";
import { ActionDialog, type ActionDialogProps } from "../ui/action_dialog";
import { Check } from "../ui/controls";
import { Notice } from "../ui/feedback";

interface Props extends Omit<ActionDialogProps<unknown>, "action"> {
  action: (dropVectors: boolean) => Action;
  /** It is known to drop vectors. Otherwise the node's refusal tells. */
  drops?: boolean;
}

export function CollectionDialog({ action, drops, disabled, children, ...rest }: Props) {
  // The question and its answer hold for one change, and not for what is typed after it.
  const change = JSON.stringify(action(false));
  const [refused, setRefused] = useState("");
  const [confirmed, setConfirmed] = useState("");
  const asks = drops || refused === change;
  const agreed = confirmed === change;
  const onFailure = (error: unknown) => {
    if (!failureOf(error).message.includes("drop_vectors=true")) throw error;
    setRefused(change);
  };
  return (
    <ActionDialog {...rest} action={action(agreed)} disabled={disabled || (asks && !agreed)} onFailure={onFailure}>
      {children}
      {asks && (
        <Notice tone="warn" title="This drops vectors that only your application can store again.">
          <Check checked={agreed} onChange={(on) => setConfirmed(on ? change : "")}>
            Drop the vectors
          </Check>
        </Notice>
      )}
    </ActionDialog>
  );
}
