// The user's place: what is selected, searched and typed, as named texts. The controls write it, and the views follow
// it. It is kept in the browser's history and in the URL's fragment, which no server or proxy receives.

/** A request may contain secrets, so it survives a reload but is no part of a link. */
const UNSHARED = ["request"];

/** Browsers limit how often a page may change its history. */
const WRITE_INTERVAL_MS = 400;

const listeners = [];
let values = stored();
let toReveal = get("at"); // the id of the section that was in use before the page loaded; null once it is in view
let amendedAt = -Infinity;
let delayedWrite = 0; // the timer of an amendment that is not in the history yet, or 0

addEventListener("popstate", () => {
  cancelDelayedWrite();
  values = stored();
  notify();
});

// Following the link would replace the fragment.
document.querySelector(".skip").addEventListener("click", (event) => {
  event.preventDefault();
  document.querySelector(event.currentTarget.hash).focus();
});

/** @returns {string | null} */
export function get(name) {
  return values.get(name) ?? null;
}

/** Calls the listener after each change. */
export function watch(listener) {
  listeners.push(listener);
}

/**
 * Makes changes that Back undoes.
 *
 * @param {Element} section the section in use, to which a link scrolls
 * @param {Object<string, string | null>} changes null removes a name
 */
export function go(section, changes) {
  if (Object.entries(changes).every(([name, value]) => get(name) === value)) {
    return;
  }
  if (delayedWrite !== 0) {
    writeAmendment();
  }
  change(section, changes);
  history.pushState([...values], "", link());
  notify();
}

/** Like `go`, but adds no step to the history. It suits typing. */
export function amend(section, changes) {
  change(section, changes);
  cancelDelayedWrite();
  const waitMs = amendedAt + WRITE_INTERVAL_MS - performance.now();
  if (waitMs > 0) {
    delayedWrite = setTimeout(writeAmendment, waitMs);
  } else {
    writeAmendment();
  }
  notify();
}

/** Keeps a search box that filters as the user types in the place. A new text starts at the first page. */
export function bindFilter(input, name, pageName) {
  const show = () => (input.value = get(name) ?? "");
  input.addEventListener("input", () => {
    const isSameSearch = get(name) !== null && input.value !== "" && get(pageName) === null;
    const write = isSameSearch ? amend : go;
    write(input.closest("section"), { [name]: input.value || null, [pageName]: null });
  });
  addEventListener("popstate", show);
  show();
}

/** Scrolls to a section that now has content, if it was in use before the page loaded. */
export function reveal(section) {
  if (section.id === toReveal) {
    toReveal = null;
    section.scrollIntoView();
  }
}

function stored() {
  return new Map(history.state ?? [...new URLSearchParams(location.hash.slice(1))].filter(isShared));
}

function isShared([name]) {
  return !UNSHARED.includes(name);
}

function link() {
  return `#${new URLSearchParams([...values].filter(isShared))}`;
}

function change(section, changes) {
  toReveal = null;
  for (const [name, value] of Object.entries({ ...changes, at: section.id })) {
    if (value === null) {
      values.delete(name);
    } else {
      values.set(name, value);
    }
  }
}

function writeAmendment() {
  cancelDelayedWrite();
  amendedAt = performance.now();
  history.replaceState([...values], "", link());
}

function cancelDelayedWrite() {
  clearTimeout(delayedWrite);
  delayedWrite = 0;
}

function notify() {
  listeners.forEach((listener) => listener());
}
