// The console's entry point: polls the member every second and updates the page.

import { hasPolicy, hasRole, hideIfDenied, policyTroubles, showCaller } from "./access.js";
import { UNAUTHORIZED, access, group } from "./api.js";
import { inWords } from "./dialogs.js";
import { summary, troubles } from "./diagnosis.js";
import { say, set } from "./dom.js";
import { Figures } from "./figures.js";
import { brief, count, span } from "./format.js";
import { Grove } from "./grove.js";
import { History } from "./history.js";
import { KeyBrowser } from "./keys.js";
import { LogView } from "./log.js";
import { showMachines } from "./machines.js";
import { Members } from "./members.js";
import { isFromWitness, withoutLostLeader } from "./member.js";
import { names } from "./names.js";
import { every } from "./pulse.js";
import { servesRecipes, showRecipes } from "./recipes.js";
import { Services } from "./services.js";
import { signIn } from "./signin.js";
import { Verdict } from "./verdict.js";
import { Watch } from "./watch.js";

const PERIOD_MS = 1_000;
const NEWS_MS = 8_000;

const $ = (id) => document.getElementById(id);

const watch = new Watch();
const verdict = new Verdict($("verdict"));
const grove = new Grove($("grove"));
const figures = new Figures();
const members = new Members({ rows: $("member-rows"), note: $("members-note"), add: $("add-member") }, tellNews);
const keys = new KeyBrowser($("keys"));
const services = new Services({ section: $("service"), call: $("call"), data: $("data"), agenda: $("agenda") });
const timeline = new History($("history"));
const log = new LogView({
  section: $("log"),
  toggle: $("raw-log"),
  list: $("entries"),
  note: $("log-note"),
  follow: $("follow"),
  search: $("search"),
  form: document.querySelector("#log .choice"),
});

if (group !== null) {
  say($("group").querySelector("b"), group);
  set($("group"), "hidden", false);
}

const askMember = every(PERIOD_MS, async () => {
  await watch.askMember();
  if (watch.problem === null) {
    show(); // show the status without waiting for the events
    askKeys();
    askServices();
    showRecipes(watch.own);
    await watch.askEvents();
  }
  show();
  if (watch.problem === null) {
    showFigures(watch.status());
  }
});

const askLeader = every(PERIOD_MS, async () => {
  await watch.askLeader();
  if (watch.status() !== null) {
    show();
  }
});

every(PERIOD_MS, async () => {
  if (watch.own !== null && watch.problem === null && showsLog(watch.own)) {
    await log.advance(watch.own.vitals?.storage.firstIndex ?? 1, watch.own.commitIndex);
  }
});

const askKeys = every(PERIOD_MS, async () => {
  if (watch.own !== null && watch.problem === null) {
    await keys.advance(watch.own);
  }
});

const askServices = every(PERIOD_MS, async () => {
  if (watch.own !== null && watch.problem === null) {
    await services.advance(watch.own);
  }
});

function showsLog(own) {
  return hasRole(own, "read") && !isFromWitness(own);
}

function show() {
  const status = withoutLostLeader(watch.status());
  const called = names(status?.members ?? []);
  const found = watch.problem === null ? troubles(status, watch.own ?? status, called, watch.events) : [unanswered(watch.problem)];
  set(document.body, "data-silent", watch.problem !== null);
  hideIfDenied(watch.problem);
  if (watch.problem === null) {
    found.push(...policyTroubles(watch.own ?? status, status.members));
  }
  verdict.show(found, status === null ? "" : summary(status, called));
  if (status !== null) {
    showCluster(status, called);
  }
  document.title = `${found.length ? "⚠ " : ""}Pando ${group === null ? "" : `${group} on `}${location.host}`;
}

function showCluster(status, called) {
  const own = status.members.find((member) => member.id === watch.own?.self);
  grove.show(status, called, figures.perSecond > 0);
  const lacksAdmin = hasPolicy(status) && !hasRole(watch.own ?? status, "admin");
  showCaller(watch.own ?? status);
  set($("log"), "hidden", !showsLog(watch.own ?? status));
  set($("add-member"), "hidden", lacksAdmin || group !== null); // `pando groups` places a group's replicas
  set($("members"), "data-no-actions", lacksAdmin);
  members.show(status, called, watch.own ?? status, { lacksAdmin, readOnly: access.readOnly, responding: watch.problem === null });
  log.collapsible(servesRecipes(status));
  set($("read-only"), "hidden", !access.readOnly);
  showMachines($("machines"), (watch.own ?? status).machines);
  timeline.show(watch.events);
  tellFacts(status);
  say($("seen-by"), own ? `as seen by ${own.address}${own.witness ? ", a witness, which serves no data" : ""}` : "");
}

function showFigures(status) {
  const changes = watch.events.filter((event) => event.leader).map((event) => Date.parse(event.at) / 1_000);
  figures.add(status, watch.own);
  figures.show(status, names(status.members), changes);
}

function tellFacts(status) {
  const fact = (name, text) => say(document.querySelector(`[data-fact=${name}]`), text);
  fact("term", count(status.term));
  fact("committed", count(status.commitIndex));
  fact("rate", brief(figures.perSecond));
}

/** Describes the problem when the member did not respond or returned an error. */
function unanswered(problem) {
  if (problem.status === UNAUTHORIZED) {
    return unauthorized(problem);
  }
  const since = watch.answeredAt === null ? "" : ` The data shown is ${span(Date.now() - watch.answeredAt)} old.`;
  return {
    level: "bad",
    title: problem.status === 0 ? "This member is not responding" : problem.title,
    detail: `${inWords(problem)}${since}`,
    remedy: group === null ? "The rest of the cluster may still be working. Open another member's console." : "",
  };
}

const unauthorized = signIn($("token"), "member", () => {
  askMember();
  askLeader();
});

let newsEnd = 0;

function tellNews(news) {
  clearTimeout(newsEnd);
  say($("news"), news);
  newsEnd = setTimeout(() => say($("news"), ""), NEWS_MS);
  askMember();
  askLeader();
}
