// A person at the web client.
export const settings = JSON.parse(process.argv[2]);
export const tell = (told) => console.log(JSON.stringify(told));

export async function open(browser, url) {
  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  page.on("console", (line) => ["error", "warn"].includes(line.type()) && console.log(line.text().slice(0, 300)));
  page.on("pageerror", (error) => console.log(String(error)));
  await page.goto(url);
  return page;
}

export async function sees(page, text, within = "body") {
  await page.bringToFront();
  const isShown = (text, within) => [...document.querySelectorAll(within)].some((part) => part.innerText.includes(text));
  await page.waitForFunction(isShown, { polling: 200 }, text, within);
}

export async function enter(page, fields) {
  await page.bringToFront();
  for (const [selector, text] of Object.entries(fields)) {
    const field = await page.waitForSelector(selector, { visible: true });
    // The login form may begin with an address.
    await field.evaluate((element) => element.select());
    await field.type(text);
  }
  await page.keyboard.press("Enter");
}

export async function logIn(page, user) {
  await enter(page, { "input[name=jid]": user, "input[name=password]": "secret" });
  await page.waitForSelector("converse-roster");
}
