// The choice of an encoding for a file that is not UTF-8, with its text in each of them.

import { useLoad } from "../node/hooks";
import { Button } from "../ui/controls";
import { Notice } from "../ui/feedback";

const ENCODINGS = {
  "windows-1252": "Western European, as Excel saves it",
  "windows-1250": "Central European",
  "windows-1251": "Cyrillic",
  "windows-1254": "Turkish",
  macintosh: "Older Macs",
  shift_jis: "Japanese",
  gbk: "Chinese",
};
const SEARCHED_BYTES = 8 << 20;
const BYTES_BEFORE = 20;
const SHOWN_BYTES = 70;

/** The bytes around the first one beyond ASCII. There are none for a compressed file. */
async function sampleOf(file: File): Promise<Uint8Array> {
  const bytes = new Uint8Array(await file.slice(0, SEARCHED_BYTES).arrayBuffer());
  const first = bytes.findIndex((byte) => byte > 0x7f);
  if (first < 0 || bytes.includes(0)) return new Uint8Array();
  return bytes.subarray(Math.max(first - BYTES_BEFORE, bytes.lastIndexOf(0x0a, first) + 1)).subarray(0, SHOWN_BYTES);
}

export function EncodingChoice({ file, choose }: { file: File; choose: (encoding: string) => void }) {
  const sample = useLoad(() => sampleOf(file), [file]).data;
  return (
    <Notice tone="info" title="The file is not UTF-8. Choose the encoding in which its text looks right.">
      {Object.entries(ENCODINGS).map(([encoding, label]) => (
        <div key={encoding} class="row">
          <Button onClick={() => choose(encoding)}>{`${label} (${encoding})`}</Button>
          <span class="key">{new TextDecoder(encoding).decode(sample).replace(/\s+/g, " ")}</span>
        </div>
      ))}
    </Notice>
  );
}
