// Completes the front page with the apps for the visitor's device, and with the way to get an account.

import { find, linkTo, showApps, showContacts, text } from "./page.js";

const { domain = "", joining = "" } = document.documentElement.dataset;
const chat = linkTo("chat");

// The server does not see the fragment of a link to a room or a contact in the web client.
if (location.hash.startsWith("#converse") && !chat.hidden) location.replace(chat.href + location.hash);

showApps();
showContacts();
find("#address").textContent = text(joining === "joinProvider" ? "frontAppPassword" : "frontAddress", domain);
find("#join .muted").textContent = text(joining);
find("#register").setAttribute("href", `${chat.href}#converse/register`);
find("#register").hidden = joining !== "joinOpen" || chat.hidden;
find("#app").hidden = find("#join").hidden = false;
