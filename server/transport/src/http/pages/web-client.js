// Starts Converse.js for the server that served this page. `?bosh` selects BOSH instead of WebSocket.
import converse from "./web-client/converse.min.js";
import {
  claimLogin, endLogin, forgetEndedLogins, forgetLogin, isSuperseded, onAnnouncement, preparePassword, rememberedAccount, signOut,
  suggestAddress, suggestedAddress, takeLogin, withinTimeout,
} from "./web-client/chat-login.js";

const NICK = "http://jabber.org/protocol/nick";
/** The texts of the errors with which the server ends a login for good. */
const REVOCATIONS = [
  "this session was closed by another client of the account", "this device's access was revoked", "the account was removed",
];
const BIND_ERROR = ':scope > iq[id="_bind_auth_2"]:not([from]) > error';
const RETRY_MS = 2_000;

let passedLogin = takeLogin();
const here = (path) => new URL(`.${path}`, import.meta.url).href;
const server = await (await fetch(here(`/web-client.json${location.search}`))).json();
const texts = JSON.parse(document.documentElement.dataset.texts ?? "{}");
const query = new URLSearchParams(location.search);
const hasWebsocket = server.websocket && !(server.bosh && query.has("bosh"));
// Images on other hosts load only on a click, because loading them reveals the reader to those hosts.
const ownHosts = [location.hostname, new URL(server.uploads).hostname];

const ofDomain = new URLSearchParams({ domain: server.domain });
// The reason why this page has loaded itself again.
const ending = history.state?.ending;
history.replaceState(null, "");

// Returns the settings with which Converse.js gets its password from the account page, once the user has signed in there.
async function signIn() {
  const answer = await fetch(here("/account/details"));
  const account = await answer.json();
  const wantsOtherDomain = answer.ok && query.has("domain") && !account.jid.endsWith(`@${server.domain}`);
  const former = rememberedAccount();
  if (answer.status === 401 || wantsOtherDomain) {
    if (former.endsWith(`@${server.domain}`)) await forgetLogin(former);
    location.replace(here(`/account/login?next=${query.has("bosh") ? "bosh" : "chat"}&${ofDomain}`));
    await new Promise(() => {});
  }
  // A local account has a password of its own.
  if (account.passwords === null) return {};
  if (!answer.ok) return new Promise((resolve) => setTimeout(resolve, RETRY_MS)).then(signIn);
  if (former && former !== account.jid) await endLogin(former);
  // A resumed session would not load the rooms' messages again.
  sessionStorage.clear();
  const url = here(`/account/credentials?${new URLSearchParams({ account: account.jid })}`);
  return { jid: account.jid, credentials_url: url, auto_login: true, reuse_scram_keys: false };
}

// Leaves the page when its login ends. Converse.js would keep the password, the nickname and the chats, or log in again.
function followEndOfLogin(_converse) {
  const { api, state, storage } = _converse;
  const { Strophe } = converse.env;
  const hasBrowserSession = Boolean(api.settings.get("credentials_url"));
  let [account, isAutomatic, isLeaving] = [hasBrowserSession ? api.settings.get("jid") : "", true, false];
  const shownAccount = () => account || _converse.session.get("bare_jid") || api.settings.get("jid");

  // The cause is "logout", "revoked", "announced" by another tab, "expired" if the credentials no longer work, or "lost" if
  // Converse.js has given up the connection.
  async function leave(cause) {
    if (isLeaving) return;
    isLeaving = true;
    const jid = shownAccount();
    document.querySelector("converse-root").remove();
    // Converse.js would write its data back, even while the page unloads.
    const methods = ["getItem", "getItems", "keys", "length", "setItem", "setItems", "removeItem"];
    for (const store of Object.values(storage)) methods.forEach((name) => (store[name] = () => new Promise(() => {})));
    const closing = withinTimeout(disconnect(), RETRY_MS);
    const isDeliberate = cause === "logout" || cause === "revoked";
    if (server.guests || cause === "lost" || (!isDeliberate && isSuperseded())) sessionStorage.clear();
    else if (cause === "logout" || (cause === "revoked" && hasBrowserSession)) {
      await signOut(jid, () => (document.getElementById("sign-out-failed").hidden = false));
    } else if (cause === "revoked") await endLogin(jid);
    else {
      await forgetLogin(jid, cause === "announced");
      if (cause === "expired" && !hasBrowserSession) suggestAddress(jid);
    }
    await closing;
    if (server.singleSignOn && cause !== "lost") return location.replace(here(`/account/?stay&${ofDomain}#signed-out`));
    history.replaceState({ ending: cause }, "", location.pathname + location.search);
    location.reload();
  }

  async function disconnect() {
    const connection = api.connection.get();
    api.settings.set({ auto_reconnect: false });
    connection?.debouncedReconnect.cancel();
    if (!connection?.connected) return;
    await new Promise((resolve) => {
      connection.connect_callback = (status) => status === Strophe.Status.DISCONNECTED && resolve();
      connection.disconnect();
    });
  }

  // Strophe.js reports neither the text of an error, nor over BOSH its condition. Other users can send deeper elements.
  const inspect = (wrapper) => {
    // It also takes an outage for a wrong password.
    if (wrapper?.querySelector(`:scope > failure > temporary-auth-failure, ${BIND_ERROR}[type="wait"]`)) isAutomatic = false;
    for (const error of wrapper?.querySelectorAll(`:scope > error, ${BIND_ERROR}`) ?? []) {
      if (REVOCATIONS.includes(error.querySelector("text")?.textContent)) leave("revoked");
      else if (error.querySelector("reset")) leave("expired");
    }
    return wrapper;
  };
  const [{ _checkStreamError }, { _reqToData }] = [Strophe.Websocket.prototype, Strophe.Bosh.prototype];
  Strophe.Websocket.prototype._checkStreamError = function (wrapper, status) {
    return _checkStreamError.call(this, inspect(wrapper), status);
  };
  Strophe.Bosh.prototype._reqToData = function (request) {
    return inspect(_reqToData.call(this, request));
  };

  api.listen.on("beforeLogout", () => leave("logout").then(() => new Promise(() => {})));
  api.listen.on("connected", () => (account = _converse.session.get("bare_jid")));
  api.listen.on("disconnected", () => account && leave("lost"));
  if (server.guests) return;
  onAnnouncement((jid) => jid && jid === shownAccount() && leave("announced"));
  api.listen.on("login", (_, attempt) => {
    isAutomatic = attempt.automatic || Boolean(account);
    if (!isAutomatic || passedLogin?.keys) claimLogin(true);
    else if (hasBrowserSession || rememberedAccount()) claimLogin();
    return attempt;
  });
  // By this ID, the server refuses a login that was revoked while the browser was not connected.
  api.listen.on("beforeResourceBinding", () => {
    const connection = api.connection.get();
    connection.jid = connection.jid.replace(/(\/converse\.js-\d+).*/, `$1-${claimLogin()}`);
  });
  api.listen.on("beforeFetchLoginCredentials", (_, request) => {
    request.addEventListener("load", () => request.status === 401 && leave("expired"));
    return request;
  });
  state.connfeedback.on("change:connection_status", (_, status) => {
    if (status === Strophe.Status.AUTHFAIL && isAutomatic && !hasBrowserSession) leave("expired");
  });
}

// With single sign-on, no form asks whether the device is trusted. Only an encrypted message cannot be loaded again.
function storeNoHistory({ state }) {
  const prototype = Object.getPrototypeOf(state.config.storage);
  const { save } = prototype;
  prototype.save = async function (model) {
    const isRestorable = /^converse\.(messages|muc-private-msgs)-/.test(this.name) && !model.get("is_encrypted");
    return isRestorable ? model.toJSON() : save.call(this, model);
  };
}

// Logs in with the keys from the invitation page or the account page, or else suggests the address.
function followLocalLogin({ api, state }) {
  const { Strophe, u } = converse.env;
  const address = passedLogin?.jid ?? suggestedAddress();
  api.listen.on("beforeAttemptNonPreboundSession", async (_, attempt) => {
    const login = passedLogin;
    passedLogin = undefined;
    if (login?.keys) {
      await u.setUserJID(login.jid);
      (await u.savedLoginInfo(login.jid)).save({ scram_keys: login.keys });
      return { credentials: { jid: login.jid, password: login.keys } };
    }
    // Before this point, the setting would select the account to log in to.
    if (attempt.automatic && address) api.settings.set("jid", address);
    return { credentials: undefined };
  });
  api.listen.on("connected", () => suggestAddress(""));
  const message = { expired: texts.logInAgain, revoked: texts.signedOut }[ending];
  if (message) state.connfeedback.set({ connection_status: Strophe.Status.DISCONNECTED, message });
}

// Strophe.js derives SCRAM keys from the password as typed. PLAIN stays unchanged, because LDAP may need the exact text.
function prepareScramPasswords() {
  const { SASLSHA1, SASLSHA256, SASLSHA384, SASLSHA512 } = converse.env.Strophe;
  for (const { prototype } of [SASLSHA1, SASLSHA256, SASLSHA384, SASLSHA512]) {
    const { onChallenge } = prototype;
    prototype.onChallenge = function (connection, ...others) {
      if (typeof connection.pass === "string") connection.pass = preparePassword(connection.pass);
      return onChallenge.call(this, connection, ...others);
    };
  }
}

// Joins rooms under the display name. Converse.js takes the username for a bookmark without a nickname, such as a group's.
function useNameInRooms({ api, exports, session, state }) {
  const { Strophe } = converse.env;
  exports.getDefaultMUCNickname = () => {
    const jid = session.get("bare_jid");
    // A resourcepart cannot have every symbol or invisible character (RFC 7622 section 3.4).
    const name = state.vcards?.get(jid)?.get("nickname")?.replace(/[^\p{L}\p{M}\p{N}\p{P} ]|\p{DI}|\p{Me}/gu, "").trim();
    return name || Strophe.unescapeNode(Strophe.getNodeFromJid(jid));
  };
  const { create } = api.rooms;
  api.rooms.create = (jid, settings = {}) =>
    (typeof jid === "string" && typeof settings === "object" ? api.rooms.get(jid, settings ?? {}, true) : create(jid, settings));
  api.listen.on("getNicknameForMUC", async (_, nickname) => {
    await api.waitUntil("VCardsInitialized");
    await api.vcard.update(session.get("bare_jid")).catch(console.warn);
    return nickname;
  });
}

// Converse.js takes names from vCards, and keeps these for good. The notification of a new nickname (XEP-0172) refreshes one.
function followNames({ api, state }) {
  const { Strophe } = converse.env;
  api.listen.on("addClientFeatures", () => api.disco.own.features.add(`${NICK}+notify`));
  const refresh = async (jid, name) => {
    await api.waitUntil("VCardsInitialized");
    const card = state.vcards.get(jid);
    if (!card || (card.get("nickname") ?? "") === name) return;
    await api.vcard.update(jid, true);
    // Other clients change only the nickname, even if the account has a vCard.
    if (name) card.save({ nickname: name });
  };
  const listen = () => api.connection.get().addHandler((message) => {
    const nick = message.querySelector(`:scope > event > items[node="${NICK}"] nick`);
    const from = message.getAttribute("from") ?? "";
    if (nick && !Strophe.getResourceFromJid(from)) refresh(from, nick.textContent.trim()).catch(console.warn);
    return true;
  }, "http://jabber.org/protocol/pubsub#event", "message");
  api.listen.on("connected", listen);
  api.listen.on("reconnected", listen);
}

// Replaces the name, the logo and the links of Converse.js with those of this site.
function showSite({ api }) {
  const { html } = converse.env;
  const showing = (id) => class extends HTMLElement {
    connectedCallback() {
      this.replaceChildren(document.getElementById(id)?.content.cloneNode(true) ?? "");
      const account = this.querySelector('[data-page="account"]');
      if (account && query.has("domain")) account.search = ofDomain;
      if (server.guests) this.querySelectorAll("a").forEach((link) => (link === account ? link.remove() : link.removeAttribute("href")));
    }
  };
  api.elements.define("converse-brand-logo", showing("site-brand"));
  api.elements.define("converse-controlbox-navbar", showing("site-bar"));
  api.elements.define("converse-about-modal", class extends HTMLElement {});
  // The default footer loads images from the Converse.js website, which would see every visitor.
  api.elements.define("converse-footer", class extends HTMLElement {});
  api.elements.define("converse-user-profile", class extends api.elements.registry["converse-user-profile"] {
    render() {
      return html`<converse-controlbox-navbar></converse-controlbox-navbar>${super.render()}`;
    }
  });
}

// Converse.js has a button without a name, and links without a target, which the keyboard cannot reach.
function improveAccessibility({ api }) {
  api.elements.define("converse-popover", class extends api.elements.registry["converse-popover"] {
    updated(changes) {
      super.updated(changes);
      this.querySelector("button")?.setAttribute("aria-label", this.title);
    }
  });
  const controls = "converse-root a:not([href], .site-home)";
  addEventListener("keydown", ({ key, target }) => {
    if (key === "Tab") document.querySelectorAll(`${controls}:not([tabindex])`).forEach((link) => link.setAttribute("tabindex", "0"));
    else if (key === "Enter" && target.matches(controls)) target.click();
  }, true);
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
  await navigator.serviceWorker.register(here("/push-worker.js"));
  const { pushManager } = await navigator.serviceWorker.ready;
  const subscription = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: field(info, "vapid") });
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
    showSite(this._converse);
    improveAccessibility(this._converse);
    followEndOfLogin(this._converse);
    if (server.guests) this._converse.state.config.set({ trusted: false });
    else {
      if (api.settings.get("credentials_url")) storeNoHistory(this._converse);
      else followLocalLogin(this._converse);
      prepareScramPasswords();
      followNames(this._converse);
      useNameInRooms(this._converse);
    }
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

if (!server.guests) await forgetEndedLogins();
// The browser may have kept this page in memory during a sign-out.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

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
  show_client_info: false,
  whitelisted_plugins: ["meerkat"],
  ...(server.guests && { authentication: "anonymous", jid: server.domain, auto_login: !ending, persistent_store: "sessionStorage" }),
  ...(server.singleSignOn && (await signIn())),
});
