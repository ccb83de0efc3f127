// Shows each state that the node sends. Names come from guests and other nodes: text only, never HTML.
import { draw } from "./picture.js";
import { element, plot, rate } from "./plot.js";

const SILENCE = 15_000; // ms without a word after which the connection counts as lost
const FEW = 12;
const MANY = 100;
const PER_REQUEST = 16;
const SAMPLES = 720;
const MARKS = { ok: "●", warning: "▲", fault: "✖" };

const at = (id) => document.getElementById(id);
const clock = (time) => new Date(time).toLocaleTimeString([], { hour12: false });

function say(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

function make(name, type = "", text = "") {
  const made = document.createElement(name);
  if (type) made.className = type;
  if (text) made.textContent = text;
  return made;
}

// Makes the children of a node those of a list, and keeps the ones that stay.
function list(parent, items, key, create, fill) {
  const old = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  items.forEach((item, i) => {
    const name = String(key(item));
    const child = old.get(name) ?? create(item);
    old.delete(name);
    child.dataset.key = name;
    fill(child, item);
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
  for (const child of old.values()) child.remove();
}

// Announcements for screen readers: news only, and at most one in ten seconds.
let waiting = "";
let quiet = 0;
function announce(text) {
  waiting = text;
  if (quiet) return;
  at("news").textContent = waiting;
  waiting = "";
  quiet = setTimeout(() => {
    quiet = 0;
    if (waiting) announce(waiting);
  }, 10_000);
}

// History

const past = new Map();
let sample = 0;
let loading = false;

function remember(state) {
  if (state.sample === sample) return false;
  if (state.sample !== sample + 1) past.clear();
  for (const one of [...state.guests, ...state.nics]) {
    const series = past.get(one.key);
    if (!series) continue;
    series.out.push(one.last.out);
    series.in.push(one.last.in);
    if (series.out.length > SAMPLES) {
      series.out.shift();
      series.in.shift();
    }
  }
  sample = state.sample;
  return true;
}

async function load() {
  const wanted = [...document.querySelectorAll(".plot")].map((svg) => svg.dataset.of).filter((key) => !past.has(key));
  if (loading || wanted.length === 0) return;
  loading = true;
  try {
    const some = wanted.slice(0, PER_REQUEST);
    const answer = await fetch(`history?${some.map((key) => `of=${encodeURIComponent(key)}`).join("&")}`);
    const found = answer.ok ? await answer.json() : {};
    for (const key of some) past.set(key, found[key] ?? { out: [], in: [] });
    plots();
  } catch {
    return; // The stream says that the node is gone, and the next state tries again.
  } finally {
    loading = false;
  }
  load();
}

let shown;
function plots() {
  const now = Date.parse(shown.time);
  const uplinks = new Map(shown.guests.map((guest) => [guest.key, guest.uplink]));
  for (const svg of document.querySelectorAll(".plot")) {
    const key = svg.dataset.of;
    const series = past.get(key);
    if (!series) continue;
    const marks = shown.failovers
      .filter((each) => uplinks.get(key) === each.bond || key === `nic ${each.from}` || key === `nic ${each.to}`)
      .map((each) => ({
        time: Date.parse(each.time),
        says: `${clock(each.time)} ${each.bond}: ${each.from} → ${each.to || "others"}${each.count > 1 ? `, ${each.count} times` : ""}`,
      }));
    say(svg.nextSibling, plot(svg, series, marks, now));
  }
}

// Tables

function row() {
  const made = make("tr");
  const name = make("th");
  name.scope = "row";
  name.append(make("span"), make("span", "small"));
  const state = make("td");
  state.append(make("span"), make("span", "small"));
  const now = make("td", "rates");
  now.append(make("span", "out"), make("span", "in"));
  const hour = make("td");
  hour.append(element("svg", { class: "plot", role: "img" }), make("span", "small"));
  made.append(name, state, now, hour);
  return made;
}

function fill(tr, { key, name, below, level, says, detail, now }) {
  const [title, state, rates, hour] = tr.children;
  say(title.firstChild, name);
  say(title.lastChild, below);
  state.firstChild.className = level;
  say(state.firstChild, says);
  say(state.lastChild, detail);
  say(rates.firstChild, `out ${rate(now.out)}`);
  say(rates.lastChild, `in ${rate(now.in)}`);
  hour.firstChild.dataset.of = key;
}

function redraw() {
  tables(shown);
  plots();
  load();
}

// A long table is cut, what is wrong first, and can be searched.
function table(id, all) {
  const section = at(id);
  let more = section.querySelector(".more");
  if (all.length > FEW && !more) {
    more = make("div", "more");
    const search = make("input");
    search.type = "search";
    search.placeholder = "part of a name";
    search.setAttribute("aria-label", `Search ${id}`);
    const button = make("button");
    button.type = "button";
    button.addEventListener("click", () => {
      more.dataset.many = more.dataset.many ? "" : "yes";
      redraw();
    });
    search.addEventListener("input", redraw);
    more.append(search, button, make("span"));
    section.append(more);
  }
  let few = all;
  if (more) {
    const most = more.dataset.many ? MANY : FEW;
    const part = more.firstChild.value.trim().toLowerCase();
    const fitting = all.filter((one) => one.name.toLowerCase().includes(part));
    const order = { fault: 0, warning: 1, ok: 2, idle: 3 };
    const first = new Set([...fitting].sort((a, b) => order[a.level] - order[b.level]).slice(0, most));
    few = fitting.filter((one) => first.has(one));
    say(more.children[1], more.dataset.many ? "Show fewer" : "Show more");
    say(more.lastChild, `${few.length} of ${all.length}`);
  }
  list(section.querySelector("tbody"), few, (one) => one.key, row, fill);
}

const speed = (mbps) => (mbps > 0 ? rate(mbps * 1e6).replace(/\.0+ /, " ") : "unknown");

// The reason is among the conditions, so a word is enough here.
function words(guest) {
  if (!guest.attached) return "not connected";
  return { fault: "no network", warning: "connected, see above", ok: "connected" }[guest.level];
}

function tables(state) {
  const bonded = new Set(state.bonds.map((one) => one.name));
  const names = (nics) => (nics.length > 3 ? `${nics.length} NICs` : nics.join(", ") || "none");
  const way = ({ uplink, nics }) => (bonded.has(uplink) ? `${uplink} → ${names(nics)}` : uplink);
  table(
    "guests",
    state.guests.map((one) => ({ ...one, below: way(one), says: words(one), detail: "", level: one.attached ? one.level : "idle" })),
  );
  table(
    "nics",
    state.nics.map((one) => ({ ...one, below: one.node, detail: one.speed_mbps > 0 ? speed(one.speed_mbps) : "" })),
  );
}

const COLUMNS = ["Member", "Node", "State", "In use", "Speed", "Failures", "Out", "In"];

function bond(item) {
  const section = make("section");
  const title = make("h2");
  title.append(make("span"), " ", make("small"));
  const members = make("table", "members");
  members.setAttribute("role", "table");
  members.setAttribute("aria-label", `Members of ${item.name}`);
  const head = make("tr");
  for (const name of COLUMNS) {
    const cell = make("th", "", name);
    cell.scope = "col";
    head.append(cell);
  }
  const top = make("thead");
  top.append(head);
  members.append(top, make("tbody"));
  section.append(title, members);
  return section;
}

// The roles are said again because a narrow page lays rows out as a grid.
function member() {
  const made = make("tr");
  made.setAttribute("role", "row");
  COLUMNS.forEach((name, i) => {
    const cell = make(i === 0 ? "th" : "td");
    cell.setAttribute("role", i === 0 ? "rowheader" : "cell");
    cell.dataset.label = name;
    made.append(cell);
  });
  return made;
}

function bonds(state) {
  list(at("bonds"), state.bonds, (one) => one.name, bond, (section, one) => {
    const [title, members] = section.children;
    say(title.firstChild, one.name);
    say(title.lastChild, one.mode);
    list(members.lastChild, one.members, (each) => each.name, member, (tr, each) => {
      const values = [each.name, each.node, each.state, each.active ? "yes" : "no", speed(each.speed_mbps), String(each.failures), rate(each.now.out), rate(each.now.in)];
      values.forEach((value, i) => say(tr.children[i], value));
      tr.children[2].className = each.level;
      tr.children[3].className = each.active ? "out" : "idle";
    });
  });
}

// Lists

function conditions(state) {
  at("wrong").hidden = state.conditions.length === 0;
  at("wrong").className = state.conditions.some((one) => one.level === "fault") ? "fault" : "";
  const create = () => {
    const made = make("li");
    made.append(make("b"), " ", make("span"), make("span", "small"));
    return made;
  };
  list(at("conditions"), state.conditions, (one) => `${one.kind} ${one.subject}`, create, (li, one) => {
    li.firstChild.className = one.level;
    say(li.firstChild, `${MARKS[one.level]} ${one.level}`);
    say(li.children[1], one.text);
    say(li.lastChild, `${one.remedy ? `${one.remedy}. ` : ""}Since ${clock(one.since)}`);
  });
}

let newest = 0;
function events(state) {
  const create = (one) => {
    const made = make("li");
    const time = make("time", "", clock(one.time));
    time.dateTime = one.time;
    const text = make("span");
    if (one.level !== "ok") text.append(make("b", one.level, `${MARKS[one.level]} ${one.level}: `));
    text.append(one.moved ? make("b", "", one.text) : one.text);
    made.append(time, text);
    return made;
  };
  list(at("events"), state.events, (one) => `${one.number} ${one.time}`, create, () => {});
  const news = state.events.find((one) => one.level !== "ok" || one.moved);
  if (news && news.number > newest && newest > 0) announce(news.text);
  newest = Math.max(1, state.events[0]?.number ?? 0);
}

// The whole

function headline(level, text) {
  at("mark").className = `mark ${level}`;
  say(at("mark"), MARKS[level]);
  if (at("headline").textContent !== text) {
    say(at("headline"), text);
    announce(text);
  }
  document.title = `${MARKS[level]} ${text} – ${shown?.node ?? ""}`;
}

function show(state) {
  const fresh = remember(state);
  shown = state;
  headline(state.level, state.headline);
  events(state);
  if (state.node) {
    say(at("node"), `Node ${state.node}, Braid ${state.version}.`);
    at("content").hidden = false;
    conditions(state);
    draw(at("picture"), state);
    tables(state);
    bonds(state);
    say(at("notes"), state.notes.length ? `${state.notes.join(". ")}.` : "");
    if (fresh) plots();
    load();
  }
  at("content").classList.toggle("old", !state.node);
}

// The connection

let source;
let heard = Date.now();
let full = false;

function lost(why) {
  headline("fault", "No news from the node");
  at("content").classList.add("old");
  say(at("connection"), `${why} Last news at ${shown ? clock(shown.time) : "–"}; trying again.`);
  at("connection").className = "fault";
  announce(why);
}

function connect() {
  source?.close();
  heard = Date.now();
  source = new EventSource("events");
  source.addEventListener("message", (event) => {
    heard = Date.now();
    full = false;
    say(at("connection"), "Live.");
    at("connection").className = "";
    show(JSON.parse(event.data));
  });
  source.addEventListener("full", (event) => {
    full = true;
    lost(`${event.data} browsers show this page, and there is no room for more.`);
  });
  source.addEventListener("error", () => {
    if (full) return; // said already
    const refused = source.readyState === EventSource.CLOSED;
    lost(refused ? "The node refuses this page: its log has the page's new address." : "Not connected.");
  });
}

setInterval(() => {
  if (Date.now() - heard > SILENCE) {
    lost("Not connected.");
    connect();
  }
}, 5000);
addEventListener("resize", () => {
  if (shown?.node) {
    draw(at("picture"), shown);
    plots();
  }
});
connect();
