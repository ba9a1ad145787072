import { link } from "../lib/route";

const SECTIONS = {
  Search: { search: "Results", collections: "Collections", import: "Import" },
  Keys: { keys: "Browse", leases: "Leases and locks" },
};

export function SectionTabs({ of, page }: { of: keyof typeof SECTIONS; page: string }) {
  return (
    <nav class="tabs" aria-label={`Parts of ${of}`}>
      {Object.entries(SECTIONS[of]).map(([name, text]) => (
        <a key={name} href={link(name)} aria-current={name === page ? "page" : undefined}>
          {text}
        </a>
      ))}
    </nav>
  );
}
