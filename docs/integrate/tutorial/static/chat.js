// The page of "Chat for your product". Messages use XMPP; everything else goes to the backend.
const { client, xml } = /** @type {any} */ (window).XMPP;
const SERVICE = "ws://127.0.0.1:5280/ws-xmpp";
const MAM = "urn:xmpp:mam:2";

const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const showError = (/** @type {string} */ text) => (element("error").textContent = text);
addEventListener("unhandledrejection", (event) => showError(event.reason.message));

let session = { token: "", domain: "", group: "", isModerator: false };
let unreadRequests = Promise.resolve();
/** @type {Map<string, HTMLElement>} The messages on the page, by stanza ID. */
const shown = new Map();

onSubmit("login", async (fields) => {
  session = await post("/login", fields);
  const xmpp = client({ service: SERVICE, domain: session.domain, username: fields.name, password: session.token });
  xmpp.on("error", (/** @type {Error} */ error) => showError(error.message));
  xmpp.on("stanza", handleStanza);
  xmpp.on("online", async () => {
    // A member of a MUC Light group receives its messages once it is available.
    await xmpp.send(xml("presence"));
    const newest = xml("set", "http://jabber.org/protocol/rsm", xml("max", {}, "50"), xml("before"));
    await xmpp.iqCaller.set(xml("query", MAM, newest), session.group);
    updateUnread("/unread");
  });
  await xmpp.start();
  onSubmit("compose", ({ body }) =>
    xmpp.send(xml("message", { to: session.group, type: "groupchat", id: crypto.randomUUID() }, xml("body", {}, body))));
  element("read").onclick = () => updateUnread("/read");
  element("login").hidden = true;
  element("chat").hidden = false;
});

/** @param {any} stanza */
function handleStanza(stanza) {
  if (!stanza.is("message") || stanza.attrs.from?.split("/")[0] !== session.group) return;
  // Only the group itself returns archived messages. A member could forge the element.
  const archived = stanza.attrs.from === session.group && stanza.getChild("result", MAM);
  if (stanza.attrs.type === "error") {
    showError(stanza.getChild("error").getChildText("text") ?? "The message was not sent");
  } else if (archived) {
    show(archived.attrs.id, archived.getChild("forwarded").getChild("message"));
  } else {
    const ids = stanza.getChildren("stanza-id", "urn:xmpp:sid:0");
    show(ids.find((/** @type {any} */ id) => id.attrs.by === session.group)?.attrs.id, stanza);
    updateUnread("/unread");
  }
}

/** @param {string | undefined} id @param {any} message */
function show(id, message) {
  const retract = message.getChild("retract", "urn:xmpp:message-retract:1");
  if (retract) return shown.get(retract.attrs.id)?.remove();
  if (!id || shown.has(id) || !message.getChildText("body")) return;
  // An edit replaces an earlier message of the same sender.
  const replaced = message.getChild("replace", "urn:xmpp:message-correct:0");
  const key = `${message.attrs.from} ${(replaced ?? message).attrs.id}`;
  const original = replaced && [...shown.values()].findLast((one) => one.dataset.key === key);
  const item = original ?? element("messages").appendChild(document.createElement("li"));
  item.dataset.key = key;
  item.textContent = `${message.attrs.from.split("/")[1] ?? "System"}: ${message.getChildText("body")} `;
  shown.set(id, item);
  if (session.isModerator) {
    const button = item.appendChild(document.createElement("button"));
    button.textContent = "Remove";
    button.onclick = () => post("/remove", { id });
  }
}

/** Sends one request at a time, so that an old count cannot replace a newer one. @param {string} path */
function updateUnread(path) {
  const update = async () => {
    element("unread").textContent = `${(await post(path, {}))[session.group] ?? 0} unread`;
  };
  unreadRequests = unreadRequests.then(update, update);
}

/** @param {string} path @param {Record<string, string>} fields */
async function post(path, fields) {
  const headers = { Authorization: `Bearer ${session.token}` };
  const response = await fetch(path, { method: "POST", headers, body: new URLSearchParams(fields) });
  if (!response.ok) throw new Error(`${path}: ${response.statusText}`);
  return response.json();
}

/** @param {string} id @param {(fields: Record<string, string>) => unknown} handle */
function onSubmit(id, handle) {
  const form = /** @type {HTMLFormElement} */ (element(id));
  form.onsubmit = (event) => {
    event.preventDefault();
    showError("");
    handle(/** @type {Record<string, string>} */ (Object.fromEntries(new FormData(form))));
    form.reset();
  };
}
