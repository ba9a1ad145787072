import { chromium } from "playwright-core";

// Without them Chromium asks for updates and more on the internet.
const quiet = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"];
// Each new window would load its address bar as two web pages, which doubles the CPU time of a short visit.
const costly = "WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess";
// Our --disable-features replaces that of Playwright, which relies on these.
const ofPlaywright = [
  "AvoidUnnecessaryBeforeUnloadCheckSync,BoundaryEventDispatchTracksNodeRemoval,DestroyProfileOnBrowserClose",
  "DialMediaRouteProvider,GlobalMediaControls,HttpsUpgrades,LensOverlay,MediaRouter,OptimizationHints,PaintHolding",
  "RenderDocument,ThirdPartyStoragePartitioning,Translate",
].join();
// A visit is too short to repay the optimising compiler, and nobody watches it scroll.
const cheap = ["--disable-gpu", "--disable-smooth-scrolling", "--js-flags=--no-turbofan"];

export function launch(executablePath) {
  const args = [...cheap, "--disable-quic", ...quiet, `--disable-features=${costly},${ofPlaywright}`];
  return chromium.launch({ executablePath, args });
}
