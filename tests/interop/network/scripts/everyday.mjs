// The administrator and a relative follow docs/operate/everyday.md, each on a phone. Their last screens stay in its folder.
import assert from "node:assert";
import { once } from "node:events";
import puppeteer from "puppeteer-core";
import { enter, open, sees, settings, tell } from "./pages.mjs";

const { invitation, domain, passwords } = settings;
const PHONE = { width: 360, height: 740, isMobile: true, hasTouch: true };
const browser = await puppeteer.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"], acceptInsecureCerts: true, pipe: true, defaultViewport: PHONE });

/** A person with a browser of their own, who prints what they do and see. */
async function person(name, url) {
  const page = await open(await browser.createBrowserContext(), "about:blank");
  // Chromium has no share sheet on Linux.
  await page.evaluateOnNewDocument(() => (navigator.share = async ({ url: link }) => (window.shared = link)));
  const note = (text) => tell({ transcript: `${name} ${text}` });
  const self = {
    page,
    async opens(link) {
      await page.goto("about:blank");
      await page.goto(link);
      note(`opens ${link.replace(/#.+/, "#…")}`);
    },
    async taps(label, role = "button") {
      await page.bringToFront();
      await page.locator(`::-p-aria([name=${JSON.stringify(label)}][role="${role}"])`).click();
      note(`taps "${label}"`);
    },
    async sees(text) {
      await sees(page, text);
      assert.ok(await page.evaluate((width) => document.documentElement.scrollWidth <= width, PHONE.width), `${text} does not fit`);
      await page.screenshot({ path: `${name}.png` });
      note(`sees "${text}"`);
    },
    async submits(what, fields) {
      await enter(page, fields);
      note(`submits ${what}`);
    },
    async sharesLink() {
      await self.taps("Share link");
      const link = await page.evaluate(() => window.shared);
      await self.taps("Done");
      return link;
    },
  };
  await self.opens(url);
  return self;
}

/** Lets the check use its XMPP clients. */
async function pause(step) {
  const resumed = once(process, "SIGUSR2");
  tell({ step });
  await resumed;
}

const romeo = await person("Romeo", invitation);
await romeo.submits("a name and a password", { "#display-name": "Romeo", "#password": passwords.romeo });
await romeo.sees("Your account is ready");
await romeo.taps("Your account", "link");
await romeo.taps("Administration", "link");
await romeo.sees("Active this week");

await romeo.taps("Invite someone");
await romeo.sees("Everyone you invite joins this group");
await romeo.submits("the note Juliet", { "[name=note]": "Juliet" });
const juliet = await person("Juliet", await romeo.sharesLink());
await juliet.submits("a name, a username and a password", { "#display-name": "Juliet", "#username": "juliet", "#password": passwords.forgotten });
await juliet.sees(`juliet@${domain}`);
await pause("invited");

await romeo.taps("Reset a password", "link");
await romeo.taps("Reset: juliet");
await romeo.taps("Continue");
await juliet.opens(await romeo.sharesLink());
await juliet.submits("a new password", { "#password": passwords.juliet });
await juliet.sees("Your password is changed");
await pause("reset");

await romeo.taps("Overview", "link");
await romeo.sees("1 address was reported");
await romeo.taps("Review", "link");
await romeo.taps("Show 1 message: reported by juliet");
await romeo.sees("Cheap poison");
assert.ok(!(await romeo.page.evaluate(() => document.body.innerText)).includes("daggers"), "only the cited message is shown");
await romeo.taps("Ban: tybalt");
await romeo.taps("Ban account");
await romeo.sees("tybalt was banned. 3 messages were removed.");
await romeo.sees("No reports");
await browser.close();
tell({ step: "banned" });
