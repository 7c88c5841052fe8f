// Plays a WebPush service, APNs and FCM. It checks each signature, decrypts by http_ece, and tells what a device would get.
// A device's name selects the answer. APNs validates as the mock server of jchambers/pushy does; FCM's errors follow Firebase's reference.
import assert from "node:assert";
import crypto from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { buffer } from "node:stream/consumers";
import * as ece from "http_ece";

const { address, host, pem, apple, sandbox, google } = JSON.parse(process.argv[2]);
const tell = (told) => console.log(JSON.stringify(told));
const [privateKey, authSecret, tried] = [crypto.createECDH("prime256v1"), crypto.randomBytes(16).toString("base64url"), new Set()];
const expiredTokens = new Set();
let [accessToken, connections, tokenRequests] = ["granted", 0, 0];
// A handshake takes as long as over the internet, so that the requests of a burst find it unfinished.
const SNICallback = (_, done) => setTimeout(done, 100);

const decode = (part) => JSON.parse(Buffer.from(part, "base64url"));

/** Returns the header's and the body's fields, or nothing if the signature is wrong. */
function claims(token, key) {
  const [header, body, signature] = token.split(".");
  const isSigned = crypto.verify("sha256", Buffer.from(`${header}.${body}`), { ...key, dsaEncoding: "ieee-p1363" }, Buffer.from(signature, "base64url"));
  return isSigned ? { ...decode(header), ...decode(body) } : undefined;
}

function apnsError({ url, headers, stream: { session } }, body, device, isFirst) {
  const [token, isSandbox] = [headers.authorization.slice("bearer ".length), url.startsWith("/sandbox/")];
  const { iss, iat, kid } = claims(token, { key: readFileSync(isSandbox ? sandbox : apple) }) ?? {};
  if (iss !== "TEAM" || kid !== (isSandbox ? "SANDBOX" : "KEY")) return [403, "InvalidProviderToken"];
  if ((session.kid ??= kid) !== kid) return [403, "UnrelatedKeyIdInToken"];
  if (isFirst && device === "expired") expiredTokens.add(token);
  if (expiredTokens.has(token) || !(Date.now() / 1000 - iat < 3600)) return [403, "ExpiredProviderToken"];
  // No test lasts the twenty minutes after which a connection accepts another token.
  session.token = isFirst && device === "renewed" ? "an earlier one" : (session.token ?? token);
  if (session.token !== token) return [429, "TooManyProviderTokenUpdates"];
  if (!headers["apns-topic"]) return [400, "MissingTopic"];
  if (headers["apns-topic"].endsWith(".voip") !== (headers["apns-push-type"] === "voip")) return [400, "InvalidPushType"];
  if (body.length > 4096 || device === "large") return [413, "PayloadTooLarge"];
  if (device.includes("bad") || (isSandbox && device.includes("store"))) return [400, "BadDeviceToken"];
  if (device.includes("gone")) return [410, "Unregistered"];
}

function apns(request, body) {
  assert.equal(request.httpVersion, "2.0");
  const device = request.url.split("/").pop();
  const told = { device, ...JSON.parse(body).aps.alert };
  if (device === "proxied") return [told, 410, "<h1>Gone</h1>"];
  const [status, reason] = apnsError(request, body, device, !tried.has(device)) ?? [200];
  return [told, status, reason && JSON.stringify({ reason, timestamp: status === 410 ? Date.now() : undefined })];
}

function fcm({ headers: { authorization } }, body) {
  assert.equal(authorization, `Bearer ${accessToken}`);
  const { token: device, data } = JSON.parse(body).message;
  const once = { throttled: [429, "RESOURCE_EXHAUSTED", "QUOTA_EXCEEDED"], revoked: [401, "UNAUTHENTICATED"] };
  const always = { moved: [404, "NOT_FOUND"], foreign: [403, "PERMISSION_DENIED", "SENDER_ID_MISMATCH"], malformed: [400, "INVALID_ARGUMENT", "INVALID_ARGUMENT"] };
  const error = device.includes("gone") ? [404, "NOT_FOUND", "UNREGISTERED"] : always[device] || (!tried.has(device) && once[device]);
  const [code, status, errorCode] = error || [200];
  if (code === 401) accessToken += "+";
  const details = errorCode && [{ "@type": "type.googleapis.com/google.firebase.fcm.v1.FcmError", errorCode }];
  const answer = error ? { error: { code, message: "The request failed.", status, details } } : { name: "projects/app/messages/1" };
  return [{ device, ...data }, code, JSON.stringify(answer, null, 2)];
}

function webPush({ url, headers: { authorization } }, body) {
  const device = url.split("/").pop();
  const [, token, vapid] = authorization.match(/^vapid t=(.*), k=(.*)/);
  const [x, y] = [1, 33].map((at) => Buffer.from(vapid, "base64url").toString("base64url", at, at + 32));
  assert.equal(claims(token, { format: "jwk", key: { kty: "EC", crv: "P-256", x, y } }).aud, `https://${host}`);
  const status = device.includes("gone") ? 410 : device === "busy" && !tried.has(device) ? 503 : 200;
  return [{ device, ...JSON.parse(ece.decrypt(body, { version: "aes128gcm", privateKey, authSecret })) }, status];
}

createSecureServer({ cert: readFileSync(pem), key: readFileSync(pem), allowHTTP1: true, SNICallback }, async (request, response) => {
  const body = await buffer(request);
  if (request.url === "/token") {
    assert(claims(new URLSearchParams(body.toString()).get("assertion"), { key: readFileSync(google) }));
    tokenRequests++;
    return response.end(JSON.stringify({ access_token: accessToken }));
  }
  const service = request.url.includes("/3/device/") ? apns : request.url === "/v1/projects/app/messages:send" ? fcm : webPush;
  const [told, status, answer] = service(request, body);
  tried.add(told.device);
  response.writeHead(status, told.device === "throttled" && status === 429 ? { "retry-after": "16" } : {}).end(answer);
  const { "apns-topic": topic, "apns-push-type": type, "apns-priority": priority } = request.headers;
  const payload = request.headers["content-encoding"] ? undefined : JSON.parse(body);
  tell({ ...told, url: request.url, topic, type, priority, payload, status, connections, tokenRequests, at: Date.now() / 1000 });
}).on("connection", () => connections++).listen(443, address, () => tell({ p256dh: privateKey.generateKeys("base64url"), auth: authSecret }));
