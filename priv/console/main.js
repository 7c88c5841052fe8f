// The entry point: signs in, and shows the page that the URL's fragment names.

import { stopSampling } from "./lib/counters.js";
import { forgetDomains } from "./lib/domains.js";
import { messageOf, onUnauthorized } from "./lib/api.js";
import { hasCredentials, isSignedIn, resume, signInWithToken, signOut } from "./lib/session.js";
import { forgetDiagnosis } from "./pages/health.js";
import { signInPage } from "./pages/sign-in.js";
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
  showSignIn("Your credentials have expired or were revoked. Sign in again.");
});

addEventListener("hashchange", () => {
  if (location.hash.startsWith("#token=")) return void start();
  closeDialogs();
  shell?.showPage(true);
});

applyTheme();
await start();
