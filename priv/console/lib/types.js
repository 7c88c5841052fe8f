// The results of the commands, as far as the pages use them. This file has only types, so the server does not serve it.

/**
 * The commands that have a single result.
 * @typedef {Record<Change, {message: string}> & Record<Creation, {jid: string, message: string}> & {
 *   "account/countOnlineUsers": number,
 *   "account/getBan": {banned: boolean, reason: string | null, until: string | null},
 *   "account/getUserDetails": Account,
 *   "account/recover": {message: string, review: string[], notEnded: string[], resetLink?: NewInvitation},
 *   "cluster/status": ClusterStatus,
 *   "cluster/remove": string,
 *   "cluster/transfer-leader": string,
 *   "domain/details": Domain,
 *   "events/status": EventsStatus,
 *   "group/details": Group & {members: string[]},
 *   "invite/create": NewInvitation,
 *   "invite/replace": NewInvitation,
 *   "invite/resetPassword": NewInvitation,
 *   "message/get": {sender: string, body: string | null, earlierBodies: string[], timestamp: string, edited: boolean,
 *     removed: boolean},
 *   "muc/getRoomConfig": {config: Record<string, string>},
 *   "muc_light/addMembers": {results: {code: string | null, message: string}[], missingAccounts?: string[]},
 *   "muc_light/createRoom": {jid: string},
 *   "muc_light/getRoomConfig": {name: string, participants: RoomUser[], options: {key: string, value: string}[]},
 *   "offline/countMessages": number,
 *   "report/delete": {deleted: number},
 *   "server/doctor": Diagnosis,
 *   "server/logs": {lines: LogLine[], missingNodes: string[]},
 *   "server/status": Status,
 *   "session/countSessions": number,
 *   "session/kickUserSession": {kicked: boolean, message: string},
 *   "stat/usage": Usage,
 *   "token/create": {name: string, token: string},
 *   "vcard/getVcard": Vcard,
 * } & Record<UnusedResult, unknown>} Results
 *
 * @typedef {"account/banUser" | "account/changeUserPassword" | "account/removeUser" | "account/unbanUser"
 *   | "certificate/renew" | "cluster/drain" | "device/revoke" | "domain/add" | "domain/disable" | "domain/enable"
 *   | "domain/remove" | "group/addMember" | "group/create" | "group/delete" | "group/removeMember" | "group/setRoom"
 *   | "group/rename" | "group/setReach"
 *   | "invite/revoke" | "s2s/close" | "spam/allow" | "spam/block" | "spam/unblock" | "token/revoke"
 *   | "account/announce" | "offline/deleteMessages"} Change
 * @typedef {"account/registerUser" | "muc/createInstantRoom"} Creation
 * @typedef {"muc/changeRoomConfiguration" | "muc/deleteRoom" | "muc/kickUser" | "muc/setUserAffiliation"
 *   | "muc_light/deleteRoom" | "muc_light/kickUser" | "roster/deleteContact" | "upload/remove" | "message/remove"
 *   | "vcard/setDisplayName" | "vcard/setVcard"} UnusedResult
 */

/**
 * The commands that return a list, with the type of its items.
 * @typedef {{
 *   "account/listRooms": {jid: string, name: string, affiliation: string},
 *   "account/listUserDetails": Account,
 *   "audit/list": AuditRecord,
 *   "certificate/list": Certificate,
 *   "cluster/list": ClusterNode,
 *   "device/list": Device,
 *   "domain/list": Domain,
 *   "group/list": Group,
 *   "invite/list": Invitation,
 *   "muc/listRoomAffiliations": RoomUser,
 *   "muc/listRoomUsers": RoomUser,
 *   "muc/listRooms": {jid: string, title: string, private: boolean, persistent: boolean, node: string | null,
 *     usersNumber?: number},
 *   "muc_light/listRooms": {jid: string, name: string, subject: string, usersNumber: number},
 *   "offline/listMessages": {timestamp: string, from: string | null, body: string | null},
 *   "report/list": Report,
 *   "roster/listContacts": {jid: string, name: string, groups: string[], subscription: string, ask: string,
 *     fromGroup?: boolean},
 *   "s2s/list": Stream,
 *   "s2s/status": Stream,
 *   "server/counters": {node: string, counters: Counters | null},
 *   "server/jobs": Job,
 *   "session/listUserSessions": Session,
 *   "turn/status": {node: string, host: string, port: number, addresses: string[], allocations: number, capacity: number,
 *     error: string | null},
 *   "spam/list": {jid: string, allowed: boolean, hard: boolean, added: string},
 *   "spam/status": {name: string, entries: number, read: string | null, error: string | null},
 *   "token/list": Token,
 *   "upload/list": Upload,
 * }} Lists
 */

/**
 * The commands that report their progress, with the type of its items.
 * @typedef {{"message/removeByAuthor": {messages: number}}} Streams
 */

/**
 * @typedef {{name: string, role: string, domains: string[] | null, commands: string[]}} Caller
 *
 * @typedef {{
 *   jid: string, created: string, banned: boolean, banReason: string | null, sessions: number, lastLogout: string | null,
 *   limits?: {reach: string, group: string | null}[], admin?: boolean, name?: string,
 * }} Account
 *
 * @typedef {{
 *   time: string, node: string, caller: string, interface: string, address: string | null, command: string,
 *   targets: string[], outcome: string,
 * }} AuditRecord
 *
 * @typedef {{
 *   source: "acme" | "file" | "selfSigned" | "database", names: string[], expires: string | null, name?: string,
 *   domain?: string, omitted?: Record<string, string>, isOrdering?: boolean, nextOrder?: string | null,
 *   error?: string | null,
 * }} Certificate
 *
 * @typedef {{
 *   node: string, role: string, state: string, running: boolean, sessions: number, version: string | null,
 *   commit?: string, lastContactMs: number | null,
 *   address: string, own: boolean, trouble?: string,
 * }} ClusterNode
 *
 * @typedef {{
 *   node: string, state: string, reason: string | null, leader: string | null, quorum: boolean, voters: number,
 *   nodes: number, nodesUp: number, term: number, log: number, applied: number, snapshot: number, leaderChanges: number,
 *   queuedParcels: number, queuedBytes: number, clusterVersion: number | null, upgradeWaitsFor: string[], advice?: string,
 * }} ClusterStatus
 *
 * @typedef {{
 *   uptimeMs: number, sessions: number, connections: number, queuedWrites: number, queuedCommits: number,
 *   queuedPasswords: number, memoryBytes: number | null, messagesReceived: number, messagesSent: number,
 *   bytesReceived: number, bytesSent: number, logins: number, failedLogins: number, remoteStanzasReceived: number,
 *   remoteStanzasSent: number,
 * }} Counters
 *
 * @typedef {{
 *   id: string, software: string, name: string, firstSeen: string, lastSeen: string, connected: boolean, token: boolean,
 *   password: boolean, push?: string[],
 * }} Device
 *
 * @typedef {{findings: Finding[], ok: number, warnings: number, failed: number}} Diagnosis
 *
 * @typedef {{
 *   domain: string, state: "enabled" | "disabled" | "removing", configured: boolean, accounts: number,
 *   changed: string | null, certificate: string | null, mucDomain: string, mucLightDomain: string,
 * }} Domain
 *
 * @typedef {{bytes: number, maxBytes: number, whenFull: string, dropped: number, sinks: Sink[]}} EventsStatus
 *
 * @typedef {{check: string, level: "ok" | "warning" | "failed", seen: string, advice?: string}} Finding
 *
 * @typedef {{
 *   name: string, domain: string, everyone: boolean, size: number, shownTo: string[], room: string | null,
 *   roomDestroyed: boolean, pending: boolean, directory: boolean, invited: boolean, reach: string | null,
 * }} Group
 *
 * @typedef {{
 *   id: string, domain: string, inviter: string | null, username: string | null, registers: boolean, expires: string,
 *   uses: number, groups: string[], resetsPassword: boolean, note?: string, created?: string,
 * }} Invitation
 *
 * @typedef {{
 *   name: string, state: string, lastRun: string | null, lastError: string | null, lastErrorTime: string | null,
 * }} Job
 *
 * @typedef {{time: string, node: string, level: "error" | "warning" | "info", target: string, message: string}} LogLine
 *
 * @typedef {{uri: string, page: string | null, expires: string, qr?: string[]}} NewInvitation
 *
 * @typedef {{
 *   time: string, reporter: string, jid: string, reason: string, text: string, stanzaIds: string[],
 *   rooms?: Record<string, string>,
 * }} Report
 *
 * @typedef {{jid: string, affiliation: string, nick?: string, role?: string}} RoomUser
 *
 * @typedef {{
 *   user: string, node: string, connection?: string, ip?: string, priority?: number | null, uptime?: number,
 *   mechanism?: string, sleeping?: boolean,
 * }} Session
 *
 * @typedef {{
 *   name: string, kind: string, address: string, events: string[], trouble: string | null, rows: number, bytes: number,
 *   oldest: string | null, lastSuccess: string | null, lastError: {time: string, message: string} | null,
 *   confirmed: number, rejected: number, lost: number,
 * }} Sink
 *
 * @typedef {{
 *   version: string, node: string, uptime: number, ready: boolean, conditions: string[], cluster: ClusterStatus,
 *   memory?: {usedBytes: number, budgetBytes: number, stage: string}, servers: unknown[],
 * }} Status
 *
 * @typedef {{
 *   domain: string, host: string | null, direction: string, state: string, node: string, seconds: number,
 *   waiting: number | null, unsaved: number | null, attempts: number | null, nextTrySeconds: number | null,
 *   error: string | null, address: string | null, tls: string | null, cipher: string | null, certificate: string | null,
 *   authentication: string | null, openedBy: string | null, verifiedBy: string | null, confirmedBy: string | null,
 *   bidirectional: boolean,
 * }} Stream
 *
 * @typedef {{
 *   name: string, role: string, domains: string[] | null, created: string, expires: string | null, expired: boolean,
 *   lastUsed: string | null, suspended: boolean,
 * }} Token
 *
 * @typedef {{
 *   name: string, file: string, size: number, contentType: string | null, created: string, expires: string | null,
 *   stored: boolean,
 * }} Upload
 *
 * @typedef {{
 *   accounts: number, activeUsers: {day: number, week: number, month: number}, databaseBytes: number | null,
 *   uploadBytes: number, uploadLimitBytes: number | null, diskFreeBytes: number | null, lastBackup?: string | null,
 * }} Usage
 *
 * @typedef {{formattedName?: string, nickname?: string[], email?: {userId?: string, tags?: string[]}[]}} Vcard
 */

/**
 * The parts of the OpenAPI document from which forms are generated.
 * @typedef {{
 *   summary: string, description?: string, tags: string[], "x-meerkat-role": string, "x-meerkat-effect": string,
 *   "x-meerkat-stream"?: boolean, requestBody?: {content: {"application/json": {schema: Schema}}},
 * }} Operation
 *
 * @typedef {{
 *   type?: string, format?: string, description?: string, enum?: string[], default?: unknown,
 *   properties?: Record<string, Schema>, required?: string[], items?: Schema, "x-meerkat-order"?: string[],
 * }} Schema
 */

export {};
