// Each search is a step in the browser's history, but not each key that is pressed.

import { useMemo } from "preact/hooks";
import { link, type Route } from "../lib/route";

type Parameters = Route["parameters"];

/** Those of the address that people type. */
const TYPED = ["q", "filter", "prefix", "boost", "near", "radius", "box", "ranges", "facet_query"];
/** These follow from the others. */
const DERIVED = ["offered", "page", "distant", "like"];

/** Returns the function that puts the next search into the address, without telling useRoute. */
export function useHistory(route: Route): (before: Parameters, next: Parameters) => void {
  return useMemo(() => {
    let typing: { name: string; grows: boolean } | undefined;
    return (before, next) => {
      const address = link("search", next);
      if (address === link("search", before)) return;
      const changed = Object.keys({ ...before, ...next }).filter((one) => (before[one] ?? "") !== (next[one] ?? ""));
      const name = changed.every((one) => TYPED.includes(one) || DERIVED.includes(one))
        ? changed.find((one) => TYPED.includes(one))
        : undefined;
      const [old, now] = [before[name ?? ""] ?? "", next[name ?? ""] ?? ""];
      const grows = name === "ranges" ? now.length > old.length : now.startsWith(old);
      // Deleting or replacing what was typed begins the next search.
      const goesOn = name !== undefined && typing?.name === name && (grows || !typing.grows);
      typing = name === undefined ? undefined : { name, grows: grows || !old.startsWith(now) };
      history[goesOn ? "replaceState" : "pushState"](null, "", address);
    };
  }, [route]);
}
