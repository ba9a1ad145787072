// What can be done to all keys with a prefix.

import { useState } from "preact/hooks";
import { ExportDialog } from "../export/dialog";
import { type Bytes, shown } from "../lib/bytes";
import { link } from "../lib/route";
import { pagesOf } from "../node/pages";
import { mayWrite, useSession } from "../node/session";
import { Button } from "../ui/controls";
import { Empty } from "../ui/feedback";
import { MoveDialog, type Verb } from "./move_dialog";

export function PrefixActions({ prefix, onChanged }: { prefix: Bytes; onChanged: (next: Bytes) => void }) {
  const writable = useSession((now) => mayWrite(now.identity, prefix));
  const [open, setOpen] = useState<Verb | "Export" | null>(null);
  const verbs = ["Export", ...(prefix && writable ? (["Copy", "Rename", "Delete"] as const) : [])] as const;
  const close = () => setOpen(null);
  return (
    <Empty icon="keys" title={prefix ? shown(prefix) : "Choose a key"}>
      <p>
        {prefix
          ? "Choose a key, or work on all keys with this prefix."
          : "Its value and its earlier versions appear here. In the tree, the arrow keys move and Enter opens."}
      </p>
      <div class="row centred">
        {prefix && (
          <a class="button" href={link("search", { prefix })}>
            Search them
          </a>
        )}
        {verbs.map((verb) => (
          <Button key={verb} onClick={() => setOpen(verb)}>
            {verb} all
          </Button>
        ))}
      </div>
      {open === "Export" ? (
        <ExportDialog
          name={shown(prefix)}
          what={prefix ? `All keys with the prefix ${shown(prefix)}, at one revision.` : "All keys, at one revision."}
          ifTooLarge="Use troupe scan --json in a terminal."
          pages={(signal) => pagesOf(prefix, {}, signal)}
          onClose={close}
        />
      ) : (
        open && (
          <MoveDialog verb={open} from={prefix} isPrefix onDone={(to) => (close(), onChanged(to))} onClose={close} />
        )
      )}
    </Empty>
  );
}
