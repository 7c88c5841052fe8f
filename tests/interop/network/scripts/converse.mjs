// Two people in Chromium, from an invitation to the death of a node. Their frames and last screens stay in its folder.
import assert from "node:assert";
import { appendFileSync, writeFileSync } from "node:fs";
import puppeteer from "puppeteer-core";
import { enter, logIn, open, sees, settings, tell } from "./pages.mjs";

const { url, invitation, domain } = settings;
const browser = await puppeteer.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"], acceptInsecureCerts: true, pipe: true, defaultViewport: { width: 1000, height: 600 } });
const SHOWN = ":is(converse-chat, converse-muc):not(.hidden)";
// Files of other hosts, and those that OMEMO lacks.
const missing = [];

async function newcomer(user) {
  const page = await open(await browser.createBrowserContext(), invitation);
  await enter(page, { "input[name=username]": user, "input[name=password]": "secret" });
  await sees(page, `Your address is ${user}@${domain}`);
  page.on("requestfailed", (request) => request.url().startsWith(new URL(url).origin) || missing.push(request.url()));
  page.on("response", (response) => response.status() === 404 && response.url().endsWith(".wasm") && missing.push(response.url()));
  const network = await page.createCDPSession();
  await network.send("Network.enable");
  for (const way of ["Sent", "Received"]) network.on(`Network.webSocketFrame${way}`, ({ response }) => appendFileSync(`${user}.xml`, `${way} ${response.payloadData}\n`));
  // The invitation page leads to the web client by WebSocket.
  if (url.includes("bosh")) await page.goto(url).then(() => logIn(page, user));
  else await click(page, "#next [data-page=chat]").then(() => page.waitForSelector("converse-roster"));
  return page;
}

async function go(page, kind, jid) {
  if (kind === "room") await page.evaluate((hash) => (location.hash = hash), `converse/room?jid=${jid}`);
  else await click(page, `.open-chat[data-jid="${jid}"]`);
  await page.waitForSelector(`${SHOWN}[jid="${jid}"] textarea`);
  await page.evaluate(() => (location.hash = ""));
}

async function says(page, text, ...readers) {
  await enter(page, { [`${SHOWN} textarea`]: text });
  for (const reader of readers) await sees(reader, text, ".chat-msg");
  tell({ step: text });
}

const click = async (page, selector) => (await page.waitForSelector(selector)).evaluate((element) => element.click());

try {
  const [romeo, juliet] = [await newcomer("romeo"), await newcomer("juliet")];
  await click(romeo, ".add-contact");
  await enter(romeo, { "converse-add-contact-modal.show input[name=jid]": `juliet@${domain}` });
  await click(juliet, ".accept-xmpp-request");
  await click(juliet, "converse-accept-contact-request-modal.show [type=submit]");
  await sees(romeo, "juliet", ".current-xmpp-contact.online");

  for (const page of [romeo, juliet]) await go(page, "room", `ball@conference.${domain}`);
  await says(romeo, "Good pilgrim", juliet);
  await go(romeo, "chat", `juliet@${domain}`);
  await go(juliet, "chat", `romeo@${domain}`);
  await says(romeo, "But soft", juliet);
  await says(juliet, "Ay me", romeo);

  writeFileSync("letter.txt", "With love's light wings");
  await (await romeo.waitForSelector(`${SHOWN} input[type=file]`)).uploadFile("letter.txt");
  const link = await juliet.waitForSelector('.chat-msg a[href$="letter.txt"]');
  assert.equal(await link.evaluate(async ({ href }) => (await fetch(href)).text()), "With love's light wings");

  await juliet.reload();
  await go(juliet, "chat", `romeo@${domain}`);
  await sees(juliet, "But soft");
  await says(romeo, "She speaks", juliet);
  const tab = await open(romeo.browserContext(), url);
  // The tab may show the login form for a moment, and then log in with the stored credentials.
  await Promise.any([tab.waitForSelector("converse-roster"), logIn(tab, "romeo")]);
  await go(tab, "chat", `juliet@${domain}`);
  await says(juliet, "Wherefore", romeo, tab);
  await tab.close();

  tell({ step: "kill" });
  await juliet.waitForSelector("converse-roster", { hidden: true });
  for (const page of [juliet, romeo]) await page.waitForSelector(".open-chat");
  await says(juliet, "Art thou there", romeo);
  await says(romeo, "I am", juliet);
  assert.deepEqual(missing, []);
} finally {
  for (const [number, page] of (await browser.pages()).entries()) await page.bringToFront().then(() => page.screenshot({ path: `${number}.png` }));
  await browser.close();
}
tell({ step: "done" });
