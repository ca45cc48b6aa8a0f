// Draws the cluster as a grove. Each member is a tree whose height shows how much of the leader's log it has. Roots
// connect the leader to the members that it replicates to.

import { keep, say, set, svg } from "./dom.js";
import { micros } from "./format.js";
import { answers, condition, inOrder, share, votes } from "./member.js";

const HEIGHT = 310;
const TOP = 74; // the y position of the crown of a member that has the whole log
const GROUND = 212;
const DEPTH = 105; // limits the depth of the deepest root
const DEEPER = 27; // the extra depth of a root per member of distance from the leader
const LETTER = 9; // the approximate width of a character
const KNOTS = "M-4 92h5M4 109h-4M-4 134h4M4 151h-5M-4 174h3M4 192h-4"; // the marks on an aspen's bark
const MIN_WIDTH = 64; // per member; the picture scrolls if the members do not fit

export class Grove {
  #box;
  #picture;
  #roots = svg("g", { class: "roots" });
  #members = svg("g");
  #last = null;

  constructor(box) {
    this.#box = box;
    this.#picture = svg(
      "svg",
      { height: HEIGHT, role: "img" },
      svg("line", { class: "end", x1: 0, x2: "100%", y1: TOP, y2: TOP }),
      svg("line", { class: "ground", x1: 0, x2: "100%", y1: GROUND, y2: GROUND }),
      this.#roots,
      this.#members,
    );
    box.append(this.#picture);
    new ResizeObserver(() => this.#last && this.show(...this.#last)).observe(box);
  }

  /** @param {boolean} busy whether entries are being appended, which animates the roots */
  show(status, called, busy) {
    this.#last = [status, called, busy];
    const members = inOrder(status.members);
    const width = Math.max(this.#box.clientWidth, members.length * MIN_WIDTH);
    const places = new Map(members.map((member, i) => [member.id, ((i + 0.5) * width) / members.length]));
    set(this.#picture, "width", width);
    set(this.#picture, "aria-label", inWords(status, called));
    set(this.#picture, "class", busy ? "busy" : null);
    this.#showRoots(status, members, places);
    keep(this.#members, members, (member) => member.id, createMember, (node, member) =>
      updateMember(node, member, status, called.get(member.id), places.get(member.id), Math.floor(width / members.length / LETTER)),
    );
  }

  #showRoots(status, members, places) {
    const from = places.get(status.leader);
    const reached = from === undefined ? [] : members.filter((member) => member.id !== status.leader);
    const leader = members.findIndex((member) => member.id === status.leader);
    const deeper = Math.min(DEEPER, DEPTH / members.length);
    keep(
      this.#roots,
      reached,
      (member) => `${status.leader} ${member.id}`,
      () => svg("g", {}, svg("path", { class: "root", pathLength: 1 }), svg("path", { class: "sap" }), svg("text")),
      (node, member) => {
        const to = places.get(member.id);
        const depth = 20 + deeper * Math.abs(members.indexOf(member) - leader);
        const [root, sap, text] = node.children;
        const path = `M${from} ${GROUND}C${from} ${GROUND + depth} ${to} ${GROUND + depth} ${to} ${GROUND}`;
        set(root, "d", path);
        set(sap, "d", path);
        set(node, "class", answers(member) ? "alive" : "dead");
        set(text, "x", (from + to) / 2);
        set(text, "y", GROUND + depth * 0.75 + 4);
        say(text, answers(member) && member.roundTripMicros !== null ? micros(member.roundTripMicros) : "");
      },
    );
  }
}

function createMember() {
  return svg(
    "g",
    { class: "member" },
    svg("g", { class: "stem" }, svg("rect", { x: -4, width: 8, y: TOP, height: GROUND - TOP }), svg("path", { d: KNOTS })),
    svg("g", { class: "crown" }, svg("circle"), svg("text", { class: "name", y: -44 }), svg("text", { class: "condition", y: -27 })),
  );
}

/** @param {number} room the maximum length of the name, in characters */
function updateMember(node, member, status, name, x, room) {
  const height = 0.12 + 0.88 * share(member);
  const [stem, crown] = node.children;
  const [circle, label, text] = crown.children;
  set(node, "data-role", member.role);
  set(node, "data-state", member.state);
  node.style.transform = `translateX(${x}px)`;
  stem.style.transform = `scaleY(${height})`;
  crown.style.transform = `translateY(${GROUND - (GROUND - TOP) * height}px)`;
  set(circle, "r", member.role === "leader" ? 17 : votes(member) ? 12 : 8);
  say(label, name.length > room ? `${name.slice(0, room - 1)}…` : name);
  say(text, condition(member, status));
}

function inWords(status, called) {
  return inOrder(status.members)
    .map((member) => `${called.get(member.id)} ${condition(member, status)}`)
    .join("; ");
}
