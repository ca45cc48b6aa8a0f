// The menu on small screens, and the search: sections that have all words, those with them in their titles first.
const up = document.body.dataset.up;
const search = document.getElementById("search");
const found = document.getElementById("found");
const menu = document.getElementById("menu");
const button = document.getElementById("menu-button");

button.addEventListener("click", () => {
  button.setAttribute("aria-expanded", menu.classList.toggle("open"));
});

function score(section, words) {
  const title = (section.title + " " + section.page).toLowerCase();
  const text = section.text.toLowerCase();
  let sum = 0;
  for (const word of words) {
    if (!title.includes(word) && !text.includes(word)) return 0;
    sum += (section.title.toLowerCase().includes(word) ? 10 : 0) + (title.includes(word) ? 5 : 0) + 1;
  }
  return sum;
}

function excerpt(text, word) {
  const at = Math.max(0, text.toLowerCase().indexOf(word));
  const from = Math.max(0, at - 50);
  return { before: (from > 0 ? "…" : "") + text.slice(from, at), match: text.slice(at, at + word.length),
    after: text.slice(at + word.length, at + 110) };
}

function show() {
  const words = search.value.toLowerCase().split(/\s+/).filter(word => word);
  found.replaceChildren();
  found.hidden = words.length === 0;
  if (found.hidden) return;
  const best = SEARCH.map(section => [score(section, words), section]).filter(([points]) => points > 0)
    .sort(([a], [b]) => b - a).slice(0, 12);
  for (const [, section] of best) {
    const link = document.createElement("a");
    link.href = up + section.href;
    link.textContent = section.title === section.page ? section.title : section.page + " › " + section.title;
    const small = document.createElement("small");
    const part = excerpt(section.text, words[0]);
    const mark = document.createElement("mark");
    mark.textContent = part.match;
    small.append(part.before, mark, part.after);
    link.append(small);
    found.append(link);
  }
  if (best.length === 0) {
    const none = document.createElement("p");
    none.textContent = "Nothing has all of these words.";
    found.append(none);
  }
}

search.addEventListener("input", show);
document.addEventListener("keydown", event => {
  if (event.key === "/" && document.activeElement !== search) {
    event.preventDefault();
    search.focus();
  } else if (event.key === "Escape") {
    search.value = "";
    show();
  } else if (event.key === "ArrowDown" && !found.hidden) {
    event.preventDefault();
    const next = document.activeElement.nextElementSibling;
    (found.contains(document.activeElement) && next ? next : found.querySelector("a"))?.focus();
  }
});
found.addEventListener("click", () => { found.hidden = true; });
