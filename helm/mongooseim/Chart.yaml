# The other files are links to those of the chart `meerkat`. See docs/migrate/mongooseim-configuration.md.
apiVersion: v2
name: mongooseim
description: The Meerkat XMPP server, with the object names and client ports of MongooseIM's chart
type: application
version: 0.6.0
appVersion: 0.6.0
keywords: [xmpp, jabber, chat, messaging]
annotations:
  meerkat/replaces: mongooseim
