// The cluster as a picture: guests, bonds and NICs in three columns, and the ways between them.
import { element, rate } from "./plot.js";

const BOX = 40;
const ROW = 50;
const LABEL = 22;
const MOST = 10; // boxes in a column; the rest is one box

const sum = (one) => one.now.out + one.now.in;
const troubles = { fault: 2, warning: 1, ok: 0 };

// The first MOST by weight, in their own order; the others as one.
function few(all, weight, what) {
  if (all.length <= MOST) return all;
  const kept = new Set([...all].sort((a, b) => weight(b) - weight(a)).slice(0, MOST - 1));
  const rest = all.filter((one) => !kept.has(one));
  const now = { out: 0, in: 0 };
  for (const one of rest) {
    now.out += one.now.out;
    now.in += one.now.in;
  }
  const more = { id: `more ${what}`, name: `${rest.length} more`, level: "ok", now, rest };
  return [...all.filter((one) => kept.has(one)), more];
}

function things(state) {
  const bonds = state.bonds.map((bond) => ({
    ...bond,
    id: `bond ${bond.name}`,
    level: bond.up ? "ok" : "fault",
    now: bond.members.reduce((all, one) => ({ out: all.out + one.now.out, in: all.in + one.now.in }), { out: 0, in: 0 }),
  }));
  const rank = new Map(bonds.map((bond, i) => [bond.name, i]));
  const guests = state.guests
    .map((guest) => ({ ...guest, id: guest.key }))
    .sort((a, b) => (rank.get(a.uplink) ?? bonds.length) - (rank.get(b.uplink) ?? bonds.length));
  const used = new Set(state.bonds.flatMap((bond) => bond.members.filter((one) => one.active).map((one) => one.name)));
  const nics = state.nics.map((nic) => ({ ...nic, id: nic.key }));
  return { guests, bonds, nics, used, rank };
}

// Ways between boxes. Those of things that share a box are one way.
function ways(state, all, boxes) {
  const place = new Map();
  for (const box of boxes) {
    for (const one of box.rest ?? [box]) place.set(one.id, box);
  }
  const found = new Map();
  const add = (from, to, kind, traffic) => {
    const [a, b] = [place.get(from), place.get(to)];
    if (!a || !b) return;
    const key = `${a.id} > ${b.id}`;
    const way = found.get(key) ?? { a, b, kind, traffic: 0 };
    const order = ["spare", "dead", "use", "cut"];
    way.kind = order[Math.max(order.indexOf(way.kind), order.indexOf(kind))];
    way.traffic += traffic;
    found.set(key, way);
  };
  for (const guest of all.guests) {
    const to = all.rank.has(guest.uplink) ? `bond ${guest.uplink}` : `nic ${guest.uplink}`;
    add(guest.id, to, !guest.attached ? "spare" : guest.level === "fault" ? "cut" : "use", sum(guest));
  }
  for (const bond of state.bonds) {
    for (const one of bond.members) {
      const kind = one.level !== "ok" ? "dead" : one.active ? "use" : "spare";
      add(`bond ${bond.name}`, `nic ${one.name}`, kind, sum(one));
    }
  }
  return [...found.values()];
}

// Gives each box of a column its place; NICs of one node stand below the node's name.
function stack(column, x, width) {
  const labels = [];
  let y = 0;
  let node;
  for (const box of column) {
    if (box.node && box.node !== node) {
      labels.push({ x, y: y + 14, text: box.node });
      y += LABEL;
      node = box.node;
    }
    Object.assign(box, { x, y, width });
    y += ROW;
  }
  return { column, labels, height: y - (ROW - BOX) };
}

// Names often differ only at their end, so the middle is left out.
function fit(text, width, letter) {
  const most = Math.max(3, Math.floor((width - 16) / letter));
  const end = Math.floor((most - 1) / 2);
  return text.length > most ? `${text.slice(0, most - 1 - end)}…${text.slice(-end)}` : text;
}

function drawn(box) {
  const group = element("g");
  const says = box.says ?? (box.up === false ? "down" : rate(sum(box)));
  const second = box.attached === false ? "off" : box.up === false ? "down" : box.level === "fault" ? "no network" : rate(sum(box));
  const level = box.attached === false ? "idle" : box.level;
  group.append(
    element("rect", { x: box.x + 0.5, y: box.y + 0.5, width: box.width - 1, height: BOX - 1, rx: 5, class: level }),
    element("text", { x: box.x + 9, y: box.y + 17 }, fit(box.short ?? box.name, box.width, 7.8)),
    element("text", { x: box.x + 9, y: box.y + 32, class: `small ${level}` }, fit(second, box.width, 6.6)),
    element("title", {}, `${box.name}: ${says}`),
  );
  return group;
}

// 1 Mbit/s is a thin line, 10 Gbit/s fills a third of a box.
const thickness = (traffic) => (1.5 + 11 * Math.min(1, traffic / 1e10) ** 0.35).toFixed(1);

function line({ a, b, kind, traffic }) {
  const [x, y, to, end] = [a.x + a.width, a.y + BOX / 2, b.x, b.y + BOX / 2];
  const bend = (to - x) / 2;
  const path = { class: `way ${kind}`, d: `M${x} ${y}C${x + bend} ${y} ${to - bend} ${end} ${to} ${end}` };
  if (kind === "use") path["stroke-width"] = thickness(traffic);
  return element("path", path);
}

// The same for those who do not see it.
function words(state) {
  const bonded = new Set(state.bonds.map((bond) => bond.name));
  const told = state.guests.slice(0, MOST).map((guest) => {
    if (!guest.attached) return `${guest.name} is not connected`;
    if (guest.level === "fault") return `${guest.name} has no network`;
    const through = bonded.has(guest.uplink) ? `${guest.uplink}, which uses ${guest.nics.join(", ") || "no NIC"}` : guest.uplink;
    return `${guest.name} goes through ${through}`;
  });
  return `${told.join("; ")}. The tables below have all of it.`;
}

export function draw(svg, state) {
  const all = things(state);
  const total = Math.max(280, svg.clientWidth);
  const columns = [
    few(all.guests, (one) => (one.attached ? 1 + troubles[one.level] : 0), "guests"),
    few(all.bonds, (one) => troubles[one.level], "bonds"),
    few(all.nics, (one) => (all.used.has(one.name) ? 3 : troubles[one.level]), "nics"),
  ].filter((column) => column.length > 0);
  for (const nic of columns.at(-1) ?? []) {
    if (nic.node && nic.name.startsWith(`${nic.node}/`)) nic.short = nic.name.slice(nic.node.length + 1);
  }
  const gap = total < 500 ? 0.1 : 0.16;
  const width = Math.min(200, (total * (1 - gap * (columns.length - 1))) / Math.max(1, columns.length));
  const step = columns.length > 1 ? (total - width) / (columns.length - 1) : 0;
  const stacks = columns.map((column, i) => stack(column, Math.round(i * step), Math.floor(width)));
  const height = Math.max(BOX, ...stacks.map((each) => each.height));
  for (const { column, labels, height: own } of stacks) {
    for (const one of [...column, ...labels]) one.y += Math.round((height - own) / 2);
  }
  const boxes = columns.flat();
  svg.setAttribute("viewBox", `0 0 ${total} ${height}`);
  svg.setAttribute("height", height);
  svg.setAttribute("aria-label", words(state));
  svg.replaceChildren(
    ...ways(state, all, boxes).map(line),
    ...boxes.map(drawn),
    ...stacks.flatMap((each) => each.labels.map(({ x, y, text }) => element("text", { x, y, class: "small" }, fit(text, width + 16, 6.6)))),
  );
}
