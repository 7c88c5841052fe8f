// Romeo sends Juliet a file at http://localhost, in a Chromium that accepts no self-signed certificate.
import assert from "node:assert";
import { writeFileSync } from "node:fs";
import puppeteer from "puppeteer-core";
import { logIn, open, settings, tell } from "./pages.mjs";

const browser = await puppeteer.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"], pipe: true });

async function chat(user, contact) {
  const page = await open(await browser.createBrowserContext(), settings.url);
  await logIn(page, user);
  await (await page.waitForSelector(`.open-chat[data-jid="${contact}@localhost"]`)).evaluate((link) => link.click());
  return page;
}

try {
  const [juliet, romeo] = [await chat("juliet", "romeo"), await chat("romeo", "juliet")];
  writeFileSync("letter.txt", "With love's light wings");
  await (await romeo.waitForSelector("converse-chat input[type=file]")).uploadFile("letter.txt");
  await juliet.bringToFront();
  const link = await juliet.waitForSelector('.chat-msg a[href$="letter.txt"]');
  assert.equal(await link.evaluate(async ({ href }) => (await fetch(href)).text()), "With love's light wings");
} finally {
  await browser.close();
}
tell({ step: "done" });
