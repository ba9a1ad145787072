// A file that is dropped on any page goes to the import.

import { useLayoutEffect, useState } from "preact/hooks";
import { allowLeaving, go, mayLeave } from "../lib/route";
import { Store } from "../lib/store";
import { Empty, toast } from "../ui/feedback";

/** `number` tells a file from the same one chosen again. */
export const chosenFile = new Store<{ file?: File; number: number }>({ number: 0 });

export const chooseFile = (file: File | undefined): void =>
  chosenFile.update({ file, number: chosenFile.state.number + 1 });

function open(files: FileList): void {
  if (files.length !== 1) return toast("Drop one file at a time.");
  const file = files[0];
  if (!mayLeave()) return;
  allowLeaving();
  chooseFile(file);
  go("import");
}

export function FileDrop() {
  const [hovering, setHovering] = useState(false);
  useLayoutEffect(() => {
    const follow = (event: DragEvent) => {
      const { type, dataTransfer, relatedTarget } = event;
      if (!dataTransfer?.types.includes("Files")) return;
      event.preventDefault(); // or the browser shows the file in place of the console
      // What is typed in a dialog would be lost.
      const accepts = !document.querySelector("dialog[open]");
      dataTransfer.dropEffect = accepts ? "copy" : "none";
      setHovering(accepts && (type === "dragover" || relatedTarget !== null));
      if (accepts && type === "drop") open(dataTransfer.files);
    };
    const listening = new AbortController();
    for (const type of ["dragover", "dragleave", "drop"] as const)
      addEventListener(type, follow, { signal: listening.signal });
    return () => listening.abort();
  }, []);
  return hovering ? (
    <div class="dropping">
      <Empty icon="file" title="Drop the file to import it">
        <p>You see it before anything is stored.</p>
      </Empty>
    </div>
  ) : null;
}
