// The entry point: signs in, and shows the page that the URL's fragment names.

import { stopSampling } from "./lib/counters.js";
import { h } from "./lib/dom.js";
import { forgetDomains } from "./lib/domains.js";
import { messageOf, onUnauthorized } from "./lib/api.js";
import { hasCredentials, isSignedIn, resume, signInWithToken, signOut } from "./lib/session.js";
import { BRAND, SITE } from "./lib/site.js";
import { loadTexts } from "./lib/texts.js";
import { forgetDiagnosis } from "./pages/health.js";
import { signInPage, siteErrorPage } from "./pages/sign-in.js";
import { closeDialogs } from "./ui/dialog.js";
import { createShell } from "./ui/shell.js";
import { applyTheme } from "./ui/theme.js";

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
}

function showConsole() {
  reset();
  shell = createShell(() => showSignIn());
  root.replaceChildren(shell.element);
  shell.showPage(false);
}

/** @param {string} [notice] */
function showSignIn(notice) {
  reset();
  document.title = "Sign in · Meerkat";
  root.replaceChildren(signInPage(showConsole, notice));
  /** @type {HTMLElement} */ (root.querySelector("form input")).focus();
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
    root.replaceChildren(siteErrorPage(error));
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

addEventListener("hashchange", () => {
  if (!SITE && location.hash.startsWith("#token=")) return void start();
  closeDialogs();
  shell?.showPage(true);
});

applyTheme();
await (SITE ? startOnSite(SITE.token) : start());
