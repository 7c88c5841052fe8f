// Operates Chromium for support/browser.py. Each line of input is a call, and each line of output its result.
import { createInterface } from "node:readline";
import axe from "axe-core";
import puppeteer from "puppeteer-core";

const TIMEOUT_MS = 30_000;

const browser = await puppeteer.launch({
  executablePath: "/usr/bin/chromium",
  // The browser resolves only the served domain, so it reaches only the servers on loopback.
  args: ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP example.com 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  acceptInsecureCerts: true,
  downloadBehavior: { policy: "deny" },
  pipe: true,
});
let page;
let problems;
/** The tabs that stay open behind `page`. */
const others = [];

/** Finds a control as a screen reader does, so every test also checks roles and names. */
const control = (role, name) => page.locator(`::-p-aria([name=${JSON.stringify(name)}]${role ? `[role="${role}"]` : ""})`);

const METHODS = {
  async open(width, height, scheme, agent, language) {
    if (!others.includes(page)) await page?.close();
    // A new tab has its own sessionStorage.
    page = await browser.newPage();
    page.setDefaultTimeout(TIMEOUT_MS);
    problems = [];
    page.on("pageerror", (error) => problems.push(String(error)));
    // Violations of the Content Security Policy and failed requests are console errors.
    page.on("console", (line) => line.type() === "error" && problems.push(`${line.text()} ${line.location().url}`));
    await page.setViewport({ width, height });
    if (agent) await page.setUserAgent(agent);
    if (language) await page.setExtraHTTPHeaders({ "Accept-Language": language });
    await page.emulateMediaFeatures([
      { name: "prefers-color-scheme", value: scheme },
      { name: "prefers-reduced-motion", value: "reduce" },
    ]);
  },
  /** Keeps this tab open when the next one opens, and returns its number. */
  keepTab: () => others.push(page) - 1,
  async switchTab(number) {
    page = others[number];
    await page.bringToFront();
  },
  goto: (url) => page.goto(url).then(() => null),
  reload: () => page.reload().then(() => null),
  click: (role, name) => control(role, name).setWaitForStableBoundingBox(false).click(),
  async fill(label, value) {
    const field = await page.waitForFunction((text) => {
      const fields = (document.querySelector("dialog[open]") ?? document)
        .querySelectorAll("input:not([type=radio]), select, textarea");
      return [...fields].find((one) => (one.ariaLabel ?? one.labels?.[0]?.textContent.replace(" (optional)", "")) === text);
    }, {}, label);
    await field.asLocator().setWaitForStableBoundingBox(false).fill(value);
  },
  press: (key) => page.keyboard.press(key),
  type: (text) => page.keyboard.type(text),
  evaluate: (expression) => page.evaluate(expression),
  waitFor: (expression) => page.waitForFunction(expression, { polling: 20 }).then(() => null),
  setOffline: (isOffline) => page.setOfflineMode(isOffline),
  screenshot: (path, fullPage) => page.screenshot({ path, fullPage }).then(() => null),
  async violations() {
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate(() => window.axe.run({ preload: false }));
    return violations.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`));
  },
  takeProblems: () => problems.splice(0),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [method, ...args] = JSON.parse(line);
  try {
    console.log(JSON.stringify({ result: await METHODS[method](...args) }));
  } catch (error) {
    const text = await page?.evaluate(() => document.body.innerText).catch(String);
    console.log(JSON.stringify({ error: `${error}\nProblems: ${problems}\nThe page shows:\n${text}` }));
  }
}
await browser.close();
