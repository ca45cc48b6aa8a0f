// The table of members and its admin operations.

import { demote, promote, remove, transfer } from "./api.js";
import { confirmOrder, showCommand } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { count, span } from "./format.js";
import { joinNeeds } from "./machines.js";
import { acknowledges, answers, condition, inOrder, votes } from "./member.js";
import { consequence } from "./quorum.js";

const ROLES = { leader: "Leader", voter: "Voter", learner: "Learner", replica: "Read replica" };

export class Members {
  #rows;
  #status = null;
  #called = new Map();
  #own = null;
  #done;

  /** @param {(news: string) => void} done called with a message when an operation succeeds */
  constructor(rows, addButton, done) {
    this.#rows = rows;
    this.#done = done;
    addButton.addEventListener("click", () => this.#add());
  }

  /** @param {string} own the id of the member that serves the page */
  show(status, called, own) {
    this.#status = status;
    this.#called = called;
    this.#own = own;
    keep(
      this.#rows,
      inOrder(status.members),
      (member) => member.id,
      (member) => this.#row(member.id),
      (row, member) => this.#update(row, member),
    );
  }

  #row(id) {
    const order = (kind) => el("button", { type: "button", "data-order": kind, click: () => this.#order(kind, id) });
    return el(
      "tr",
      {},
      el("th", { scope: "row" }, el("span", { class: "address" }), el("small", { title: id }, id.slice(0, 8)), el("em", {}, "serves this page")),
      el("td", { "data-label": "Role" }),
      el("td", { "data-label": "State" }),
      el("td", { "data-label": "Match index", class: "number" }),
      el("td", { "data-label": "Behind", class: "number" }),
      el("td", { "data-label": "Last contact", class: "number" }),
      el("td", { class: "orders" }, order("transfer"), order("vote"), order("remove")),
    );
  }

  #update(row, member) {
    const [head, role, state, match, lag, heard, orders] = row.children;
    const [address, , here] = head.children;
    say(address, member.address);
    set(here, "hidden", member.id !== this.#own);
    say(role, ROLES[member.role] ?? member.role);
    say(state, condition(member, this.#status));
    set(state, "class", acknowledges(member) && member.state !== "halted" ? null : "trouble");
    say(match, count(member.matchIndex));
    say(lag, count(member.lag));
    say(heard, member.role === "leader" ? "–" : span(member.lastContactMs));
    this.#updateOrders(orders.children, member);
  }

  #updateOrders([lead, vote, gone], member) {
    const name = this.#called.get(member.id);
    const label = (button, text) => {
      say(button, text);
      set(button, "aria-label", `${text}: ${name}`);
    };
    label(lead, "Make leader");
    set(lead, "disabled", member.role !== "voter" || !answers(member));
    label(vote, votes(member) ? "Demote" : "Promote");
    set(vote, "disabled", member.role === "learner");
    label(gone, "Remove");
  }

  #order(kind, id) {
    const member = this.#status.members.find((each) => each.id === id);
    if (member) {
      confirmOrder({ transfer: () => this.#transfer(member), vote: () => this.#vote(member), remove: () => this.#remove(member) }[kind]());
    }
  }

  #transfer(member) {
    const name = this.#called.get(member.id);
    return {
      title: `Transfer leadership to ${name}?`,
      text: ["Appends pause for a few milliseconds during the transfer. The quorum does not change."],
      verb: "Make leader",
      act: () => this.#act(transfer(member.id), `${name} is the leader.`),
    };
  }

  #vote(member) {
    const name = this.#called.get(member.id);
    const { members, rosterIndex } = this.#status;
    if (votes(member)) {
      const { safe, text } = consequence(members, { lost: member.id });
      const leads = member.role === "leader" ? ["This member is the leader, and transfers leadership first."] : [];
      return {
        title: `Demote ${name}?`,
        text: ["The member becomes a read replica: it receives the log, but does not vote or count towards the quorum.", text, ...leads],
        verb: `Demote ${name}`,
        danger: !safe,
        act: () => this.#act(demote(member.id, rosterIndex), `${name} is a read replica.`),
      };
    }
    return {
      title: `Promote ${name}?`,
      text: [consequence(members, { won: member.id }).text],
      verb: `Promote ${name}`,
      act: () => this.#act(promote(member.id, rosterIndex), `${name} is a voter.`),
    };
  }

  #remove(member) {
    const name = this.#called.get(member.id);
    const notes = [
      "The member stops, and its data cannot be reused. To take it offline temporarily, stop its process instead.",
      votes(member) ? consequence(this.#status.members, { lost: member.id }).text : "It does not vote, so the quorum does not change.",
    ];
    if (member.id === this.#own) {
      notes.push("This member serves this page, which will stop working. Open another member's console afterwards.");
    }
    return {
      title: `Remove ${name} from the cluster?`,
      text: notes,
      verb: `Remove ${name}`,
      danger: true,
      act: () => this.#act(remove(member.id), `${name} was removed.`),
    };
  }

  async #act(order, news) {
    await order;
    this.#done(news);
  }

  #add() {
    const via = this.#status?.members.find((member) => member.id === this.#own)?.address ?? "HOST:PORT";
    const { flag, others } = joinNeeds(this.#status?.machines);
    showCommand(
      "Add a member",
      "Run this on the new member's host:",
      `pando join --listen :10240 --data pando-data/new --via ${via}${flag}`,
      [
        ...(others.length ? [`The cluster will reject this command, because the CLI cannot run these state machines: ${others.join(", ")}. Join with your application instead.`] : []),
        "It appears here as a learner, receives the log, and becomes a voter when it has caught up.",
        "Choose another port if this one is in use, and add the same security options as on the other members.",
      ],
    );
  }
}
