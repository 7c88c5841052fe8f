// Starts Converse.js for the server that served this page. `?bosh` selects BOSH instead of WebSocket.
import converse from "./web-client/converse.min.js";

const server = await (await fetch(`web-client.json${location.search}`)).json();
const here = (path) => new URL(`.${path}`, location).href;
const query = new URLSearchParams(location.search);
const hasWebsocket = server.websocket && !(server.bosh && query.has("bosh"));
// Images on other hosts load only on a click, because loading them reveals the reader to those hosts.
const ownHosts = [location.hostname, new URL(server.uploads).hostname];

const ofDomain = new URLSearchParams({ domain: server.domain });

// Returns the settings with which Converse.js gets its password from the account page, once the user has signed in there.
async function signIn() {
  const answer = await fetch("account/details");
  const account = await answer.json();
  const wantsOtherDomain = answer.ok && query.has("domain") && !account.jid.endsWith(`@${server.domain}`);
  if (answer.status === 401 || wantsOtherDomain) {
    location.replace(`account/login?next=${query.has("bosh") ? "bosh" : "chat"}&${ofDomain}`);
    await new Promise(() => {});
  }
  // A local account has a password of its own.
  if (account.passwords === null) return {};
  return { jid: account.jid, credentials_url: here("/account/credentials"), auto_login: true, reuse_scram_keys: false };
}

// Converse.js would request a password forever after the browser session has ended.
function followSignOut(api) {
  const leave = () => location.assign(`account/?stay&${ofDomain}#signed-out`);
  api.listen.on("logout", () => fetch("account/logout", { method: "POST" }).finally(leave));
  api.listen.on("beforeFetchLoginCredentials", (_, request) => {
    request.addEventListener("load", () => request.status === 401 && leave());
    return request;
  });
}

// Enables push notifications for the time when this page is closed (docs/features/push.md).
async function enablePush({ api }) {
  const { stx } = converse.env;
  const services = await api.sendIQ(stx`
    <iq xmlns="jabber:client" type="get" to="${api.connection.get().domain}"><query xmlns="http://jabber.org/protocol/disco#items"/></iq>`);
  const gateway = services.querySelector('item[name="Push"]').getAttribute("jid");
  const field = (answer, name) => answer.querySelector(`field[var="${name}"] value`).textContent;
  const info = await api.sendIQ(stx`
    <iq xmlns="jabber:client" type="get" to="${gateway}"><query xmlns="http://jabber.org/protocol/disco#info"/></iq>`);
  await navigator.serviceWorker.register("push-worker.js");
  const { pushManager } = await navigator.serviceWorker.ready;
  const subscription = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: field(info, "vapid") });
  api.listen.once("logout", () => subscription.unsubscribe());
  const { endpoint, keys } = subscription.toJSON();
  const registered = await api.sendIQ(stx`
    <iq xmlns="jabber:client" type="set" to="${gateway}">
      <command xmlns="http://jabber.org/protocol/commands" node="register-push-web">
        <x xmlns="jabber:x:data" type="submit">
          <field var="endpoint"><value>${endpoint}</value></field>
          <field var="p256dh"><value>${keys.p256dh}</value></field>
          <field var="auth"><value>${keys.auth}</value></field>
        </x>
      </command>
    </iq>`);
  await api.sendIQ(stx`
    <iq xmlns="jabber:client" type="set"><enable xmlns="urn:xmpp:push:0" jid="${gateway}" node="${field(registered, "node")}"/></iq>`);
}

converse.plugins.add("meerkat", {
  async initialize() {
    const { api } = this._converse;
    // The default footer loads images from the Converse.js website, which would see every visitor.
    api.elements.define("converse-footer", class extends HTMLElement {});
    if (server.singleSignOn) followSignOut(api);
    if (!server.push || server.guests || !("PushManager" in window)) return;
    const enable = () => {
      if (Notification.permission === "granted" && api.connection.connected()) enablePush({ api }).catch(console.warn);
    };
    api.listen.on("connected", enable);
    api.listen.on("reconnected", enable);
    // Converse.js asks for the permission itself.
    (await navigator.permissions.query({ name: "notifications" })).onchange = enable;
  },
});

document.title = server.domain;
converse.initialize({
  assets_path: here("/web-client"),
  sounds_path: here("/web-client/sounds/"),
  websocket_url: hasWebsocket ? here(server.websocket).replace(/^http/, "ws") : undefined,
  bosh_service_url: hasWebsocket ? undefined : here(server.bosh),
  discover_connection_methods: false,
  default_domain: server.domain,
  muc_domain: server.rooms,
  muc_nickname_from_jid: !server.guests,
  allow_registration: server.registration,
  registration_domain: server.domain,
  // The default provider lists are loaded from a third-party host, which would see every visitor.
  autocomplete_providers_url: "",
  xmpp_providers_url: "",
  render_media: ownHosts,
  embed_3rd_party_media_players: false,
  whitelisted_plugins: ["meerkat"],
  ...(server.guests && { authentication: "anonymous", jid: server.domain, auto_login: true }),
  ...(server.singleSignOn && (await signIn())),
});
