// Saves the values of a prefix or of a search as a file.

import { useMemo, useState } from "preact/hooks";
import { download } from "../lib/download";
import { counted } from "../lib/format";
import { useOnRemoval, useTask } from "../node/hooks";
import { Failure } from "../node/send";
import { Button, Segments, submitting } from "../ui/controls";
import { Dialog } from "../ui/dialog";
import { Failed, toast } from "../ui/feedback";
import { csvLines, dumpLine, type Exported } from "./formats";

const FORMATS = { jsonl: "JSON Lines", csv: "CSV" };
/** The file is made in the browser's memory. */
const CHARACTERS_MAX = 200_000_000;
const CHARACTERS_OF_ENVELOPE = 200;

interface Props {
  /** Of the file, without its extension. */
  name: string;
  what: string;
  /** What to do about a file that is too large for a browser. */
  ifTooLarge: string;
  pages: (signal: AbortSignal) => AsyncIterable<Exported[]>;
  onClose: () => void;
}

export function ExportDialog({ name, what, ifTooLarge, pages, onClose }: Props) {
  const [format, setFormat] = useState<keyof typeof FORMATS>("jsonl");
  const [read, setRead] = useState(0);
  const task = useTask();
  const request = useMemo(() => new AbortController(), []);
  useOnRemoval(() => request.abort());
  const save = async () => {
    const items: Exported[] = [];
    let characters = 0;
    for await (const page of pages(request.signal)) {
      for (const item of page) characters += item.value.length + CHARACTERS_OF_ENVELOPE;
      if (characters > CHARACTERS_MAX)
        throw new Failure("refused", `This is more than 200 MB. ${ifTooLarge}`);
      setRead(items.push(...page));
    }
    download(
      `${name.replace(/[^\w.-]+/g, "-").replace(/^-|-$/g, "") || "troupe"}.${format}`,
      format === "csv" ? csvLines(items) : items.map(dumpLine),
    );
    toast(`${counted(items.length, "value was", "values were")} exported.`);
    onClose();
  };
  return (
    <Dialog title="Export" onClose={onClose}>
      <form class="stack" onSubmit={submitting(() => task.run(save))}>
        <p>{what}</p>
        <Segments label="Format" value={format} options={FORMATS} onChange={setFormat} />
        <p class="muted">
          {format === "csv"
            ? "For spreadsheets, and for an import. Text that would become a formula or a number gets an apostrophe in front."
            : "An import stores the same keys and values again, without leases and vectors."}
        </p>
        <Failed failure={task.failure} />
        <div class="row">
          <span class="muted grow" role="status">
            {task.busy && `${counted(read, "value")} read…`}
          </span>
          <Button onClick={onClose}>Cancel</Button>
          <Button look="primary" disabled={task.busy}>
            Export
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
