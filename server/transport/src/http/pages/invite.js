// Shows the invitation or reset link whose token is in the URL fragment, and uses it like any client (XEP-0445).

import { deriveLogin, forgetLogin, onAnnouncement, passLogin, suggestAddress } from "./chat-login.js";
import {
  DESKTOP_APP, find, formatTime, input, isMobile, linkTo, linkToDomain, onSubmit, ownApp, prepareFields, request, showApps,
  showContacts, showError, showHeader, text,
} from "./page.js";

/**
 * @typedef {{uri: string, domain: string, site: string, inviter: string | null, username: string | null,
 *   registers: boolean, resetsPassword: boolean, minPasswordLength: number, expires: string, websocket: string | null,
 *   webClient: boolean, asksName: boolean, qrCode: string[] | null}} Invitation
 * @typedef {{step: string, condition: string, text: string}} Failure
 */

const TIMEOUT_MS = 30_000;
const QUIET_ZONE = 4;
// A chat app may take the end of a sentence for a part of the link.
const token = location.hash.slice(1).replace(/[.,;:!?)]+$/, "");

/** @type {(text: string) => string} */
const escape = (raw) => raw.replace(/[<>&']/g, (character) => `&#${character.charCodeAt(0)};`);

/** @param {Invitation} invitation */
function show(invitation) {
  const { domain, site, inviter, username, resetsPassword, qrCode } = invitation;
  if (resetsPassword) showHeader(text("resetTitle"), "resetIntro", `${username}@${domain}`);
  else if (inviter) showHeader(text("title"), invitation.registers ? "invitedBy" : "contactRequest", inviter);
  else showHeader(text("invitedTo", site), "invitedIntro");
  document.title = find("#site").textContent = site;
  find("#expiry").textContent = text("expires", formatTime(invitation.expires));
  if (domain !== document.documentElement.dataset.domain) linkToDomain(domain);

  // On a phone, the app creates the account and is then logged in.
  const isAppFirst = !invitation.websocket || (isMobile && !resetsPassword);
  if (isAppFirst) find("#account").before(find("#app"));
  // Gajim cannot use a token (XEP-0445), and Conversations refuses a link for an account that it already has.
  const needsForm = (ownApp === DESKTOP_APP || Boolean(resetsPassword)) && Boolean(invitation.websocket);
  find("#opening").hidden = needsForm;
  find("#logging-in").hidden = !needsForm;
  find("#app h2").textContent = text(isAppFirst ? "appHeading" : needsForm ? "appAfterwards" : "appAlternative");
  find("#open").setAttribute("href", invitation.uri);
  // A reset link is not passed to a store, because it gives access to an existing account.
  showApps(resetsPassword ? undefined : invitation.uri);
  if (isAppFirst) guideThroughSteps();
  if (invitation.websocket) showForm(invitation, isAppFirst);
  if (qrCode && !isMobile) showCode(qrCode);
  find("main").hidden = false;
}

/** The prominent button is that of the next step: first the store's, and after a visit there the one that opens the app. */
function guideThroughSteps() {
  const store = find("#recommended .button");
  store.classList.add("primary");
  find("#recommended .actions").onclick = () => {
    store.classList.remove("primary");
    find("#open").classList.add("primary");
  };
}

/** @param {string[]} rows `1` is a dark module. */
function showCode(rows) {
  const size = rows.length + 2 * QUIET_ZONE;
  const runs = rows.flatMap((row, y) =>
    [...row.matchAll(/1+/g)].map((run) => `M${run.index} ${y}h${run[0].length}v1H${run.index}z`));
  find("#phone svg").setAttribute("viewBox", `${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}`);
  find("#phone path").setAttribute("d", runs.join(""));
  find("#phone").hidden = false;
  document.body.classList.add("with-code");
}

/** @type {(invitation: Invitation, isAlternative: boolean) => void} */
function showForm(invitation, isAlternative) {
  const { username, resetsPassword, minPasswordLength: minLength } = invitation;
  find("#account h2").textContent = text(resetsPassword ? "resetHeading" : isAlternative ? "formAlternative" : "formHeading");
  find("#submit").textContent = text(resetsPassword ? "resetSubmit" : "submit");
  find("#submit").classList.toggle("primary", !isAlternative);
  find("#domain").textContent = `@${invitation.domain}`;
  Object.assign(input("username"), { value: username ?? "", readOnly: Boolean(username) });
  find(".field").classList.toggle("fixed", Boolean(username));
  if (minLength > 1) Object.assign(input("password"), { minLength, placeholder: text("passwordHint", minLength) });
  find("#naming").hidden = !invitation.asksName;
  prepareFields();
  onSubmit("form", () => submit(invitation));
  find("#account").hidden = false;
}

/** @param {Invitation} invitation */
async function submit(invitation) {
  const { domain, minPasswordLength, resetsPassword } = invitation;
  // A password manager may enter the whole address.
  const entered = input("username").value.trim().normalize("NFKC").toLowerCase();
  const username = invitation.username ?? (entered.endsWith(`@${domain}`) ? entered.slice(0, -domain.length - 1) : entered);
  const password = input("password").value;
  const isShort = [...password].length < minPasswordLength;
  showError("form", "");
  showError("password", !password ? text("passwordMissing") : isShort ? text("passwordShort", minPasswordLength) : "");
  showError("username", username ? "" : text("usernameMissing"));
  if (!username || !password || isShort) return;

  const failure = await register(invitation, username, password, input("display-name").value.trim());
  if (failure) return showError(...explain(failure));
  const jid = `${username}@${domain}`;
  showHeader(text(resetsPassword ? "resetDone" : "done"), "address", jid);
  for (const part of ["#account", "#phone", "#opening", "#expiry"]) find(part).hidden = true;
  document.body.classList.remove("with-code");
  find("#logging-in").hidden = false;
  find("#app h2").textContent = text(invitation.webClient ? "appAlternative" : "logIn");
  find("#recommended .actions").onclick = null;
  showApps();
  showNextPages("logIn");
  carryLogin(jid, password);
  find("h1").focus();
}

/** @param {string} heading */
function showNextPages(heading) {
  find("#next h2").textContent = text(heading);
  find("#next").hidden = linkTo("chat").hidden && linkTo("account").hidden;
}

/** @type {(jid: string, password: string) => void} The browser is signed in only if the user goes on in it. */
function carryLogin(jid, password) {
  // The web client would otherwise try the keys of the old password.
  forgetLogin(jid);
  suggestAddress(jid);
  input("password").value = "";
  onAnnouncement((ended) => ended === jid && location.replace("../"));
  for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("a[data-page]"))) {
    link.onclick = async (event) => {
      event.preventDefault();
      const account = linkTo("account").hidden ? {} : await request("../account/login", { user: jid, password });
      // Each of the pages leads on to the web client.
      if (!linkTo("chat").hidden) await passLogin(await deriveLogin({ jid, ...account }, password));
      // The used link is not worth going back to, and this page has the password.
      location.replace(link.href);
    };
  }
}

function showInvalid() {
  showHeader(text("invalidTitle"), "invalid");
  showNextPages("usedHeading");
  showContacts();
  find("#app").hidden = true;
  find("#help").hidden = find("main").hidden = false;
}

/** @type {(failure: Failure) => [field: string, message: string]} */
function explain({ step, condition, text: reason }) {
  if (condition === "rejected") return ["form", reason];
  if (condition === "conflict") return ["username", text("usernameTaken")];
  if (condition === "not-acceptable" && step === "account") {
    if (reason.includes("does not allow that username")) return ["username", text("usernameRefused")];
    if (reason.startsWith("the display name")) return ["display-name", text("nameInvalid")];
    return /^(the|a) password/.test(reason) ? ["password", text("passwordInvalid")] : ["username", text("usernameInvalid")];
  }
  if (["item-not-found", "not-allowed"].includes(condition)) return ["form", text("invalid")];
  return ["form", text(condition ? "refused" : "unreachable")];
}

/** @type {(invitation: Invitation, username: string, password: string, name: string) => Promise<Failure | null>} */
function register({ websocket, domain }, username, password, name) {
  const socket = new WebSocket(new URL(`..${websocket}`, location.href).href.replace(/^http/, "ws"), "xmpp");
  /** @type {(id: string, query: string) => void} */
  const set = (id, query) => socket.send(`<iq xmlns='jabber:client' type='set' id='${id}'>${query}</iq>`);
  socket.onopen = () => {
    socket.send(`<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='${escape(domain)}' version='1.0'/>`);
    set("token", `<preauth xmlns='urn:xmpp:pars:0' token='${escape(token)}'/>`);
  };
  return new Promise((resolve) => {
    socket.onclose = () => resolve({ step: "", condition: "", text: "" });
    setTimeout(() => resolve({ step: "", condition: "", text: "" }), TIMEOUT_MS);
    socket.onmessage = ({ data }) => {
      const answer = new DOMParser().parseFromString(data, "text/xml");
      const [error, step] = [answer.querySelector("error"), answer.documentElement.id];
      // The message filter adds its own condition, and its text is meant for the user.
      const condition = error?.querySelector("rejected") ?? error?.firstElementChild;
      if (error) resolve({ step, condition: condition?.localName ?? "", text: error.textContent ?? "" });
      else if (step === "account") resolve(null);
      else if (step === "token") {
        const fields = `<username>${escape(username)}</username><password>${escape(password)}</password>`;
        set("account", `<query xmlns='jabber:iq:register'>${fields}<nick>${escape(name)}</nick></query>`);
      }
    };
  }).finally(() => socket.close());
}

addEventListener("hashchange", () => location.reload());
const answer = await fetch("details", { method: "POST", body: token }).catch(() => null);
if (answer?.ok) show(await answer.json());
else if (answer && answer.status < 500) showInvalid();
else showHeader(text("unreachableTitle"), "unreachable");
