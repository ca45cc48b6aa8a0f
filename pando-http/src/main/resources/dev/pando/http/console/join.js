// The "Add a member" dialog, which builds the `pando run` or `pando join` command for this cluster.

import { showCommand } from "./dialogs.js";
import { answers, inOrder, isFromWitness } from "./member.js";
import { printable } from "./text.js";

const RECIPE_FLAGS = new Map([["pando/map", "--map"], ["pando/lock", "--locks"], ["pando/queue", "--queue"], ["pando/counter", "--counter"]]);
const NEW_HOST = "NEW-HOST";
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[(::1|(0:){7}1)\])$/i;
const ADDRESS = /^(\[[^\]]+\]|[^:]*)(?::(\d{1,5}))?$/;
const MAX_PORT = 65_535;

/** @param own the status of the member that serves the page, whose settings the new member copies */
export function showJoin(members, own) {
  const { recipes, others } = requiredMachines(own.machines);
  const flags = own.joinFlags ?? [];
  const suggested = suggestAddress(members);
  const via = inOrder(members).sort((a, b) => answers(b) - answers(a)).map((member) => member.address);
  const command = (typed) => {
    const { host, port } = parse(typed, suggested);
    const start = own.peers.length > 0 ? runWords(host, port, own.peers) : joinWords(host, port, via);
    return ["pando", ...start, ...recipes, ...flags].map(shellWord).join(" ");
  };
  showCommand({
    title: "Add a member",
    label: "Address of the new member",
    initial: `${suggested.host}:${suggested.port}`,
    selected: suggested.host === NEW_HOST ? NEW_HOST.length : 0,
    text: suggested.host === NEW_HOST ? "Run this on the new member's host:" : "The cluster uses loopback addresses, so run this on the same host:",
    command,
    preparation: (typed) => tlsPreparation(flags, parse(typed, suggested).host),
    warning: obstacle(own, others),
    note: "The member appears here as a learner, receives the log, and becomes a voter when it has caught up.",
  });
}

/** Returns why the CLI cannot join this cluster, or an empty string. */
function obstacle(own, others) {
  if (isFromWitness(own)) {
    return "A witness does not know which state machines a new member needs. Take this command from a full member's console.";
  }
  if (others.length > 0) {
    return `The cluster will reject this command, because the CLI cannot run these state machines: ${others.join(", ")}. Join with your application instead.`;
  }
  return own.joinFlags ? "" : "This member uses an authorizer, a transport or TLS setup that the CLI cannot reproduce. Join with your application instead.";
}

/** Returns what the new host needs before the command can work, or an empty string. */
function tlsPreparation(flags, host) {
  const has = (pattern) => flags.some((each) => pattern.test(each));
  if (LOOPBACK.test(host) && !has(/^--tls-(key|trust)store/)) {
    return ""; // the files are on this host already
  }
  if (has(/^--tls-dir/)) {
    return `First run “pando certs ${shellWord(host)}” where you created the cluster's certificates, and copy the directory that it lists to the --tls-dir path on the new host.`;
  }
  const passwords = has(/^--tls-(key|trust)store/) ? " Set the passwords in PANDO_TLS_KEYSTORE_PASSWORD and PANDO_TLS_TRUSTSTORE_PASSWORD." : "";
  return has(/^--tls-/) ? `First put a member certificate for the new host, its key and the CA's certificate at the paths below.${passwords}` : "";
}

/** Returns the flags for the recipes that `pando join` must run, and the names of the required state machines that it cannot. */
function requiredMachines(machines) {
  const details = machines?.details ?? [];
  const required = details.filter((machine) => machine.state === "running" || machine.state === "halted");
  // Even if all its state machines are retired, a cluster admits no member that has none.
  const runnable = (required.length ? required : details).filter(({ kind }) => RECIPE_FLAGS.has(kind));
  return {
    recipes: runnable.flatMap(({ kind, name }) => flag(RECIPE_FLAGS.get(kind), name)),
    others: required.filter((machine) => !runnable.includes(machine)).map((machine) => printable(machine.name)),
  };
}

/** Suggests the members' common port on another host, or the next port if the members share a host or are on loopback. */
function suggestAddress(members) {
  const addresses = members.map((member) => parse(member.address, { host: NEW_HOST, port: 10_240 }));
  const ports = new Set(addresses.map(({ port }) => port));
  const isLocal = addresses.every(({ host }) => LOOPBACK.test(host));
  let port = Math.max(...ports);
  if (isLocal || ports.size > 1) {
    while (ports.has(port) || port === Number(location.port)) {
      port = port === MAX_PORT ? 10_240 : port + 1;
    }
  }
  return { host: isLocal ? addresses[0].host : NEW_HOST, port };
}

/** Parses `HOST`, `HOST:PORT`, `:PORT` or a bare IPv6 address. Missing parts come from `defaults`. */
function parse(text, defaults) {
  const trimmed = text.trim().replace(/:$/, "");
  const [, host, port] = ADDRESS.exec(trimmed) ?? [null, /^[\da-f:.]+$/i.test(trimmed) ? `[${trimmed}]` : trimmed];
  return { host: host || defaults.host, port: port === undefined ? defaults.port : Number(port) };
}

/** A member whose address is not among the peers joins their cluster, and never bootstraps one. */
function runWords(host, port, peers) {
  const listen = host.startsWith("[") && !LOOPBACK.test(host) ? ["--listen", `[::]:${port}`] : [];
  return ["run", ...flag("--peers", peers.join(",")), ...listen, ...flag("--advertise", `${host}:${port}`)];
}

function joinWords(host, port, via) {
  return ["join", ...addressFlags(host, port), "--data", `pando-data/${port}`, ...flag("--via", via.join(","))];
}

function addressFlags(host, port) {
  if (LOOPBACK.test(host)) {
    return ["--listen", `${host}:${port}`];
  }
  return ["--listen", `${host.startsWith("[") ? "[::]" : ""}:${port}`, ...flag("--advertise", `${host}:${port}`)];
}

/** Attaches a value that the CLI would otherwise read as a flag or as the name of an argument file. */
function flag(name, value) {
  return /^[-@]/.test(value) ? [`${name}=${value}`] : [name, value];
}

/** Quotes text as one shell word. Unprintable characters become byte escapes, so that pasting them is safe. */
function shellWord(text) {
  if (/^[\w./:-][\w./:,=@-]*$/.test(text)) {
    return text;
  }
  if (printable(text) === text) {
    return `'${text.replaceAll("'", "'\\''")}'`;
  }
  return `$'${Array.from(new TextEncoder().encode(text), (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("")}'`;
}
