// Decrypts the payload of a tigase:push:encrypt:0 notification, whose authentication tag follows the ciphertext, and prints it.
import crypto from "node:crypto";

const settings = JSON.parse(process.argv[2]);
const [key, iv, data] = [settings.key, settings.iv, settings.data].map((text) => Buffer.from(text, "base64"));
const cipher = crypto.createDecipheriv("aes-128-gcm", key, iv).setAuthTag(data.subarray(-16));
console.log(Buffer.concat([cipher.update(data.subarray(0, -16)), cipher.final()]).toString());
