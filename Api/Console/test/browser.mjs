import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";
import { patienceMs, root } from "./cluster.mjs";

export function startBrowser(args = []) {
  const onPath = process.env.PATH.split(delimiter).map((directory) => join(directory, "chromium")).find(existsSync);
  const executablePath = process.env.CHROMIUM ?? onPath;
  assert.ok(executablePath, "Install Chromium, or name its program in the variable CHROMIUM.");
  return chromium.launch({ executablePath, args });
}

/**
 * Opens the console in a fresh profile, and signs in.
 * `problems` collects script errors, violations of the Content-Security-Policy, and requests outside of `url`.
 */
export async function signIn(browser, url, key, options = {}) {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 840 }, timezoneId: "Europe/Berlin", ...options,
  });
  const page = await context.newPage();
  const problems = [];
  page.setDefaultTimeout(patienceMs);
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("request", (request) => request.url().startsWith(`${url}/`) || problems.push(request.url()));
  await page.exposeFunction("reportViolation", (text) => problems.push(text));
  await page.addInitScript(() => addEventListener(
    "securitypolicyviolation", (event) => reportViolation(`${event.violatedDirective}: ${event.blockedURI}`)));

  await page.goto(`${url}/console`);
  await page.getByLabel("API key").fill(key);
  await page.keyboard.press("Enter");
  await page.waitForURL(/[?&]db=/);
  return { page, problems };
}

/** Opens a page of the console, and waits for its data. */
export async function show(page, name, values) {
  await page.evaluate((hash) => new Promise((resolve) => {
    location.hash = hash;
    requestAnimationFrame(() => requestAnimationFrame(resolve));
  }), `#/${name}?${new URLSearchParams(values)}`);
  await loaded(page);
}

export const loaded = (page) => page.locator("main:has(h1):not(:has(.loading))").waitFor();

/** On a phone, the picture has only the first screen, unless `isWhole` is set. */
export async function screenshot(page, name, { isWhole = false } = {}) {
  await loaded(page);
  const last = await page.locator("main > :visible").last().boundingBox();
  const { width, height } = page.viewportSize();
  const fullPage = (isWhole || width > 600) && (await page.locator("dialog").count()) === 0;

  // The window is resized instead of scrolled, because the sidebar is as high as the window.
  const pageHeight = Math.ceil(last.y + last.height + (await page.evaluate(() => scrollY))) + 20;
  if (fullPage) await page.setViewportSize({ width, height: Math.min(Math.max(pageHeight, 475), 1_200) });
  await page.screenshot({ path: join(root, "artifacts/console", `${name}.png`) });
  await page.setViewportSize({ width, height });
}

export const button = (within, name) => within.getByRole("button", { name, exact: true });

export const link = (within, name) => within.getByRole("link", { name, exact: typeof name === "string" });

export const region = (page, name) => page.getByRole("region", { name, exact: true });

/** Chooses an entry of the menu of bulk actions. */
export async function bulk(page, name) {
  await button(page, "Bulk actions").click();
  await page.getByRole("menuitem", { name, exact: true }).click();
}

/** Submits the open dialog, and waits until it has closed. */
export async function confirm(page, name) {
  const dialog = page.getByRole("dialog");
  await button(dialog, name).click();
  await page.locator("body:not(:has(dialog)), dialog [role=alert]").first().waitFor();
  assert.deepEqual(await dialog.getByRole("alert").allTextContents(), []);
}
