// Locations have the form `#/PAGE/SUBJECT?QUERY`.

/**
 * @typedef {object} Route
 * @property {string} name The first segment, which selects the page.
 * @property {string} subject The account, room, domain or command that the page is about. May be empty.
 * @property {URLSearchParams} query
 */

/** @returns {Route} */
export function currentRoute() {
  const [, name = "", subject = "", query] = /^#\/([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/.exec(location.hash) ?? [];
  return { name, subject: decode(subject), query: new URLSearchParams(query) };
}

/**
 * Returns the link to a page.
 * @param {string} name
 * @param {string} [subject]
 * @param {Record<string, string>} [query]
 */
export function href(name, subject = "", query = {}) {
  const path = subject && `/${encodeURIComponent(subject).replaceAll("%40", "@").replaceAll("%2F", "/")}`;
  const search = String(new URLSearchParams(Object.entries(query).filter(([, value]) => value)));
  return `#/${name}${path}${search && `?${search}`}`;
}

/** @param {string} link */
export function navigate(link) {
  location.hash = link;
}

/**
 * Records a page's filters in the URL, so that they survive a reload and the back button.
 * @param {Record<string, string>} query
 */
export function rememberQuery(query) {
  const { name, subject } = currentRoute();
  history.replaceState(null, "", href(name, subject, query));
}

/** @param {string} text */
function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
