// From a file to its search page.

import { useLayoutEffect } from "preact/hooks";
import { useStore } from "../lib/store";
import { useTask } from "../node/hooks";
import { Failure } from "../node/send";
import { Button, FileButton } from "../ui/controls";
import { Empty, Failed } from "../ui/feedback";
import { SectionTabs } from "../ui/tabs";
import { chooseFile, chosenFile } from "./drop";
import { Review } from "./review";

const SAMPLE = "products.csv";

async function sample(): Promise<File> {
  const response = await fetch(SAMPLE);
  if (!response.ok) throw new Failure("refused", "The node did not send the sample.");
  return new File([await response.blob()], SAMPLE);
}

export function ImportPage() {
  const { file, number } = useStore(chosenFile, (now) => now);
  useLayoutEffect(() => () => chooseFile(undefined), []);
  const task = useTask();
  return (
    <>
      <SectionTabs of="Search" page="import" />
      <section class="card drop" aria-label="File">
        {file ? (
          <Review key={number} file={file} onCancel={() => chooseFile(undefined)} />
        ) : (
          <Empty icon="file" title="Drop a file here, or on any page">
            <p>
              CSV, an Excel workbook, JSON, JSON Lines or GeoJSON, also compressed. You see it before anything is
              stored.
            </p>
            <div class="row centred">
              <FileButton look="primary" onChoose={chooseFile} />
              <Button onClick={() => task.run(async () => chooseFile(await sample()))}>Load the sample</Button>
            </div>
            <Failed failure={task.failure} />
          </Empty>
        )}
      </section>
    </>
  );
}
