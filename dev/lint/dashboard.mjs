// Starts two members, a host and a Prometheus server on loopback, and checks that each dashboard query returns numbers.
// Usage: node dashboard.mjs JAR DASHBOARD...
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

const TIMEOUT_MS = 120_000;
const POLL_MS = 500;

const [jar, ...dashboardFiles] = process.argv.slice(2);
const dashboards = dashboardFiles.map((file) => JSON.parse(readFileSync(file, "utf8")));
const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, "bin", "java") : "java";
const work = mkdtempSync(join(tmpdir(), "pando-dashboard-"));
const children = [];

/** Starts a server, and resolves to the first group of the pattern once its output matches. */
function start(command, args, pattern) {
  const child = spawn(command, args);
  children.push({ child, closed: new Promise((resolve) => child.on("close", resolve)) });
  let output = "";
  return new Promise((resolve, reject) => {
    const fail = (reason) => reject(new Error(`${command} ${reason}\n${output}`));
    const read = (text) => {
      output += text;
      const match = pattern.exec(output);
      if (match) resolve(match[1]);
    };
    child.stdout.on("data", read);
    child.stderr.on("data", read);
    child.on("error", (error) => fail(`could not be started: ${error.message}`));
    child.on("close", (code) => fail(`exited with code ${code}`));
    setTimeout(() => fail("did not start in time"), TIMEOUT_MS).unref();
  });
}

/** Resolves to the "up" event of a member or host. A small young generation makes it collect garbage, which creates the GC metrics. */
async function startPando(command, ...more) {
  const jvm = ["-Xmx128m", "-Xmn2m", "-XX:+NeverActAsServerClassMachine", "-XX:TieredStopAtLevel=1", "-jar", jar];
  const options = ["--listen", "127.0.0.1:0", "--http", "127.0.0.1:0", "--data", join(work, command), "--json"];
  const args = [...jvm, command, ...options, "--exit-with-stdin", ...more];
  return JSON.parse(await start(java, args, /(\{"event":"up".*)\n/));
}

function startPrometheus(servers) {
  const config = join(work, "prometheus.yml");
  const targets = servers.map((server) => `127.0.0.1:${new URL(server.http).port}`);
  const job = { job_name: "pando", scrape_interval: "2s", static_configs: [{ targets }] };
  writeFileSync(config, JSON.stringify({ scrape_configs: [job] }));
  const args = [`--config.file=${config}`, `--storage.tsdb.path=${join(work, "tsdb")}`, "--web.listen-address=127.0.0.1:0"];
  return start("prometheus", args, /msg="Listening on".* address=(\S+)\s/);
}

/** Calls the Prometheus API. Returns no data while the server is starting, and throws if it rejects the query. */
async function api(server, path, parameters) {
  const response = await fetch(`http://${server}/api/v1/${path}?${new URLSearchParams(parameters)}`);
  const body = await response.text();
  if (response.status === 503) return undefined;
  if (!response.ok) throw new Error(`Prometheus rejected ${JSON.stringify(parameters)}: ${body}`);
  return JSON.parse(body).data;
}

function targetsOf(dashboard) {
  return dashboard.panels.flatMap((panel) => panel.targets ?? []);
}

/** Evaluates the variables and then the panels, as Grafana does. Returns the queries that have no data. */
async function queriesWithoutData(server, dashboard) {
  const values = { __rate_interval: "1m", __range: "1h" };
  const expand = (query) => query.replace(/\$(\w+)/g, (text, name) => values[name] ?? text);
  for (const variable of dashboard.templating.list.filter((each) => each.type === "query")) {
    const [, selector, label] = /^label_values\((.*), (\w+)\)$/.exec(variable.query.query);
    const found = await api(server, `label/${label}/values`, { "match[]": expand(selector) });
    if (!found?.length) return [variable.query.query];
    values[variable.name] = variable.multi ? `(${found.join("|")})` : found[0];
  }
  const missing = [];
  for (const target of targetsOf(dashboard)) {
    const series = (await api(server, "query", { query: expand(target.expr) }))?.result ?? [];
    const legendLabels = [...target.legendFormat.matchAll(/\{\{(\w+)}}/g)].map((match) => match[1]);
    const isShown = ({ metric, value }) => Number.isFinite(Number(value[1])) && legendLabels.every((label) => label in metric);
    const needsService = target.expr.includes("pando_service_"); // the standalone server has none; see DashboardTest
    if (!series.some(isShown) && !needsService) missing.push(target.expr);
  }
  return missing;
}

async function append(server, path) {
  const request = { method: "POST", headers: { "Content-Type": "application/octet-stream" }, body: "x".repeat(100_000) };
  const response = await fetch(`http://127.0.0.1:${new URL(server.http).port}${path}`, request);
  await response.arrayBuffer(); // a failed append shows as a query without data
}

try {
  const [first, host] = await Promise.all([startPando("start"), startPando("host")]);
  await start(java, ["-XX:TieredStopAtLevel=1", "-jar", jar, "groups", "create", "g", "--replicas", "1", "--via", host.address], /(created)/);
  const server = await startPrometheus([first, host, await startPando("join", "--via", first.address)]);
  const deadline = Date.now() + TIMEOUT_MS;
  let missing;
  do {
    await append(first, "/log");
    await append(host, "/groups/g/log");
    await delay(POLL_MS); // rates need two scrapes
    missing = (await Promise.all(dashboards.map((dashboard) => queriesWithoutData(server, dashboard)))).flat();
  } while (missing.length > 0 && Date.now() < deadline);
  if (missing.length > 0) throw new Error(`These queries return no data, or lack a label of their legend:\n${missing.join("\n")}`);
  console.log(`dashboard: all ${dashboards.flatMap(targetsOf).length} queries are valid, and those of the standalone server return data`);
} catch (error) {
  console.error(`dashboard: ${error.message}`);
  process.exitCode = 1;
} finally {
  children.forEach(({ child }) => child.kill("SIGKILL"));
  await Promise.all(children.map(({ closed }) => closed));
  rmSync(work, { recursive: true, force: true });
}
