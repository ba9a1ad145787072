import "uplot/dist/uPlot.min.css";
import "./styles/base.css";
import "./styles/parts.css";
import "./styles/pages.css";
import "./styles/histogram.css";

import { options, render } from "preact";
import { App } from "./app";
import { startMonitor } from "./node/monitor";

// Effects run before the next event. After the next frame, a page that says "Paused" could still be listening.
options.requestAnimationFrame = (effects) => queueMicrotask(effects);

const root = document.getElementById("app");
if (root) render(<App />, root);
startMonitor();
