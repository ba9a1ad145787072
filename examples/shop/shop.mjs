// With a bundler: import { Client } from "troupe", and { createSearchClient } from "troupe/instantsearch".
import { Client } from "./node_modules/troupe/dist/esm/index.js";
import { createSearchClient } from "./node_modules/troupe/dist/esm/instantsearch/index.js";

const { instantsearch } = window;
const { widgets } = instantsearch;

async function fromBackend(path) {
  const answer = await fetch(path);
  if (!answer.ok) throw new Error(await answer.text());
  return answer;
}

const { nodes, tenants, tenant } = await (await fromBackend("/session")).json();
// The client asks for a token when it needs one. Without a token, the page works only while access control is off.
const token = tenant ? async () => (await fromBackend("/token")).text() : undefined;
const db = new Client(nodes, { token, timeout: "3s" });

const account = document.querySelector("#account");
const button = (value, textContent) =>
  Object.assign(document.createElement("button"), { name: "tenant", value, textContent });
if (tenant) account.append(`Signed in as ${tenant}`, button("", "Sign out"));
else account.append(...tenants.map((name) => button(name, `Sign in as ${name}`)));

const fields = ["name^3", "brand", "category", "description"];
const byWords = createSearchClient(db, { fields });
// Every product is a little similar to every query, so without a minimum even nonsense would find some.
const alsoByMeaning = createSearchClient(db, { fields, mode: "hybrid", minSimilarity: "auto" });
const meaning = document.querySelector("#meaning");
const chosen = () => (meaning.checked ? alsoByMeaning : byWords);

const search = instantsearch({
  indexName: "products", // the keys under products/
  searchClient: {
    search: (requests) => chosen().search(requests),
    searchForFacetValues: (requests) => chosen().searchForFacetValues(requests),
  },
  routing: true,
  future: { preserveSharedStateOnUnmount: true },
});

const product = (hit, { html, components }) => html`
  <h3>${components.Highlight({ hit, attribute: "name" })}</h3>
  <p>${components.Highlight({ hit, attribute: "description" })}</p>
  <p>
    <b class="price">${Number(hit.price).toFixed(2)}</b> · ${components.Highlight({ hit, attribute: "brand" })} · ★
    ${hit.rating}
  </p>
`;

search.addWidgets([
  widgets.configure({ hitsPerPage: 12 }),
  widgets.searchBox({ container: "#search", placeholder: "Search products", autofocus: true }),
  widgets.refinementList({ container: "#category", attribute: "category" }),
  widgets.refinementList({ container: "#brand", attribute: "brand", limit: 6, showMore: true, searchable: true }),
  widgets.rangeInput({ container: "#price", attribute: "price" }),
  widgets.toggleRefinement({ container: "#stock", attribute: "in_stock", templates: { labelText: () => "In stock" } }),
  widgets.stats({ container: "#stats" }),
  widgets.sortBy({
    container: "#sort",
    items: [
      { label: "Best match", value: "products" },
      { label: "Lowest price", value: "products:price" },
      { label: "Highest price", value: "products:price:desc" },
      { label: "Best rated", value: "products:rating:desc,price" },
    ],
  }),
  widgets.hits({ container: "#hits", templates: { item: product } }),
  widgets.pagination({ container: "#pages" }),
]);

const notice = document.querySelector("#error");
search.on("render", () => (notice.textContent = search.error?.message ?? ""));
search.on("error", ({ error }) => (notice.textContent = error.message));
meaning.addEventListener("change", () => search.helper.setPage(0).search());
search.start();
