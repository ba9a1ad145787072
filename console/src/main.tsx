import "uplot/dist/uPlot.min.css";
import "./styles/base.css";
import "./styles/parts.css";
import "./styles/pages.css";

import { render } from "preact";
import { App } from "./app";
import { startMonitor } from "./node/monitor";

const root = document.getElementById("app");
if (root) render(<App />, root);
startMonitor();
