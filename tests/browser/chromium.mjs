import { chromium } from "playwright-core";

// Without them Chromium asks for updates and more on the internet.
const quiet = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];

export function launch(executablePath) {
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", ...quiet] });
}
