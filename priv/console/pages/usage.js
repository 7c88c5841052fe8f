// The figures that matter on a server of any size: people, storage and the last backup.

import { call } from "../lib/api.js";
import { h } from "../lib/dom.js";
import { bytes, number, timeToTheMinute } from "../lib/format.js";
import { plural, t } from "../lib/texts.js";
import { loader } from "../ui/loader.js";
import { meter, tile, tiles, time } from "../ui/parts.js";

/** @import { Usage } from "../lib/types.js" */

/** The command reads all accounts, so the figures are loaded only once. */
export function usageTiles() {
  return loader(() => call("stat/usage"), (usage) => tiles(
    tile(t("Accounts"), number(usage.accounts), plural(usage.activeUsers.day, "{count} active today", "{count} active today")),
    tile(t("Active this week"), number(usage.activeUsers.week), t("{count} in 30 days", { count: usage.activeUsers.month })),
    storageTile(usage),
    backupTile(usage),
  ), { isOnce: true });
}

/** @param {Usage} usage */
function storageTile({ databaseBytes, uploadBytes, uploadLimitBytes: limit, diskFreeBytes }) {
  const size = bytes(uploadBytes);
  return tile(t("Storage"), bytes(uploadBytes + (databaseBytes ?? 0)), [
    limit ? meter(uploadBytes, limit, t("Uploaded files")) : null,
    h("div", {}, limit ? t("Files: {size} of {limit}", { size, limit: bytes(limit) }) : t("Files: {size}", { size })),
    diskFreeBytes !== null && h("div", {}, t("{size} free", { size: bytes(diskFreeBytes) })),
  ]);
}

/** @param {Usage} usage */
function backupTile({ lastBackup }) {
  const element = lastBackup
    ? tile(t("Last backup"), time(lastBackup), timeToTheMinute(lastBackup))
    : tile(t("Last backup"), t("None"), t("No daily backup was found."));
  element.classList.add("in-words");
  return element;
}
