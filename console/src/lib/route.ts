// The page and its parameters are in the fragment of the address, so a link opens the same view on any node.

import { useLayoutEffect, useState } from "preact/hooks";
import { type Bytes, percentDecode, percentEncode } from "./bytes";

export interface Route {
  page: string;
  parameters: Partial<Record<string, Bytes>>;
}

function current(): Route {
  const [page = "", query = ""] = location.hash.replace(/^#\/?/, "").split("?");
  const pairs = query.split("&").map((pair): [string, Bytes] => {
    const [name = "", ...value] = pair.split("=");
    return [name, percentDecode(value.join("="))];
  });
  return { page, parameters: Object.fromEntries(pairs) };
}

export function link(page: string, parameters: Route["parameters"] = {}): string {
  const pairs = Object.entries(parameters).flatMap(([name, value]) => (value ? `${name}=${percentEncode(value)}` : []));
  return `#/${page}${pairs.length > 0 ? "?" : ""}${pairs.join("&")}`;
}

export function go(page: string, parameters: Route["parameters"] = {}): void {
  location.hash = link(page, parameters);
}

/** Changes the address without a step in the browser's history, and without telling useRoute. */
export function remember(page: string, parameters: Route["parameters"]): void {
  history.replaceState(null, "", link(page, parameters));
}

/** The console of another member. One that listens on all addresses is taken to be on this host. */
export function linkToNode(address: string, fragment: string): string {
  const there = address.replace(/^(?:0\.0\.0\.0|\[::\])(?=:)/, location.hostname);
  return `${location.protocol}//${there}/console/${fragment}`;
}

let unsaved = false;

/** While `changed`, leaving the view needs a confirmation. */
export function useLeaveWarning(changed: boolean): void {
  useLayoutEffect(() => {
    if (!changed) return;
    const warn = (event: Event) => event.preventDefault();
    unsaved = true;
    addEventListener("beforeunload", warn);
    return () => {
      unsaved = false;
      removeEventListener("beforeunload", warn);
    };
  }, [changed]);
}

export function allowLeaving(): void {
  unsaved = false;
}

export const mayLeave = (): boolean => !unsaved || confirm("Discard your changes?");

export function useRoute(): Route {
  const [route, setRoute] = useState(current);
  useLayoutEffect(() => {
    const follow = (event: HashChangeEvent) => {
      if (mayLeave()) setRoute(current());
      else history.pushState(null, "", event.oldURL);
    };
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}
