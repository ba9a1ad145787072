import { link } from "../lib/route";

export function SearchTabs({ page }: { page: "search" | "collections" }) {
  return (
    <nav class="tabs" aria-label="Search">
      <a href={link("search")} aria-current={page === "search" ? "page" : undefined}>
        Results
      </a>
      <a href={link("collections")} aria-current={page === "collections" ? "page" : undefined}>
        Collections
      </a>
    </nav>
  );
}
