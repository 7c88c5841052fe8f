// The commands that the caller may run, with their arguments, from the OpenAPI document.

import { request } from "./api.js";
import { may } from "./session.js";

/** @import { Operation, Schema } from "./types.js" */

/**
 * @typedef {object} CommandInfo
 * @property {string} name
 * @property {string} category
 * @property {string} summary
 * @property {string} description
 * @property {string} role
 * @property {boolean} isChange Whether it changes data or sends stanzas.
 * @property {Schema} arguments
 */

/** @typedef {{paths: Record<string, {post?: Operation}>}} OpenApi */

/** @type {OpenApi | undefined} */
let openApi;

/** @returns {Promise<CommandInfo[]>} */
export async function loadCommands() {
  openApi ??= /** @type {OpenApi} */ (await request("openapi.json"));
  return Object.entries(openApi.paths).flatMap(([path, { post }]) => {
    const name = path.replace("/v1/", "");
    // A form waits for the end of the response, which a stream never reaches.
    if (!post || !may(name) || post["x-meerkat-stream"]) return [];
    return {
      name,
      category: post.tags[0] ?? "",
      summary: post.summary,
      description: post.description ?? post.summary,
      role: post["x-meerkat-role"],
      isChange: !post["x-meerkat-effect"].toLowerCase().startsWith("read"),
      arguments: post.requestBody?.content["application/json"].schema ?? {},
    };
  });
}
