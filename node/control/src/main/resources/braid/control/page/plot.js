// The last hour of a guest or NIC: out above the line, in below it, failovers across both.

const SAMPLES = 720;
const HOUR = 3600e3;
const LEAST = 10; // kbit/s; less is a flat line
const SVG = "http://www.w3.org/2000/svg";

export function element(name, attributes = {}, text = "") {
  const made = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  if (text) made.textContent = text;
  return made;
}

// Bits per second with three digits.
export function rate(bits) {
  if (bits < 1000) return "0";
  const step = Math.min(3, Math.floor(Math.log10(bits) / 3));
  const value = bits / 1000 ** step;
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `${value.toFixed(digits)} ${["", "kbit/s", "Mbit/s", "Gbit/s"][step]}`;
}

// Draws it, and returns its peak in words. past: {out, in}, kbit/s every 5 s, the newest last. failovers: [{time, says}], time in ms.
export function plot(svg, past, failovers, now) {
  const width = Math.max(60, svg.clientWidth);
  const height = 28;
  // One scale for both; the direction with more gets more of the height.
  const peaks = [past.out, past.in].map((values) => Math.max(LEAST / 2, ...values));
  const scale = (height - 6) / (peaks[0] + peaks[1]);
  const middle = Math.round(3 + peaks[0] * scale);
  const area = (values, side) => {
    const first = SAMPLES - values.length;
    const tops = new Array(width).fill(0);
    values.forEach((value, i) => {
      const x = Math.min(width - 1, Math.floor(((first + i) * width) / SAMPLES));
      tops[x] = Math.max(tops[x], value);
    });
    // Where a sample is wider than a pixel, it fills those up to the next.
    const begin = Math.floor((first * width) / SAMPLES);
    const line = tops.map((top, x) => `L${x} ${(middle - side * top * scale).toFixed(1)}`);
    return `M${begin} ${middle}${line.slice(begin).join("")}L${width} ${middle}Z`;
  };
  const marks = failovers
    .map((each) => ({ ...each, x: width * (1 - (now - each.time) / HOUR) }))
    .filter((each) => each.x >= 0)
    .map((each) => {
      const x = Math.min(width - 4, Math.max(4, each.x)).toFixed(1);
      const mark = element("path", { class: "failover", d: `M${x} 5L${x - 3} 0h6zV${height}` });
      mark.append(element("title", {}, each.says));
      return mark;
    });
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  const peak = (values) => rate(1000 * Math.max(0, ...values));
  svg.setAttribute(
    "aria-label",
    `last hour: at most ${peak(past.out)} out and ${peak(past.in)} in, ${marks.length} failovers`,
  );
  svg.replaceChildren(
    element("path", { class: "axis", d: `M0 ${middle}H${width}` }),
    element("path", { class: "out", d: area(past.out, 1) }),
    element("path", { class: "in", d: area(past.in, -1) }),
    ...marks,
  );
  return peak([...past.out, ...past.in]);
}
