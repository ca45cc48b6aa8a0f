// The table of members and its admin operations.

import { whyNoActions, whyNoRemoval, whyNoTransfer, whyNoVoteChange } from "./actions.js";
import { demote, group, promote, remove, transfer } from "./api.js";
import { confirmOrder, inWords } from "./dialogs.js";
import { el, keep, say, set } from "./dom.js";
import { count, span } from "./format.js";
import { showJoin } from "./join.js";
import { acknowledges, condition, inOrder, votes } from "./member.js";
import { consequence } from "./quorum.js";

const ROLES = { leader: "Leader", voter: "Voter", learner: "Learner", replica: "Read replica" };

export class Members {
  #rows;
  #note;
  #add;
  #status = null;
  #called = new Map();
  #own = null;
  #blocked = null; // why no action is available, or null
  #tell;

  /** @param {(news: string) => void} tell called with a message about an operation that no dialog shows */
  constructor({ rows, note, add }, tell) {
    this.#rows = rows;
    this.#note = note;
    this.#add = add;
    this.#tell = tell;
    add.addEventListener("click", () => showJoin(this.#status.members, this.#own));
  }

  /**
   * @param own the status of the member that serves the page
   * @param {{readOnly: boolean, responding: boolean}} connection
   */
  show(status, called, own, connection) {
    this.#status = status;
    this.#called = called;
    this.#own = own;
    this.#blocked = whyNoActions(status, connection);
    say(this.#note, this.#blocked ?? "");
    set(this.#add, "disabled", false);
    keep(
      this.#rows,
      inOrder(status.members),
      (member) => member.id,
      (member) => this.#row(member.id),
      (row, member) => this.#update(row, member),
    );
  }

  #row(id) {
    const order = (kind) => el("button", { type: "button", "data-order": kind, click: (event) => this.#order(kind, id, event.currentTarget) });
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
    set(here, "hidden", member.id !== this.#own.self);
    say(role, member.witness ? "Witness" : (ROLES[member.role] ?? member.role));
    say(state, condition(member, this.#status));
    set(state, "class", acknowledges(member) && !["halted", "stuck"].includes(member.state) ? null : "trouble");
    say(match, count(member.matchIndex));
    say(lag, member.role === "leader" ? "–" : count(member.lag)); // the leader's lag is what it has yet to fsync
    say(heard, member.role === "leader" ? "–" : span(member.lastContactMs));
    this.#updateOrders(orders.children, member);
  }

  #updateOrders([lead, vote, gone], member) {
    const name = this.#called.get(member.id);
    const update = (button, text, obstacle) => {
      const reason = this.#blocked ?? obstacle;
      say(button, text);
      set(button, "aria-label", `${text}: ${name}`);
      // Unlike "disabled", this keeps the button focusable, so that keyboard and touch users can get the reason too.
      set(button, "aria-disabled", reason === null ? null : "true");
      set(button, "title", reason);
    };
    update(lead, "Make leader", whyNoTransfer(member));
    update(vote, votes(member) ? "Demote" : "Promote", whyNoVoteChange(member, this.#status.members));
    update(gone, "Remove", whyNoRemoval(member, this.#status.members));
  }

  #order(kind, id, button) {
    if (button.hasAttribute("aria-disabled")) {
      this.#tell(button.title);
      return;
    }
    const member = this.#status.members.find((each) => each.id === id);
    if (member) {
      const order = { transfer: () => this.#transfer(member), vote: () => this.#vote(member), remove: () => this.#remove(member) }[kind]();
      confirmOrder({ ...order, act: (isWatched) => order.act().catch((problem) => this.#failed(problem, isWatched())) });
    }
  }

  #failed(problem, isWatched) {
    if (isWatched) {
      throw problem; // the dialog shows it
    }
    this.#tell(inWords(problem));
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
      group === null
        ? "The member stops, and its data cannot be reused. To take it offline temporarily, stop its process instead."
        : "The replica stops, and its host deletes its data. To move it to another host, use pando groups rebalance instead.",
      votes(member) ? consequence(this.#status.members, { lost: member.id }).text : "It does not vote, so the quorum does not change.",
    ];
    if (member.id === this.#own.self) {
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
    this.#tell(news);
  }
}
