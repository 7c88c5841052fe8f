// Firefox logs in and closes the tab. This plays its push service, and tells the notification that the page's worker shows.
import { readFileSync } from "node:fs";
import { once } from "node:events";
import { createServer } from "node:https";
import { buffer } from "node:stream/consumers";
import puppeteer from "puppeteer-core";
import { WebSocketServer } from "ws";
import { logIn, open, settings, tell } from "./pages.mjs";

const { url, host, address, pem } = settings;
const service = new WebSocketServer({ host: address, port: 8080 }).on("connection", (socket) =>
  socket.on("message", (text) => {
    const { messageType, channelID } = JSON.parse(text);
    const answer = { hello: { uaid: "browser", use_webpush: true }, register: { channelID, pushEndpoint: `https://${host}/${channelID}` } }[messageType];
    if (answer) socket.send(JSON.stringify({ messageType, status: 200, ...answer }));
    service.emit(messageType);
  }),
);
createServer({ cert: readFileSync(pem), key: readFileSync(pem) }, async (request, response) => {
  const [data, headers] = [(await buffer(request)).toString("base64url"), { encoding: request.headers["content-encoding"] }];
  const notification = { messageType: "notification", channelID: request.url.slice(1), version: `${Date.now()}`, data, headers };
  service.clients.forEach((socket) => socket.send(JSON.stringify(notification)));
  response.writeHead(201).end();
}).listen(443, address);

const extraPrefsFirefox = {
  "dom.push.serverURL": `ws://${address}:8080`,
  "dom.push.connection.enabled": true,
  "dom.push.testing.allowInsecureServerURL": true,
  "permissions.default.desktop-notification": 1,
  "alerts.useSystemBackend": false,
};
const browser = await puppeteer.launch({ browser: "firefox", executablePath: "/usr/bin/firefox-esr", acceptInsecureCerts: true, timeout: 120_000, extraPrefsFirefox });
try {
  const page = await open(browser, `${url}chat/`);
  await page.evaluate(() => {
    const send = WebSocket.prototype.send;
    WebSocket.prototype.send = function (text) {
      send.call(this, text);
      if (text.includes("urn:xmpp:push:0")) this.addEventListener("message", () => (window.hasPush = true));
    };
  });
  await logIn(page, "juliet");
  await page.waitForFunction(() => window.hasPush);
  await page.close();
  tell({ step: "closed" });
  await once(service, "ack");
  const reader = await open(browser, `${url}invite/`);
  const shown = await reader.waitForFunction(async () => {
    const [first] = await (await navigator.serviceWorker.ready).getNotifications();
    return first && { title: first.title, body: first.body };
  });
  tell(await shown.jsonValue());
} finally {
  await browser.close();
}
