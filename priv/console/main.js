// The entry point: signs in, and shows the page that the URL's fragment names.

import { stopSampling } from "./lib/counters.js";
import { h } from "./lib/dom.js";
import { forgetDomains } from "./lib/domains.js";
import { fallback, messageOf, onUnauthorized, prepare, request } from "./lib/api.js";
import { caller, hasCredentials, isSignedIn, ownAccount, resume, signInWithToken, signOut } from "./lib/session.js";
import { BRAND, loadSiteLogins, SITE } from "./lib/site.js";
import { loadTexts, t } from "./lib/texts.js";
import { forgetDiagnosis } from "./pages/health.js";
import { signInPage, siteNoticePage } from "./pages/sign-in.js";
import { closeDialogs } from "./ui/dialog.js";
import { button, failure, notice } from "./ui/parts.js";
import { createShell } from "./ui/shell.js";
import { applyTheme } from "./ui/theme.js";

const SIGN_OUT_TIMEOUT_MS = 10_000;
const RETRY_MS = 2_000;

/** The other tabs receive the name of a caller who signs out. The site's pages announce their sign-outs here too. */
const signOuts = new BroadcastChannel("meerkat-sign-outs");
// A sign-out must be able to begin without a network.
const siteLogins = SITE && loadSiteLogins();
const root = /** @type {HTMLElement} */ (document.getElementById("app"));
/** @type {ReturnType<typeof createShell> | null} */
let shell = null;

function reset() {
  shell?.close();
  shell = null;
  closeDialogs();
  stopSampling();
  forgetDomains();
  forgetDiagnosis();
  document.getElementById("toasts")?.replaceChildren();
}

function showConsole() {
  reset();
  shell = createShell(SITE ? leaveSite : leave);
  root.replaceChildren(shell.element);
  shell.showPage(false);
}

/** @param {string} [problem] */
function showSignIn(problem) {
  reset();
  document.title = "Sign in · Meerkat";
  root.replaceChildren(signInPage(showConsole, problem));
  /** @type {HTMLElement} */ (root.querySelector("form input")).focus();
}

async function leave() {
  const { name } = caller();
  // The link of `meerkatctl console` may still be in a terminal or in the browser's history.
  const link = /^token:(console-[0-9a-f]{8})$/.exec(name)?.[1];
  const revoke = prepare("token/revoke", { name: link }, SIGN_OUT_TIMEOUT_MS);
  signOut();
  signOuts.postMessage(name);
  reset();
  root.replaceChildren();
  while (link && !(await revoke().catch(fallback(true, "unauthorized", "notFound")).catch(() => false))) {
    const advice = `Keep this page open: it tries again. Or run meerkatctl token revoke --name ${link}.`;
    if (!root.hasChildNodes()) showSignIn(`The server has not confirmed your sign-out, so the link is still valid. ${advice}`);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  if (!isSignedIn()) showSignIn();
}

async function leaveSite() {
  const jid = ownAccount();
  signOut();
  reset();
  root.replaceChildren();
  const problem = notice("warning", t("The server has not confirmed your sign-out. Keep this page open: it tries again."));
  await (await siteLogins)?.signOut(jid, () => problem.isConnected || root.replaceChildren(siteNoticePage(problem)));
  location.replace("../account/?stay");
}

/** The credentials may have ended in another tab, or on another device. `onUnauthorized` handles the refusal. */
function checkCredentials() {
  if (isSignedIn()) request("caller").catch(() => {});
}

/** Takes the token of a link from `meerkatctl console` out of the address bar. */
function takeToken() {
  const token = /^#token=(.+)/.exec(location.hash)?.[1];
  if (token) history.replaceState(null, "", "#/");
  return token;
}

/** @param {string} token */
async function startOnSite(token) {
  document.querySelector("link[rel=icon]")?.replaceWith(h("link", { rel: "icon", href: BRAND.logo }));
  document.documentElement.classList.add("site");
  await loadTexts();
  try {
    await signInWithToken(token);
    showConsole();
  } catch (error) {
    // The server has just accepted the session, so a reload could become a loop.
    root.replaceChildren(siteNoticePage(failure(error), button(t("Try again"), () => location.reload(), { kind: "primary" })));
  }
}

async function start() {
  const token = takeToken();
  if (!token && !hasCredentials()) return showSignIn();
  try {
    await (token ? signInWithToken(token) : resume());
    showConsole();
  } catch (error) {
    showSignIn(messageOf(error));
  }
}

onUnauthorized(() => {
  if (!isSignedIn()) return;
  signOut();
  // The server leads to its sign-in, or explains that the account is no longer an administrator.
  if (SITE) location.reload();
  else showSignIn("Your credentials have expired or were revoked. Sign in again.");
});

signOuts.addEventListener("message", ({ data }) => {
  if (SITE || !isSignedIn() || data !== caller().name) return checkCredentials();
  signOut();
  showSignIn();
});

document.addEventListener("visibilitychange", () => document.hidden || checkCredentials());

addEventListener("hashchange", () => {
  if (!SITE && location.hash.startsWith("#token=")) return void start();
  closeDialogs();
  shell?.showPage(true);
});

applyTheme();
await (SITE ? startOnSite(SITE.token) : start());
