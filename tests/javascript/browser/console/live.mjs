// The page Live.

import assert from "node:assert/strict";
import { button, field, hasTexts, isAccessible, sees } from "./visit.mjs";

const keys = (page) => page.getByRole("listitem").getByRole("link");
const state = (page, word) => page.getByRole("status").getByText(word, { exact: true }).waitFor();

export async function pauseWithoutGap(visit) {
  const page = await visit.open("n2", "live?prefix=feed/");
  await state(page, "Live");
  await visit.put("feed/1", { n: 1 });
  await visit.put("other", "elsewhere");
  await hasTexts(keys(page), ["feed/1"]);
  await button(page, "Pause").click();
  await state(page, "Paused");
  await visit.put("feed/2", { n: 2 });
  await visit.request("DELETE", "/v1/kv?key=feed/1");
  await visit.put("feed/3", { n: 3 }, { query: "&ttl=1ms" });
  assert.equal(await keys(page).count(), 1);
  await button(page, "Resume").click();
  await hasTexts(page.locator("li .badge"), ["Expired", "Created", "Deleted", "Created", "Created"]);
  await hasTexts(keys(page), ["feed/3", "feed/3", "feed/1", "feed/2", "feed/1"]);
  await page.getByRole("listitem").first().getByRole("button").click();
  await sees(page.locator("del"), '"n": 3');
  await isAccessible(page);

  await field(page, "Filter").fill("n>1");
  await button(page, "Watch").click();
  await button(page, "Show the last 20 revisions").click();
  await hasTexts(keys(page), ["feed/3", "feed/3", "feed/2"]);
  await button(page, "Clear").click();
  await visit.request("POST", "/v1/bulk", {
    items: Array.from({ length: 300 }, (_, n) => ({ key: `feed/n${n}`, value: { n } })),
  });
  await sees(page, "298 changes, the last 200 shown");
  assert.equal(await keys(page).count(), 200);
}

export async function failover(visit) {
  const [leader, follower] = await visit.roles();
  const page = await visit.open(follower, "live?prefix=failover/");
  const onLeader = await visit.open(leader, "cluster");
  await state(page, "Live");
  await sees(onLeader, "The cluster is healthy");
  await visit.put("failover/1", "before");
  await visit.control("kill", leader);
  await visit.put("failover/2", "after");
  await hasTexts(keys(page), ["failover/2", "failover/1"]);

  await sees(onLeader, `Node ${leader} is stopped, or cannot be reached.`);
  await onLeader.getByRole("link", { name: `Continue on ${follower}` }).click();
  await sees(onLeader, `Node ${leader} is unreachable, and one more failure stops the cluster.`);
  await sees(onLeader, "Start each stopped node again");
  await hasTexts(onLeader.locator("a.health"), ["Cluster degraded"]);
  await isAccessible(onLeader);
  await visit.control("start", leader);
  await sees(onLeader, "The cluster is healthy");
  await onLeader.getByRole("img", { name: /Leader changes in the last hour: [1-9]/ }).waitFor();
}
