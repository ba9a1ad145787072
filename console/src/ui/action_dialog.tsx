// A dialog that ends in one request: a confirmation, or a small form.

import type { ComponentChildren } from "preact";
import type { Action } from "../node/actions";
import { useTask } from "../node/hooks";
import { ask } from "../node/send";
import { session } from "../node/session";
import { Button, submitting } from "./controls";
import { CopyAsCode } from "./copy";
import { Dialog } from "./dialog";
import { Failed, Slow } from "./feedback";

export interface ActionDialogProps<Answer> {
  title: string;
  /** Of the button. */
  verb: string;
  danger?: boolean;
  disabled?: boolean;
  action: Action;
  onDone: (answer: Answer) => void | Promise<void>;
  /** Throws what the dialog is to show. */
  onFailure?: (error: unknown) => void;
  onClose: () => void;
  children: ComponentChildren;
}

export function ActionDialog<Answer>(props: ActionDialogProps<Answer>) {
  const { title, verb, danger, disabled, action, onDone, onFailure, onClose, children } = props;
  const task = useTask();
  const submit = () =>
    task.run(async () => {
      session.update({ submitting: true });
      await ask<Answer>(action)
        .then(onDone, onFailure)
        .finally(() => session.update({ submitting: false }));
    });
  return (
    <Dialog title={title} onClose={onClose}>
      <form class="stack" onSubmit={submitting(submit)}>
        {children}
        <Failed failure={task.failure} />
        <Slow waiting={task.busy} />
        <div class="row">
          <CopyAsCode action={() => action} />
          <span class="grow" />
          <Button onClick={onClose}>Cancel</Button>
          <Button look={danger ? "danger" : "primary"} disabled={task.busy || disabled}>
            {verb}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
