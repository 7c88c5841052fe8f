// Passes on an invitation or a password reset link.

import { h } from "../lib/dom.js";
import { timeToTheMinute } from "../lib/format.js";
import { t } from "../lib/texts.js";
import { copyField } from "./fields.js";
import { button, collapsed } from "./parts.js";
import { qrCode } from "./qr-code.js";

/**
 * @param {import("../lib/types.js").NewInvitation} link
 * @param {number} [uses]
 */
export function linkSharing({ qr, page, uri, expires }, uses = 1) {
  const time = timeToTheMinute(expires);
  const validity = uses === 1
    ? t("Valid once, until {time}.", { time })
    : t("Valid for {count} accounts until {time}.", { count: uses, time });
  // The promise is rejected if the user closes the sheet. The link can still be copied.
  const share = () => navigator.share(page ? { url: page } : { text: uri }).catch(() => {});
  const address = copyField(t("Address for XMPP apps"), uri);
  return [
    qr && qrCode(qr, t("QR code of this link")),
    h("p", {}, `${validity} ${t("It cannot be shown again.")}`),
    "share" in navigator && button(t("Share link"), share, { kind: "primary", icon: "share" }),
    page ? copyField(t("Link"), page) : address,
    page && collapsed(t("More options"), address),
  ];
}
