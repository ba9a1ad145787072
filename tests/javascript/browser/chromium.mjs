import { chromium } from "playwright-core";

// Without them Chromium asks for updates and more on the internet.
const quiet = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];
// A visit is too short to repay the optimising compiler, and nobody watches it scroll.
const cheap = ["--disable-gpu", "--disable-smooth-scrolling", "--js-flags=--no-turbofan"];

export function launch(executablePath) {
  const args = [...cheap, "--disable-quic", ...quiet];
  return chromium.launch({ executablePath, args });
}
