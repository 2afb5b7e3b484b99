// Signs in through a real issuer in Chromium. The console is behind a proxy with a prefix, as in a company.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startIssuer } from "../../../tests/Issuer/issuer.mjs";
import { findingsOf } from "./accessibility.mjs";
import { bulk, button, confirm, link, show, startBrowser } from "./browser.mjs";
import { patienceMs, root, sender, startNode, startProxy } from "./cluster.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const nodeUrl = `http://127.0.0.1:${port}`;
const key = "a-key-for-emergencies";
const send = sender(nodeUrl, key);
const stops = [];
let browser, issuer, home;

before(async () => {
  browser = await startBrowser();
  stops.push(() => browser.close());
  const proxy = await startProxy(nodeUrl, "/jobs");
  stops.push(proxy.stop);
  home = `${proxy.url}/console/`;
  issuer = await startIssuer({ consoleUrl: home });
  stops.push(issuer.stop);
  const Grants = [{ Claim: "groups", Value: "operators", Scopes: ["read:shop", "write:shop"] }];
  const SignOutParameters = `client_id=people&logout_uri=${home}`;
  const SignIn = { Issuer: issuer.url, Audience: "time-machine", ClientId: "people", SignOutParameters, Grants };
  const node = startNode(port, { AdminKey: key, SignIn });
  stops.push(node.stop);
  await node.ready;
  await send("PUT", "/route/shop/work", { type: "pull" });
  await send("PUT", "/job/shop/orders/order-1", { route: "work", delay_ms: 86_400_000 });
});

after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

visit("An operator follows a link, signs in, cancels jobs and signs out", async (page) => {
  await companyButton(page).and(page.locator(":focus")).waitFor();
  assert.equal(await page.getByText("deploy/demo.sh").count(), 0);
  assert.deepEqual(await findingsOf(page, "sign-in"), []);
  await page.screenshot({ path: join(root, "artifacts/console/sign-in.png") });
  await signInAs(page, "operator");
  await link(page, "orders order-1").waitFor();
  assert.equal(page.url(), `${home}#/jobs?db=shop&collection=orders`);
  await page.reload();

  await bulk(page, "Cancel 1 matching");
  await confirm(page, "Cancel 1 job");
  await page.getByRole("main").getByText("oidc:operator").waitFor();

  await button(page, "Sign out").click();
  await button(page, "Yes, sign me out").waitFor();
  assert.deepEqual(new URL(page.url()).searchParams.getAll("client_id"), ["people"]);
  assert.equal(new URL(page.url()).searchParams.get("logout_uri"), home);
  await button(page, "Yes, sign me out").click();
  await companyButton(page).waitFor();
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage])), /token|eyJ/);
  assert.equal(issuer.counts["/token/revocation"], 1);
  await companyButton(page).click();
  await page.getByLabel("Account").waitFor();
});

visit("A token is renewed three times: when it is old, and when a node refuses it", async (page) => {
  await signInAs(page, "operator");
  await page.getByText("Account: oidc:operator").waitFor();
  const count = issuer.counts["/token"];

  for (const change of [{ expires_at: 1 }, { access_token: "ey.not.valid" }, { expires_at: 1 }]) {
    await changeTokens(page, change);
    await page.getByText("Account: oidc:operator").waitFor();
  }

  assert.equal(issuer.counts["/token"], count + 3);
});

visit("A token that cannot be renewed leads to the sign-in page", async (page) => {
  await signInAs(page, "operator");
  await page.getByText("Account: oidc:operator").waitFor();

  await changeTokens(page, { access_token: "ey.not.valid", refresh_token: "revoked" });

  await page.getByRole("alert").getByText("The token is not").waitFor();
});

for (const error of ["interaction_required", "no body"]) {
  visit(`A renewal that is refused with ${error} asks for a new sign-in`, async (page) => {
    await signInAs(page, "operator");
    await page.getByText("Account: oidc:operator").waitFor();
    issuer.settings.tokenError = error;

    await changeTokens(page, { access_token: "ey.not.valid" });

    await page.getByRole("alert").getByText("Sign in again").waitFor();
  });
}

visit("Consent is requested only in a second trip, and its denial keeps the first token", async (page) => {
  const urls = [];
  page.on("request", (request) => urls.push(new URL(request.url())));

  await signInAs(page, "cautious");

  await page.getByText("You are signed in as oidc:cautious").waitFor();
  const trips = urls.filter((url) => url.pathname === "/auth").map((url) => url.searchParams);
  assert.deepEqual(trips.map((query) => query.get("prompt")), [null, "consent"]);
  assert.notEqual(trips[0].get("nonce"), trips[1].get("nonce"));
  assert.equal(page.url(), `${home}#/jobs?db=shop&collection=orders`);
});

visit("A trip for consent that never returns keeps the first token", async (page) => {
  await signInAs(page, "waiting");
  await page.getByText("An administrator must approve").waitFor();

  await page.goto(home);

  await page.getByText("You are signed in as oidc:waiting").waitFor();
});

visit("The stored state of a trip is the page alone, as every version of the console expects", async (page) => {
  await companyButton(page).click();
  await page.getByLabel("Account").waitFor();

  await page.goto(home);

  const items = await page.evaluate(() => Object.entries(sessionStorage));
  const states = items.filter(([name]) => name.startsWith("oidc.")).map(([, text]) => JSON.parse(text).data);
  assert.deepEqual(states, ["#/jobs?db=shop&collection=orders"]);
});

visit("A token inside a claim is hidden", async (page) => {
  issuer.settings.api = { audience: "for eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.inner-signature only" };

  await signInAs(page, "reader");

  assert.match(await details(page).innerText(), /"for \[token\] only"/);
  assert.doesNotMatch(await page.content(), /eyJhbGci|inner-signature/);
});

visit("A refused token is described as text, beside the accepted issuers", async (page) => {
  issuer.settings.api = { audience: "<b>Büro</b>" };

  await signInAs(page, "reader");

  await page.getByRole("alert").getByText("another audience").waitFor();
  assert.match(await details(page).innerText(), /accepts.*"time-machine".*token has.*"<b>Büro<\/b>".*"readers"/s);
  assert.doesNotMatch(await page.content(), /eyJhbGci|operators/);
  assert.deepEqual(await findingsOf(page, "refusal"), []);
  await page.screenshot({ path: join(root, "artifacts/console/refusal.png"), fullPage: true });
});

visit("An opaque token is named", async (page) => {
  issuer.settings.api = { accessTokenFormat: "opaque" };

  await signInAs(page, "operator");

  await page.getByRole("alert").getByText("is opaque").waitFor();
  await details(page).getByText(issuer.url).waitFor();
});

visit("Omitted groups are named", async (page) => {
  await signInAs(page, "crowded");

  await details(page).getByText("has left out the groups").waitFor();
});

visit("A page that needs another scope shows the claims", async (page) => {
  await signInAs(page, "operator");
  await page.getByText("Account: oidc:operator").waitFor();

  await page.goto(`${home}#/cluster`);

  await details(page).getByText('["operators"]').waitFor();
});

visit("A session outlasts an outage of the issuer", async (page) => {
  await signInAs(page, "operator");
  await page.getByText("Account: oidc:operator").waitFor();
  issuer.settings.isDown = true;
  await changeTokens(page, { access_token: "ey.not.valid" });
  await page.getByRole("alert").getByText("The issuer does not respond").waitFor();

  issuer.settings.isDown = false;
  await page.reload();

  await page.getByText("Account: oidc:operator").waitFor();
});

visit("An account without a grant is told so, and can sign out", async (page) => {
  await signInAs(page, "visitor");

  await page.getByRole("alert").getByText("oidc:visitor, but no entry of Api:SignIn:Grants").waitFor();
  await button(page, "Sign out").click();
  await button(page, "Yes, sign me out").waitFor();
});

visit("The issuer's refusal is shown, and a code that the console did not ask for is not used", async (page) => {
  const count = issuer.counts["/token"];

  await signInAs(page, "refused");
  await page.getByRole("alert").getByText("The sign-in has failed: This account is locked.").waitFor();
  await page.goto(`${home}?code=other&state=other`);
  await page.getByRole("alert").getByText("The sign-in has failed: No matching state").waitFor();

  assert.equal(issuer.counts["/token"], count);
});

visit("A key works while the issuer is down", async (page) => {
  issuer.settings.isDown = true;

  await companyButton(page).click();
  await page.getByRole("alert").getByText("The issuer cannot be reached").waitFor();
  await page.getByLabel("API key").fill(key);
  await page.keyboard.press("Enter");

  await page.getByText("Key: admin").waitFor();
  await show(page, "routes", { db: "shop" });
});

/** Runs a test in a fresh profile, and fails it if the page has had an error or has called a third address. */
function visit(name, run) {
  test(name, async (context) => {
    Object.assign(issuer.settings, { api: {}, tokenError: null });
    const page = await browser.newPage();
    const problems = [];
    const origins = [new URL(home).origin, issuer.url];
    context.after(() => page.close());
    page.setDefaultTimeout(patienceMs);
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("request", (request) => origins.includes(new URL(request.url()).origin) || problems.push(request.url()));
    await page.goto(`${home}#/jobs?db=shop&collection=orders`);
    await run(page);
    assert.deepEqual(problems, []);
  });
}

const details = (page) => page.getByRole("region", { name: "Details of the refusal" });

const companyButton = (page) => button(page, "Sign in with your company account");

async function signInAs(page, account) {
  await companyButton(page).click();
  await page.getByLabel("Account").fill(account);
  await button(page, "Continue").click();
}

async function changeTokens(page, change) {
  await page.evaluate((values) => {
    const item = "time-machine-tokens/jobs";
    sessionStorage.setItem(item, JSON.stringify({ ...JSON.parse(sessionStorage.getItem(item)), ...values }));
  }, change);
  await page.reload();
}
