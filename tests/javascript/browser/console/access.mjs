// The page Access. The cluster is closed afterwards.

import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import {
  button,
  chooseFile,
  confirm,
  dialog,
  eventually,
  field,
  hasTexts,
  isAccessible,
  link,
  radio,
  region,
  searchBox,
  sees,
} from "./visit.mjs";

const PASSWORD = "a long enough password";

async function signIn(page, user, password = PASSWORD) {
  await field(dialog(page), "User").fill(user);
  await dialog(page).locator("[type=password]").fill(password);
  await button(dialog(page), "Sign in").click();
}

async function makeTill(page) {
  await button(page, "New role").click();
  await field(dialog(page), "Name").fill("reader");
  await field(page, "Prefixes to read").fill("help/");
  await isAccessible(page);
  await confirm(page, "Save");
  await sees(region(page, "Roles"), "help/");
  await button(page, "New user").click();
  await field(dialog(page), "Name").fill("till");
  await dialog(page).getByRole("checkbox", { name: "reader" }).check();
  await confirm(page, "Save");
  await sees(region(page, "Users"), "till");
  await button(page, "New token").click();
  await field(dialog(page), "User").selectOption("till");
  await field(dialog(page), "Name").fill("shop");
  await button(dialog(page), "Create").click();
  const token = await page.getByText(/^troupe_/).textContent();
  await confirm(page, "Close");
  return token;
}

async function keepsTheRangesOfARole(visit, page) {
  await sees(region(page, "Roles"), "keys from a to before n, the key x");
  await button(page, "Edit role ranged").click();
  await dialog(page).getByRole("checkbox", { name: "May read the key x" }).uncheck();
  await confirm(page, "Save");
  const { roles } = (await visit.request("GET", "/v1/roles")).json();
  assert.deepEqual(roles.find((role) => role.name === "ranged").read_ranges, [{ start: "a", end: "n" }]);
}

async function worksWithinRanges(visit, admin) {
  visit.token = JSON.parse(await admin.evaluate(() => sessionStorage.getItem("troupe.token"))).secret;
  const ranges = [{ start: "help/p", end: "help/s" }];
  await visit.request("PUT", "/v1/roles/ranged", { read_ranges: ranges, write_ranges: ranges });
  await visit.request("PUT", "/v1/users/ranger", { roles: ["ranged"], password: PASSWORD });
  const page = await visit.open("n2", "keys?key=help/password");
  await signIn(page, "ranger");
  await sees(page, "keys from help/p to before help/s");
  await button(page, "Edit").waitFor();
  await button(page, "New key").waitFor();
}

/** A look at the node that is refused between the two steps must not ask the user to sign in. */
async function savesAndSignsIn(page) {
  const login = new Promise((resolve) => page.route("**/v1/login", resolve, { times: 1 }));
  const refusal = page.waitForResponse((response) => response.status() === 401);
  await button(dialog(page), "Save").click();
  await refusal;
  await assert.rejects(page.getByRole("dialog", { name: "Sign in" }).waitFor({ timeout: 1000 }));
  await (await login).continue();
  await hasTexts(page.getByRole("dialog"), []);
}

export async function usersRolesAndTokens(visit) {
  const ranges = [
    { start: "a", end: "n" },
    { start: "x", end: "x\0" },
  ];
  await visit.request("PUT", "/v1/roles/ranged", { read_ranges: ranges });
  const admin = await visit.open("n1", "access");
  await sees(admin, "This cluster is open");
  await keepsTheRangesOfARole(visit, admin);
  await button(admin, "Create an administrator").click();
  await field(dialog(admin), "Name").fill("ada");
  await field(dialog(admin), "Password").fill(PASSWORD);
  await sees(admin, "This turns access control on");
  await admin.getByRole("dialog").getByRole("button", { name: "Copy as code" }).click();
  assert.ok(!(await dialog(admin).locator("pre").textContent()).includes(PASSWORD));
  await admin.keyboard.press("Escape");
  await savesAndSignsIn(admin);
  await sees(admin, "Signed in as ada");
  const token = await makeTill(admin);
  await isAccessible(admin);

  const till = await visit.open("n2", "keys");
  await signIn(till, "ada", "a wrong password");
  await dialog(till).getByRole("alert").waitFor();
  await isAccessible(till);
  await signInWithToken(till, token);
  await till.getByRole("treeitem", { name: "password" }).click();
  await sees(till, "How do I reset my password?");
  await hasTexts(till.getByRole("button", { name: /^(Edit|Delete|New key)$/ }), []);
  await field(till, "Prefix").fill("products/");
  await sees(till, "You lack the permission");
  await link(till, "Cluster").click();
  await sees(till, "You may not see the cluster");

  await button(admin, "Edit role reader").click();
  await field(admin, "Prefixes to write").fill("help/");
  await confirm(admin, "Save");
  await worksWithinRanges(visit, admin);
  await button(admin, "Revoke token shop").click();
  await confirm(admin, "Revoke");
  await sees(till, "Your token has expired, or was revoked.");
  for (const what of ["user till", "role reader"]) {
    await button(admin, `Delete ${what}`).click();
    await confirm(admin, "Delete");
    await button(admin, `Delete ${what}`).waitFor({ state: "detached" });
  }

  visit.token = JSON.parse(await admin.evaluate(() => sessionStorage.getItem("troupe.token"))).secret;
  await button(admin, "Sign out").click();
  await admin.getByRole("dialog", { name: "Sign in" }).waitFor();
  await eventually(async () => assert.equal((await visit.request("GET", "/v1/whoami")).status, 401));
}

const publicPem = ({ publicKey }) => publicKey.export({ type: "spki", format: "pem" });

function signedToken({ privateKey }, kid, claims) {
  const parts = [
    { alg: "EdDSA", kid },
    { iss: "desk", exp: Math.floor(Date.now() / 1000) + 3600, ...claims },
  ];
  const message = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${message}.${sign(null, Buffer.from(message), privateKey).toString("base64url")}`;
}

async function signInWithToken(page, token) {
  await radio(page, "Token").check();
  await page.locator("[type=password]").fill(token);
  await confirm(page, "Sign in");
}

async function beginSigningKey(page, id) {
  await button(page, "New signing key").click();
  await field(dialog(page), "User").selectOption("desk");
  await field(dialog(page), "Id").fill(id);
}

async function addsOnlyPublicKeys(page, pasted, chosen) {
  await beginSigningKey(page, "pasted");
  await field(page, "Public key").fill(pasted.privateKey.export({ type: "pkcs8", format: "pem" }));
  await sees(dialog(page), "This is a private key");
  assert.ok(await button(dialog(page), "Add").isDisabled());
  await isAccessible(page);
  await field(page, "Public key").fill("some text");
  await button(dialog(page), "Add").click();
  await sees(dialog(page), "this is no public key in PEM");
  await field(page, "Public key").fill(publicPem(pasted));
  await confirm(page, "Add");

  await beginSigningKey(page, "chosen#1");
  await chooseFile(page, "film.mp4", "x".repeat(100_000));
  await sees(dialog(page), "film.mp4 is too large for a public key.");
  // PowerShell saves the output of a command in UTF-16.
  await chooseFile(page, "backend.pub", Buffer.from(`\ufeff${publicPem(chosen)}`, "utf16le"));
  await eventually(async () => assert.equal(await field(page, "Public key").inputValue(), publicPem(chosen)));
  await confirm(page, "Add");
  const rows = region(page, "Signing keys").locator("tbody tr");
  await hasTexts(rows, ["chosen#1deskEdDSARemove", "pasteddeskEdDSARemove"]);
  await isAccessible(page);
}

async function visitsEachPageAsATenant(page) {
  await sees(region(page, "Your signed token"), "public=true");
  await sees(region(page, "Your roles"), "tickets/acme/");
  await hasTexts(region(page, "Signing keys"), []);
  await isAccessible(page);
  await link(page, "Cluster").click();
  await sees(page, "You may not see the cluster");
  await link(page, "Live").click();
  await sees(page, "Waiting for changes");
  await link(page, "Keys").click();
  await sees(page, "may not list keys with a delimiter");
  await link(page, "Search").click();
  await searchBox(page).fill("printer");
  await sees(page, "tickets/acme/1");
  assert.equal(await page.getByText("tickets/acme/2").count(), 0);
}

export async function signingKeysAndSignedTokens(visit) {
  visit.token = (await visit.request("POST", "/v1/login", { user: "ada", password: PASSWORD })).json().token;
  await visit.request("PUT", "/v1/roles/desk", { read: ["tickets/"] });
  await visit.request("PUT", "/v1/users/desk", { roles: ["desk"] });
  await visit.put("tickets/acme/1", { title: "The printer jams", public: true });
  await visit.put("tickets/acme/2", { title: "The printer is too dear", public: false });
  const [pasted, chosen] = [generateKeyPairSync("ed25519"), generateKeyPairSync("ed25519")];
  const admin = await visit.open("n1", "access");
  await signIn(admin, "ada");
  await addsOnlyPublicKeys(admin, pasted, chosen);

  const tenant = await visit.open("n2", "access");
  const ofAcme = { sub: "acme", read: ["tickets/acme/"], filter: "public=true" };
  await signInWithToken(tenant, signedToken(chosen, "chosen#1", ofAcme));
  await visitsEachPageAsATenant(tenant);

  await button(admin, "Remove signing key chosen#1 of desk").click();
  await sees(dialog(admin), "This ends all tokens that were signed with it");
  await confirm(admin, "Remove");
  await sees(tenant, "Your token has expired, or was revoked.");
  // Another subject of the same user must not see what the first one has searched for and found.
  await signInWithToken(tenant, signedToken(pasted, "pasted", { sub: "zenith", read: ["tickets/z/"], filter: "*" }));
  await eventually(async () => assert.equal(await searchBox(tenant).inputValue(), ""));
}

export async function unreadableRulesStay(visit) {
  visit.token = (await visit.request("POST", "/v1/login", { user: "ada", password: PASSWORD })).json().token;
  await visit.request("PUT", "/v1/collections/ruled", { rules: [{ query: "a", pin: ["ruled/open", "ruled/secret"] }] });
  await visit.request("PUT", "/v1/roles/tuner", { read: ["ruled/open"], cluster: ["collections"] });
  await visit.request("PUT", "/v1/users/tuner", { roles: ["tuner"], password: PASSWORD });
  const page = await visit.open("n1", "collections");
  await signIn(page, "tuner");
  await button(page, "Settings of ruled").click();
  await sees(page, "You cannot save these settings");
  assert.equal(await field(page, "Keys to pin").inputValue(), "ruled/open");
  assert.ok(await button(page, "Save").isDisabled());
}

/** The page is opened while the node cannot say who the user is. */
export async function prefixesFollowAnOutage(visit) {
  visit.token = (await visit.request("POST", "/v1/login", { user: "ada", password: PASSWORD })).json().token;
  await visit.request("PUT", "/v1/roles/helper", { read: ["help/"] });
  await visit.request("PUT", "/v1/users/helper", { roles: ["helper"], password: PASSWORD });
  for (const name of ["keys", "live"]) {
    const page = await visit.open("n1", name);
    await signIn(page, "helper");
    await page.getByRole("dialog").waitFor({ state: "detached" });
    await page.route("**/v1/**", (route) => route.abort());
    await page.reload();
    await sees(page, "is stopped, or cannot be reached");
    // The page Live tries again by itself, and may be refused before the user is known.
    await page.route("**/v1/whoami", (route) => route.abort());
    await page.unroute("**/v1/**");
    if (name === "live") await sees(page, "You lack the permission for this.");
    await page.unroute("**/v1/whoami");
    if (name === "keys") await page.getByRole("treeitem", { name: "password" }).waitFor();
    else await sees(page, "Waiting for changes");
    await eventually(async () => assert.equal(await field(page, "Prefix").inputValue(), "help/"));
    assert.equal(await page.getByText("You lack the permission for this.").count(), 0);
  }
}

export async function expiredTokenKeepsAnEdit(visit) {
  const page = await visit.open("n3", "keys?key=help/refund");
  await signIn(page, "ada");
  await button(page, "Edit").click();
  await field(page, "Value").fill("typed before the token ended");
  const { login } = JSON.parse(await page.evaluate(() => sessionStorage.getItem("troupe.token")));
  visit.token = (await visit.request("POST", "/v1/login", { user: "ada", password: PASSWORD })).json().token;
  await visit.request("DELETE", `/v1/tokens/${login}`);
  await sees(page, "Your token has expired, or was revoked.");
  await signIn(page, "ada");
  await button(page, "Save").click();
  await sees(page, "Saved at revision");
  assert.equal(await visit.text("help/refund"), "typed before the token ended");
}

export async function signInWithoutQuorum(visit) {
  await visit.control("kill", "n2");
  await visit.control("kill", "n3");
  const page = await visit.open("n1");
  await dialog(page).waitFor();
  assert.equal(await page.locator(".health.ok").count(), 0);
  await signIn(page, "ada");
  await sees(page, "The cluster has no quorum and refuses writes");
  await isAccessible(page);
  await visit.control("start", "n2");
  await signIn(page, "ada");
  await link(page, "ada").waitFor();
}
