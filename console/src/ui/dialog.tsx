// Modal dialogs. The browser keeps the focus inside, and gives it back afterwards.

import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { Button } from "./controls";

interface DialogProps {
  title: string;
  /** Without it the dialog cannot be closed. */
  onClose?: () => void;
  children: ComponentChildren;
}

export function Dialog({ title, onClose, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  const closed = () => {
    if (!element.current?.isConnected) return; // it was removed, and not closed by the user
    if (onClose) onClose();
    else element.current.showModal();
  };
  return (
    <dialog ref={element} aria-labelledby={id} onClose={closed}>
      <div class="row">
        <h2 id={id} class="grow">
          {title}
        </h2>
        {onClose && <Button look="quiet" icon="close" label="Close" onClick={onClose} />}
      </div>
      {children}
    </dialog>
  );
}
