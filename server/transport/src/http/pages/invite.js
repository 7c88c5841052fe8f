// Shows the invitation or reset link whose token is in the URL fragment, and uses it like any client (XEP-0445).

import {
  APPS, DESKTOP_APP, element, find, formatTime, input, isMobile, ownApp, prepareLoginFields, showError, showHeader, text,
} from "./page.js";

/**
 * @typedef {{uri: string, domain: string, site: string, inviter: string | null, username: string | null,
 *   registers: boolean, resetsPassword: boolean, minPasswordLength: number, expires: string, websocket: string | null,
 *   webClient: boolean, qrCode: string[] | null}} Invitation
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

  // On a phone, the app creates the account and is then logged in.
  const isAppFirst = !invitation.websocket || (isMobile && !resetsPassword);
  if (isAppFirst) find("main").prepend(find("#app"));
  // Gajim cannot use a token (XEP-0445), and Conversations refuses a link for an account that it already has.
  const needsForm = (ownApp === DESKTOP_APP || Boolean(resetsPassword)) && Boolean(invitation.websocket);
  find("#opening").hidden = needsForm;
  find("#app h2").textContent = text(isAppFirst ? "appHeading" : needsForm ? "appAfterwards" : "appAlternative");
  find("#open").setAttribute("href", invitation.uri);
  find("#open").classList.toggle("primary", isAppFirst);
  showApps();
  if (invitation.websocket) showForm(invitation, isAppFirst);
  if (qrCode && !isMobile) showCode(qrCode);
  find("main").hidden = false;
}

function showApps() {
  /** @type {(href: string, label: string, className?: string) => HTMLElement} The invitation stays open in its tab. */
  const link = (href, label, className = "") => element("a", { href, className, target: "_blank", rel: "noreferrer" }, label);
  find("#recommended strong").textContent = ownApp.name;
  find("#recommended .muted").textContent = text("recommended");
  find(".actions").append(...Object.entries(ownApp.downloads).map(([store, url]) =>
    link(url, store || text("download"), "button")));
  find("details ul").append(...APPS.filter((app) => app !== ownApp).map(({ name, site, systems }) =>
    element("li", {}, link(site, name), element("span", { className: "muted" }, systems))));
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
  prepareLoginFields();
  find("form").onsubmit = async (event) => {
    event.preventDefault();
    input("submit").disabled = true;
    await submit(invitation);
    input("submit").disabled = false;
  };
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

  const failure = await register(invitation, username, password);
  if (failure) return showError(...explain(failure));
  showHeader(text(resetsPassword ? "resetDone" : "done"), "address", `${username}@${domain}`);
  for (const part of ["#account", "#phone", "#opening", "#expiry"]) find(part).hidden = true;
  document.body.classList.remove("with-code");
  find("#app h2").textContent = text("logIn");
  find("#web").hidden = !invitation.webClient;
  find("h1").focus();
}

/** @type {(failure: Failure) => [field: string, message: string]} */
function explain({ step, condition, text: reason }) {
  if (condition === "rejected") return ["form", reason];
  if (condition === "conflict") return ["username", text("usernameTaken")];
  if (condition === "not-acceptable" && step === "account") {
    return /^(the|a) password/.test(reason) ? ["password", text("passwordInvalid")] : ["username", text("usernameInvalid")];
  }
  if (["item-not-found", "not-allowed"].includes(condition)) return ["form", text("invalid")];
  return ["form", text(condition ? "refused" : "unreachable")];
}

/** @type {(invitation: Invitation, username: string, password: string) => Promise<Failure | null>} */
function register({ websocket, domain }, username, password) {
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
        set("account", `<query xmlns='jabber:iq:register'>${fields}</query>`);
      }
    };
  }).finally(() => socket.close());
}

addEventListener("hashchange", () => location.reload());
const answer = await fetch("details", { method: "POST", body: token }).catch(() => null);
if (answer?.ok) show(await answer.json());
else if (answer && answer.status < 500) showHeader(text("invalidTitle"), "invalid");
else showHeader(text("unreachableTitle"), "unreachable");
