// Shows the server's push notifications while the page is closed.
self.addEventListener("push", (event) => {
  const { count, sender, body } = event.data.json();
  const text = count > 1 ? `${body} (${count})` : body;
  event.waitUntil(self.registration.showNotification(sender ?? location.hostname, { body: text, tag: "messages", renotify: true }));
});

self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  const tabs = clients.matchAll({ type: "window", includeUncontrolled: true });
  const isChat = (tab) => /\/(chat|web-client)\/$/.test(new URL(tab.url).pathname);
  // The front page passes this fragment on to the web client, whatever its path.
  event.waitUntil(tabs.then((all) => all.find(isChat)?.focus() ?? clients.openWindow("./#converse")));
});
