// Shows the invitation whose token is in the URL fragment, and registers with it like any client (XEP-0445).
const find = (selector) => document.querySelector(selector);
const showStatus = (text) => (find("#status").textContent = text);
const escape = (text) => text.replace(/[<>&']/g, (character) => `&#${character.charCodeAt()};`);
const token = location.hash.slice(1);

function register({ websocket, domain, webClient }, username, password) {
  const socket = new WebSocket(new URL(`..${websocket}`, location).href.replace(/^http/, "ws"), "xmpp");
  const set = (id, query) => socket.send(`<iq xmlns='jabber:client' type='set' id='${id}'>${query}</iq>`);
  const end = (text) => {
    showStatus(text);
    socket.onclose = null;
    socket.close();
  };
  socket.onclose = () => showStatus("The server cannot be reached; try again.");
  socket.onopen = () => {
    socket.send(`<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='${escape(domain)}' version='1.0'/>`);
    set("token", `<preauth xmlns='urn:xmpp:pars:0' token='${escape(token)}'/>`);
  };
  socket.onmessage = ({ data }) => {
    const answer = new DOMParser().parseFromString(data, "text/xml");
    const [error, id] = [answer.querySelector("error"), answer.documentElement.id];
    if (error) {
      end(error.querySelector("conflict") ? "That name is taken." : error.textContent || error.firstChild.localName);
    } else if (id === "token") {
      set("account", `<query xmlns='jabber:iq:register'><username>${escape(username)}</username><password>${escape(password)}</password></query>`);
    } else if (id === "account") {
      end(`Your address is ${username}@${domain}. Log in with it and your password, in any XMPP app.`);
      find("main").hidden = true;
      find("#web").hidden = !webClient;
    }
  };
}

function show(invite) {
  const greeting = invite.inviter ? `${invite.inviter} invites you` : `You are invited to ${invite.domain}`;
  showStatus(`${greeting}. The invitation expires on ${new Date(invite.expires).toLocaleString()}.`);
  find("#open").href = invite.uri;
  find("main").hidden = false;
  const form = find("form");
  form.hidden = !invite.websocket;
  Object.assign(form.username, { value: invite.username ?? "", readOnly: Boolean(invite.username) });
  if (invite.minPasswordLength > 1) {
    Object.assign(form.password, { minLength: invite.minPasswordLength, placeholder: `At least ${invite.minPasswordLength} characters` });
  }
  form.onsubmit = (event) => {
    event.preventDefault();
    register(invite, form.username.value.trim(), form.password.value);
  };
}

const answer = await fetch("details", { method: "POST", body: token });
if (answer.ok) show(await answer.json());
else showStatus(await answer.text());
