// Client for the HTTP API (docs/reference/http.md). Requests have a timeout, and streamed responses a size limit.

/** The path of the server's root, which a reverse proxy may have put under a prefix. */
export const ROOT = new URL(".", import.meta.url).pathname;

const TOKEN = ROOT === "/" ? "pando-token" : `pando-token:${ROOT}`; // one origin may serve several clusters
const READ_LIMIT_MS = 8_000;
const ORDER_LIMIT_MS = 120_000;
export const UNAUTHORIZED = 401;
const TOO_MANY_TOKENS = /\/too-many-requests$/;

/** The group that this page shows if a host serves it; otherwise null. */
export const group = /^groups\/([^/]+)\/$/.exec(location.pathname.slice(ROOT.length))?.[1] ?? null;

/** The path under which the API of this page's member or host is served. */
export const BASE = group === null ? ROOT : location.pathname;

/** A failed request, with the server's problem details. `status` is 0 if there was no response. */
export class Problem extends Error {
  constructor({ status = 0, type = "", title, detail = "", whatToDo = "", mayHaveTakenEffect = false, credential = "token", error, fields }) {
    super(detail || title);
    Object.assign(this, { status, type, title, detail, whatToDo, mayHaveTakenEffect, credential, error, fields });
  }
}

/** The bearer token, kept until the tab is closed. */
export const token = {
  /** Why the latest token was rejected; null if it was not. */
  rejection: null,

  get: () => sessionStorage.getItem(TOKEN),

  set(value) {
    if (/[^\x20-\xff]/.test(value)) {
      this.reject("It has characters that no token can have.");
      return;
    }
    this.rejection = null;
    sessionStorage.setItem(TOKEN, value);
  },

  /** Forgets the token, because resending a wrong one every second would make the server throttle this client. */
  reject(reason) {
    this.rejection = reason;
    sessionStorage.removeItem(TOKEN);
  },
};

/** What the credential permits, according to the latest response. */
export const access = { readOnly: false };

/** Fetches the leader's status of the cluster, or this member's own if no leader responds. */
export const clusterStatus = () => json("GET", "status");

/** Fetches this member's own status, without contacting the leader. */
export const ownStatus = () => json("GET", "status?local=true");

/** Fetches the events that follow the given event id. */
export const eventsAfter = async (id) => (await all(await send("GET", "events", { headers: { "Last-Event-ID": id } }), 4 << 20)).found;

/** Fetches a page of the map's entries: those with the prefix that follow the key `after`, if one is given. */
export const keys = (map, prefix, after, limit) => json("GET", `keys?${new URLSearchParams({ map, prefix, limit, ...(after === undefined ? {} : { after }) })}`);

/** Fetches a listing, and returns it with its array `field` as `rows`. Undefined parameters are left out. */
export async function listing(path, field, query = {}) {
  const page = await json("GET", `${path}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value !== undefined))}`);
  return { ...page, rows: page[field] };
}

export const serviceList = async () => (await json("GET", "services")).services;
export const tablesOf = (service) => page("GET", service, "tables");
export const rowsOf = (service, request) => page("POST", service, "rows", { ...request, wholeValues: true });
export const runSql = (service, sql, offset, limit) => page("POST", service, "sql", { sql, offset, limit, wholeValues: true });
export const agendaOf = (service, after, limit) => page("GET", service, `agenda?${new URLSearchParams({ after, limit })}`);

/** Fetches a page of a service's data. */
async function page(method, service, path, body) {
  return parseExactly(await text(method, `services/${encodeURIComponent(service)}/${path}`, { body, isRead: true }));
}

/** Parses JSON so that its numbers keep their digits, where the browser supports that. */
export function parseExactly(text) {
  return JSON.parse(text, (key, value, context) => (typeof value === "number" && JSON.rawJSON ? JSON.rawJSON(context.source) : value));
}

/** Runs a query. The JSON stays text in both directions, so that no digit is lost. */
export const runQuery = ({ service, name, json }) => text("POST", requestPath(service, "queries", name), { body: json || "{}", isRead: true });

/** Like `runQuery`, for a command with its request key. */
export const runCommand = ({ service, name, json, key }) =>
  text("POST", requestPath(service, "commands", name), { body: json || "{}", headers: { "Idempotency-Key": key } });

const requestPath = (service, kind, name) => `services/${encodeURIComponent(service)}/${kind}/${encodeURIComponent(name)}`;

export const hostStatus = () => json("GET", "status");

export const fleetStatus = () => json("GET", "fleet");

/** Fetches some of a host's groups, sorted by name, and shards by number. */
export const groupsAfter = async (query) => (await json("GET", `groups?${new URLSearchParams(query)}`)).groups;

export const remove = (id) => json("DELETE", `members/${id}`);
export const promote = (id, rosterIndex) => json("POST", "reconfiguration", { promote: [id], ifRosterIndex: rosterIndex });
export const demote = (id, rosterIndex) => json("POST", "reconfiguration", { demote: [id], ifRosterIndex: rosterIndex });
export const transfer = (id) => json("POST", "leadership", { to: id });

/**
 * Fetches committed entries, starting at an index.
 *
 * @returns {Promise<{entries: object[], whole: boolean}>} `whole` is false if the response was cut off at `maxBytes`
 */
export async function entries(from, limit, maxBytes) {
  const { found, whole } = await all(await send("GET", `log?from=${from}&limit=${limit}`), maxBytes);
  return { entries: found, whole };
}

async function json(method, path, body) {
  return JSON.parse((await text(method, path, { body })) || "null");
}

async function text(method, path, options) {
  const response = await send(method, path, options);
  return response.text().catch(() => {
    throw unanswered(options.isRead ?? method === "GET");
  });
}

/** @param {{body?: object | string, headers?: object, isRead?: boolean}} options a read has no effect, whatever its method */
async function send(method, path, options = {}) {
  const { body, isRead = method === "GET" } = options;
  const headers = { ...options.headers };
  const sentToken = token.get();
  if (sentToken) {
    headers.Authorization = `Bearer ${sentToken}`;
  }
  if (body) {
    headers["Content-Type"] = "application/json";
  }
  let response;
  try {
    response = await fetch(`${BASE}${path}`, {
      method,
      headers,
      body: typeof body === "string" ? body : body && JSON.stringify(body),
      signal: AbortSignal.timeout(method === "GET" ? READ_LIMIT_MS : ORDER_LIMIT_MS),
      cache: "no-store",
    });
  } catch {
    throw unanswered(isRead);
  }
  if (response.headers.has("Pando-Access")) {
    access.readOnly = response.headers.get("Pando-Access") === "read";
  }
  if (response.ok) {
    return response;
  }
  const problem = await problemOf(response, isRead);
  const isOfToken = problem.status === UNAUTHORIZED || TOO_MANY_TOKENS.test(problem.type);
  if (isOfToken && token.get()) {
    if (token.get() !== sentToken) {
      return send(method, path, options); // the user entered a token while this request was in flight
    }
    token.reject(problem.message);
  }
  throw problem;
}

function unanswered(isRead) {
  return new Problem({
    title: "The member did not respond",
    detail: "The member is not running, or is unreachable from this browser.",
    mayHaveTakenEffect: !isRead,
  });
}

async function problemOf(response, isRead) {
  const told = await response.text().then(parseExactly).catch(() => ({}));
  const mayHaveTakenEffect = response.status >= 500 && !told.type && !isRead; // the error is a proxy's
  return new Problem({ title: `The member returned HTTP status ${response.status}`, mayHaveTakenEffect, ...told, status: response.status });
}

/** Parses an NDJSON body. `whole` is false if reading stopped after `maxBytes`. */
async function all(response, maxBytes) {
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  const found = [];
  let rest = "";
  for (let read = 0; read <= maxBytes; ) {
    const { value, done } = await reader.read();
    if (done) {
      return { found, whole: true };
    }
    read += value.length;
    const lines = (rest + decoder.decode(value, { stream: true })).split("\n");
    rest = lines.pop();
    found.push(...lines.filter(Boolean).map((line) => JSON.parse(line)));
  }
  reader.cancel().catch(() => {});
  return { found, whole: false };
}
