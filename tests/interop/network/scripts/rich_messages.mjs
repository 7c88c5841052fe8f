// Ben opens a chat and then a room in Chromium, and sees there the messages of checks/rich_messages.py.
import assert from "node:assert";
import puppeteer from "puppeteer-core";
import { logIn, open, sees, settings, tell } from "./pages.mjs";

const { url, contact, room } = settings;
const browser = await puppeteer.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"], acceptInsecureCerts: true, pipe: true, defaultViewport: { width: 1000, height: 1200 } });

try {
  const page = await open(browser, url);
  await logIn(page, "ben");
  for (const [kind, jid, link] of [["chat", contact, `.open-chat[data-jid="${contact}"]`], ["room", room, `.open-room[data-room-jid="${room}"]`]]) {
    const view = `:is(converse-chat, converse-muc):not(.hidden)[jid="${jid}"]`;
    await (await page.waitForSelector(link)).evaluate((element) => element.click());
    await page.waitForSelector(`${view} textarea`);
    tell({ opened: kind });
    await sees(page, "End", `${view} .chat-msg`);
    await sees(page, "👍", `${view} .chat-msg`);
    await sees(page, "Typo", `${view} .chat-msg`);
    await sees(page, "has removed a message", `${view} .retraction`);
    await sees(page, "Ben", `${view} .mention`);
    for (const name of ["alone", "captioned"]) await page.waitForSelector(`${view} img.chat-image[src$="/${name}.png"]`);
    assert.equal((await page.$$(`${view} img.chat-image`)).length, 2);
    const texts = await page.$$eval(`${view} .chat-msg`, (messages) => messages.map((message) => message.innerText.trim()));
    // A message with only custom data has no row.
    const wanted = [/Dinner\?\s+👍\s+1$/, /^$/, /Caption$/, /Dinner\?\s+Reply$/, /Ben,hello$/, /Order$/, /Typo$/, /removed a message$/, /End$/];
    assert.equal(texts.length, wanted.length, texts.join("|"));
    for (const [row, pattern] of wanted.entries()) assert.match(texts[row], pattern);
  }
} finally {
  await browser.close();
}
tell({ step: "done" });
