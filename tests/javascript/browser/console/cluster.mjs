// The page Cluster, and how outages look.

import assert from "node:assert/strict";
import { button, eventually, field, hasTexts, isAccessible, link, sees } from "./visit.mjs";

export async function followerShowsAllNodes(visit) {
  const [, follower] = await visit.roles();
  const page = await visit.open(follower, "cluster");
  await sees(page, "The cluster is healthy: 3 of 3 voters are up");
  await eventually(async () => {
    const rows = await page.locator("tbody tr").allInnerTexts();
    assert.equal(rows.length, 3);
    assert.equal(rows.filter((row) => row.includes("leader")).length, 1);
    for (const row of rows)
      assert.match(row, /ok\s+\d+ entries\s+[\d.,]+ \wiB free\s+[\d.,]+ \w+\s+[\d.,]+ \wiB of [\d.,]+ \wiB\s[^]*other [\d.,]+ \wiB(\svalues on disk[^]*misses)?\s+\d+\.\d+/);
  });
  await page.getByRole("img", { name: /Sync time, ms in the last hour: last p99/ }).waitFor();
  assert.equal(await page.locator("canvas").count(), 4);
  await isAccessible(page);
}

/** Only n1 and n2 have started. */
export async function newClusterWaits(visit) {
  const page = await visit.open("n1", "search");
  await sees(page, "The cluster has not formed yet; n3 is missing.");
  await link(page, "See what to do").click();
  await sees(page, "A new cluster forms when all of its nodes have started");
  for (const [id, state] of Object.entries({ n1: "up", n2: "up", n3: "unreachable" }))
    await hasTexts(page.locator("tbody tr", { hasText: id }).locator("td:nth-child(3)"), [state]);
}

export async function slowNode(visit) {
  const [, follower] = await visit.roles();
  await visit.put("slow", "worth the wait");
  const page = await visit.open(follower, "keys");
  await page.getByRole("treeitem", { name: "slow" }).waitFor();
  await visit.control("freeze", follower);
  await page.getByRole("treeitem", { name: "slow" }).click();
  await sees(page, "The node is slow to respond");
  await sees(page, `Node ${follower} does not respond.`);
  await visit.control("thaw", follower);
  await sees(page, "worth the wait");
  await hasTexts(page.getByRole("alert"), []);
}

export async function lostQuorum(visit) {
  const [leader, survivor, other] = await visit.roles();
  await visit.put("quorum", "still readable");
  const page = await visit.open(survivor, "keys?key=quorum");
  await sees(page, "still readable");
  await visit.control("kill", leader);
  await visit.control("kill", other);
  await sees(page, "The cluster has lost its quorum");
  await page.reload();
  await sees(page, "still readable");
  await button(page, "Edit").click();
  await field(page, "Value").fill("written later");
  await button(page, "Save").click();
  await sees(page, "The cluster has no leader.");

  const status = await visit.open(survivor, "cluster");
  await sees(status, "The cluster has no quorum and refuses writes");
  await sees(status, `cannot reach nodes ${[leader, other].sort().join(" and ")}.`);
  await visit.control("start", leader);
  await visit.control("start", other);
  await link(page, `Node ${survivor} healthy`).waitFor();
  await button(page, "Save").click();
  await sees(page, "Saved at revision");
  assert.equal(await visit.text("quorum"), "written later");
}
