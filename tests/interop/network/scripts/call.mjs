// A person who accepts an invitation in Chromium, finds the other one in the roster, and calls or answers.
import puppeteer from "puppeteer-core";
import { enter, open, sees, settings, tell } from "./pages.mjs";

const { invitation, domain, address, user, other, calls, transport } = settings;
const browser = await puppeteer.launch({
  executablePath: "/usr/bin/chromium",
  args: ["--no-sandbox", "--disable-gpu", "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream",
    // WebRTC looks the name up with a final dot.
    `--host-resolver-rules=MAP ${domain}* ${address}, MAP * ~NOTFOUND`],
  acceptInsecureCerts: true,
  pipe: true,
  protocolTimeout: 120_000,
});

/** Runs in the page. The descriptions travel as message bodies, since the server does not read Jingle anyway. */
async function call({ domain, user, other, calls, transport }) {
  const socket = new WebSocket(`wss://${location.host}/ws-xmpp`, "xmpp");
  const inbox = [];
  socket.onmessage = ({ data }) => inbox.push(new DOMParser().parseFromString(data, "text/xml"));
  const until = async (holds) => {
    for (const end = Date.now() + 40_000; Date.now() < end;) {
      const result = await holds();
      if (result) return result;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
    throw new Error(`not in time: ${holds}; received ${inbox.map((stanza) => stanza.documentElement.outerHTML.slice(0, 200)).slice(-5)}`);
  };
  const expect = (selector) => until(() => inbox.map((stanza) => stanza.querySelector(selector)).find(Boolean));
  const iq = (type, query, to = "") => socket.send(`<iq xmlns='jabber:client' type='${type}' id='${inbox.length}' ${to}>${query}</iq>`);
  const start = `<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='${domain}' version='1.0'/>`;
  await until(() => socket.readyState === WebSocket.OPEN);
  socket.send(start);
  socket.send(`<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>${btoa(`\0${user}\0long secret`)}</auth>`);
  await expect("success");
  socket.send(start);
  iq("set", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>browser</resource></bind>");
  await expect("jid");
  iq("get", "<query xmlns='jabber:iq:roster'/>");
  socket.send("<presence xmlns='jabber:client'/>");
  await expect(`item[jid='${other}@${domain}'][subscription=both]`);
  await expect(`presence[from='${other}@${domain}/browser']`);

  iq("get", "<services xmlns='urn:xmpp:extdisco:2'/>", `to='${domain}'`);
  const iceServers = [...(await expect("services")).children].map((service) => {
    const [type, host, port, via, username, credential] = ["type", "host", "port", "transport", "username", "password"].map((name) => service.getAttribute(name));
    return type === "stun" ? { urls: `stun:${host}:${port}` } : via === transport && { urls: `${type}:${host}:${port}?transport=${via}`, username, credential };
  }).filter(Boolean);
  const connection = new RTCPeerConnection({ iceServers });
  connection.onicecandidateerror = ({ url, errorCode, errorText }) => console.warn(`${url}: ${errorCode} ${errorText}`);
  const media = await navigator.mediaDevices.getUserMedia({ audio: true, video: { width: 160, height: 120 } });
  media.getTracks().forEach((track) => connection.addTrack(track, media));
  const describe = async () => {
    await connection.setLocalDescription();
    await until(() => connection.iceGatheringState === "complete");
    socket.send(`<message xmlns='jabber:client' type='chat' to='${other}@${domain}'><body>${btoa(JSON.stringify(connection.localDescription))}</body></message>`);
  };
  if (calls) await describe();
  await connection.setRemoteDescription(JSON.parse(atob((await expect("message[type=chat] body")).textContent)));
  if (!calls) await describe();

  return until(async () => {
    const report = await connection.getStats();
    const all = [...report.values()];
    const received = all.filter(({ type, packetsReceived }) => type === "inbound-rtp" && packetsReceived > 30);
    const pair = report.get(all.find(({ type }) => type === "transport")?.selectedCandidatePairId);
    const path = [pair?.localCandidateId, pair?.remoteCandidateId].map((id) => report.get(id)?.candidateType);
    return received.length === 2 && { path, lost: received[0].packetsLost + received[1].packetsLost };
  });
}

const page = await open(browser, invitation);
await enter(page, { "input[name=username]": user === "admin" ? "" : user, "input[name=password]": "long secret" });
await sees(page, `Your address is ${user}@${domain}`);
tell({ step: "connected", ...await page.evaluate(call, { domain, user, other, calls, transport }) });
