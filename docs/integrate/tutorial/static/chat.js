// The tutorial's page. XMPP only triggers a refresh.
const { client, xml } = /** @type {any} */ (window).XMPP;
const USER_API = "http://127.0.0.1:5561/api/graphql";

const element = (/** @type {string} */ id) => /** @type {HTMLFormElement} */ (document.getElementById(id));
const create = (/** @type {string} */ tag, fields = {}) => Object.assign(document.createElement(tag), fields);
function showError(/** @type {Error} */ error) { element("error").textContent = error.message; }
addEventListener("unhandledrejection", (event) => showError(event.reason));
addEventListener("submit", (event) => event.preventDefault());

let session = { jid: "", token: "", group: "", isModerator: false };
let loading = Promise.resolve();
// Serial, so that results arrive in order.
const refresh = () => (loading = loading.then(load).catch(showError));

element("login").onsubmit = async () => {
  session = await post("/login", Object.fromEntries(new FormData(element("login"))));
  element("login").reset();
  const [username, domain] = session.jid.split("@");
  const xmpp = client({ service: "ws://127.0.0.1:5280/ws-xmpp", domain, username, password: session.token });
  xmpp.on("error", showError).on("error", refresh).on("stanza", refresh);
  await xmpp.on("online", () => xmpp.send(xml("presence"))).start();
  element("login").hidden = true;
  element("chat").hidden = false;
};
element("compose").onsubmit = () => send(null);
element("read").onclick = () =>
  api("mutation($group: BareJID!) { inbox { markAsRead(with: $group) { unread } } }").then(refresh);

async function load() {
  const { inbox, message } = await api(`query($group: BareJID!) {
    inbox { listConversations { with name unread } }
    message { list(with: $group) { messages {
      stanzaId kind sender body removed replyTo { id } reactions { emoji senders } } } } }`);
  element("conversations").innerText = inbox.listConversations
    .map((/** @type {any} */ one) => `${one.name ?? one.with}: ${one.unread} unread`).join("\n");
  element("messages").replaceChildren(...message.list.messages.map(show));
}

function show(/** @type {any} */ { stanzaId: id, kind, sender, body, removed, replyTo, reactions }) {
  const item = create("li", { id });
  const text = kind === "membership" ? "(members changed)" : removed ? "(removed)" : body ?? "";
  // `append` inserts text, never HTML.
  item.append(`${sender}: ${text} `);
  if (replyTo) item.append(create("a", { href: `#${replyTo.id}`, text: "(reply) " }));
  for (const { emoji, senders } of reactions) item.append(`${emoji} ${senders.length} `);
  if (kind !== "message" || removed) return item;
  const button = (textContent = "", onclick = () => {}) => item.append(create("button", { textContent, onclick }));
  button("Reply", () => element("compose").reportValidity() && send(id));
  button("Like", () => api(`mutation($group: JID!, $id: String!) {
    message { react(to: $group, id: $id, reactions: ["👍"]) { id } } }`, { id }));
  if (sender === session.jid) button("Delete", () => post("/delete", { id }));
  else if (session.isModerator) button("Remove", () => post("/remove", { id }));
  return item;
}

async function send(/** @type {string | null} */ replyTo) {
  const { message } = await api(`mutation($group: JID!, $body: String, $replyTo: String) {
    message { send(to: $group, body: $body, replyTo: $replyTo) { rejected } } }`, { body: element("body").value, replyTo });
  element("compose").reset();
  element("error").textContent = message.send.rejected && `Not sent: ${message.send.rejected}`;
}

async function api(/** @type {string} */ query, variables = {}) {
  const { data, errors } = await post(USER_API, { query, variables: { group: session.group, ...variables } });
  if (errors) throw new Error(errors[0].message);
  return data;
}

async function post(/** @type {string} */ url, body = {}) {
  const headers = { "Content-Type": "application/json", Authorization: `Basic ${btoa(`${session.jid}:${session.token}`)}` };
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  // The token has expired or was ended. A new page keeps nothing of this user.
  if (response.status === 401 && !element("chat").hidden) location.reload();
  if (!response.ok) throw new Error(`${url}: ${response.statusText}`);
  return response.json();
}
