// Light or dark: as the system says, until the user chooses.

import { Store } from "../lib/store";

const THEME_ITEM = "troupe.theme";
const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

export const theme = new Store({ dark: false });

function apply(): void {
  const chosen = localStorage.getItem(THEME_ITEM);
  const dark = chosen ? chosen === "dark" : systemIsDark.matches;
  document.documentElement.dataset["theme"] = dark ? "dark" : "light";
  theme.update({ dark });
}

export function toggleTheme(): void {
  const dark = !theme.state.dark;
  if (dark === systemIsDark.matches) localStorage.removeItem(THEME_ITEM);
  else localStorage.setItem(THEME_ITEM, dark ? "dark" : "light");
  apply();
}

systemIsDark.addEventListener("change", apply);
apply();
