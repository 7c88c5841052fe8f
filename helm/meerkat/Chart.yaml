apiVersion: v2
name: meerkat
description: An XMPP server that runs as a single node or as a cluster
type: application
version: 0.6.0
appVersion: 0.6.0
keywords: [xmpp, jabber, chat, messaging]
