// From a file to its search page.

import { useState } from "preact/hooks";
import { useTask } from "../node/hooks";
import { Failure } from "../node/send";
import { Button } from "../ui/controls";
import { Empty, Failed } from "../ui/feedback";
import { SectionTabs } from "../ui/tabs";
import { Review } from "./review";

const SAMPLE = "products.csv";

async function sample(): Promise<File> {
  const response = await fetch(SAMPLE);
  if (!response.ok) throw new Failure("refused", "The node did not send the sample.");
  return new File([await response.blob()], SAMPLE);
}

export function ImportPage() {
  const [chosen, setChosen] = useState<{ file: File; number: number }>();
  const [hovering, setHovering] = useState(false);
  const task = useTask();
  const choose = (file: File | undefined) => file && setChosen({ file, number: (chosen?.number ?? 0) + 1 });
  const onDragOver = (event: DragEvent) => {
    event.preventDefault();
    setHovering(true);
  };
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setHovering(false);
    choose(event.dataTransfer?.files[0]);
  };
  return (
    <>
      <SectionTabs of="Search" page="import" />
      <section
        class={hovering ? "card drop hovering" : "card drop"}
        aria-label="File"
        onDragOver={onDragOver}
        onDragLeave={() => setHovering(false)}
        onDrop={onDrop}
      >
        {chosen ? (
          <Review key={chosen.number} file={chosen.file} onCancel={() => setChosen(undefined)} />
        ) : (
          <Empty icon="file" title="Drop a file here">
            <p>
              CSV, an Excel workbook, JSON, JSON Lines or GeoJSON, also compressed. You see it before anything is
              stored.
            </p>
            <div class="row centred">
              <label class="button primary">
                Choose a file
                <input type="file" class="unseen" onChange={(event) => choose(event.currentTarget.files?.[0])} />
              </label>
              <Button onClick={() => task.run(async () => void choose(await sample()))}>Load the sample</Button>
            </div>
            <Failed failure={task.failure} />
          </Empty>
        )}
      </section>
    </>
  );
}
