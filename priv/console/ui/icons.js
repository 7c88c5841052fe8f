// Line icons on a grid of 24 by 24.

import { svg } from "../lib/dom.js";

const CIRCLE = "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0";
const PATHS = {
  overview: "M3 12h4l3-8 4 16 3-8h4",
  accounts: "M5.5 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0M3 20v-1a4 4 0 0 1 4-4h4a4 4 0 0 1 4 4v1"
    + "M16 4.7a3.5 3.5 0 0 1 0 6.6M18 15.1a4 4 0 0 1 3 3.9v1",
  groups: "M9 6.5a3 3 0 1 0 6 0a3 3 0 1 0-6 0M3 16.5a3 3 0 1 0 6 0a3 3 0 1 0-6 0M15 16.5a3 3 0 1 0 6 0a3 3 0 1 0-6 0"
    + "M10.4 9.1l-2.8 4.8M13.6 9.1l2.8 4.8M9 16.5h6",
  invitations: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h2.5v2.5H14zM20 14v1M14 20h1M18.5 20H20v-1.5",
  rooms: "M10 4 8 20M16 4l-2 16M4.5 9H20M4 15h15.5",
  reports: "M5 21V4h13l-2.5 4.5L18 13H5",
  calls: "M5 4h4l2 5-2.5 1.5a11 11 0 0 0 5 5L15 13l5 2v4a2 2 0 0 1-2 2A16 16 0 0 1 3 6a2 2 0 0 1 2-2",
  spam: `${CIRCLE}M5.7 5.7l12.6 12.6`,
  domains: `${CIRCLE}M3 12h18M12 3c5 5 5 13 0 18M12 3c-5 5-5 13 0 18`,
  federation: "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
  cluster: "M4 4h16v6.5H4zM4 13.5h16V20H4zM7.5 7.25h.01M7.5 16.75h.01",
  webhooks: "M13 3 5 13.5h6.5L11 21l8-10.5h-6.5z",
  jobs: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 7v5l3 2",
  logs: "M4 6h2M9 6h11M4 12h2M9 12h8M4 18h2M9 18h10",
  tokens: "M3.5 16a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M11.2 12.8 20 4M17 7l3 3M14 10l2 2",
  audit: "M6 3h9l4 4v14H6zM9.5 12h6M9.5 16h6M9.5 8h2",
  commands: "M5 7l5 5-5 5M13 18h6",
  ok: `${CIRCLE}M8.5 12.2l2.4 2.4 4.6-5`,
  warning: "M12 4 2.5 20h19zM12 10v4.5M12 17.3h.01",
  failed: `${CIRCLE}M12 7.5v5.5M12 16.3h.01`,
  add: "M12 5v14M5 12h14",
  back: "M14 6l-6 6 6 6",
  close: "M6 6l12 12M18 6 6 18",
  copy: "M9 9h11v11H9zM5 15H4V4h11v1",
  share: "M12 15V3M8 7l4-4 4 4M8 11H5v10h14V11h-3",
  home: "M4 11l8-7 8 7M6 9.5V20h12V9.5M10 20v-5h4v5",
  chat: "M4 5h16v11H10l-4 4v-4H4z",
  person: "M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M5 20v-1a4 4 0 0 1 4-4h6a4 4 0 0 1 4 4v1",
  download: "M12 4v11M7 11l5 5 5-5M5 20h14",
  lock: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
  menu: "M4 7h16M4 12h16M4 17h16",
  refresh: "M20 12a8 8 0 1 1-2.6-5.9L20 8.5M20 4v4.5h-4.5",
  search: "M4 11a7 7 0 1 0 14 0a7 7 0 1 0-14 0M16 16l4.5 4.5",
  signOut: "M10 4H5v16h5M15 8l4 4-4 4M19 12H9",
  theme: `${CIRCLE}M12 3v18M12 8l5.5-3M12 13l8.3-4.5M12 18l9-5`,
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return svg("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, svg("path", { d: PATHS[name] }));
}
