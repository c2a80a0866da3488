"use strict";
// One takeover as a picture: a lane for the clients and for each node, over time. The data is what
// `pgwatchdog explain --json` prints.

const VOTES = new Set(["VOTE_CAST", "VOTE_DEFERRED", "VOTE_NOT_STORED", "ABSTAINING", "TERM_WON", "ELECTION_REJECTED"]);
const MARK = 28; // how wide a mark is, so that none covers another

const seconds = us => `${(us / 1e6).toFixed(us < 1e5 ? 3 : 2)} s`;
const offset = us => `${us < 0 ? "\u2212" : "+"}${(Math.abs(us) / 1e6).toFixed(3)} s`;

/** Who took over from whom, when, and how long it took. */
function headOf({from, to, began, phasesUs: {detect, elect, acquire}}) {
  return [el("b", "", from === undefined ? `Node ${to} became the leader` : `Node ${from} \u2192 node ${to}`), " ", el("span", "quiet", when(began)), " ",
    el("span", "quiet", acquire === undefined ? "" : `took ${seconds(detect + elect + acquire)}`)];
}

/** When clients had no address: from the old leader's letting go, or its trouble, until the new one had it. */
function gapOf(story) {
  const {detect, elect, acquire} = story.phasesUs;
  if (acquire === undefined) return null;
  const until = detect + elect + acquire;
  const released = story.lines.find(line => line.node === story.from && line.fact.code === "DEESCALATION_STARTED" && line.sinceUs < until);
  return {from: released ? released.sinceUs : 0, until};
}

/** What one node went through: parts of the time, each with a kind and words. */
function stagesOf(story, node, begin, end) {
  const {detect, elect, acquire} = story.phasesUs;
  const old = story.from === undefined ? "no leader" : `node ${story.from}`;
  if (node.missing) return [{from: begin, until: end, kind: "silent", text: `did not answer: ${node.missing}`}];
  if (node.knewUs === undefined) return [{from: begin, until: end, kind: "silent", text: "recorded no new leader"}];
  const knew = node.knewUs;
  if (node.gaveUpUs === undefined && story.from !== undefined) { // Its process began meanwhile, so it was dead before.
    const died = node.id === story.from ? 0 : begin;
    const back = story.lines.findLast(line => line.node === node.id && line.fact.code === "STARTED" && line.sinceUs <= knew)?.sinceUs ?? knew;
    return [{from: begin, until: died, kind: "calm", text: "leader"}, {from: died, until: back, kind: "silent", text: "not running"},
      {from: back, until: knew, kind: "detect", text: "starting"}, {from: knew, until: end, kind: "calm", text: `follows node ${story.to}`}];
  }
  const gaveUp = node.gaveUpUs ?? begin;
  const stages = [{from: begin, until: Math.min(0, gaveUp), kind: "calm", text: node.id === story.from ? "leader" : `follows ${old}`},
    {from: Math.max(begin, 0), until: gaveUp, kind: "detect", text: "detecting"},
    {from: Math.max(begin, gaveUp), until: knew, kind: "elect", text: "electing"}];
  if (node.id !== story.to) return [...stages, {from: knew, until: end, kind: "calm", text: `follows node ${story.to}`}];
  const done = acquire === undefined ? end : detect + elect + acquire;
  return [...stages, {from: knew, until: done, kind: "acquire", text: "assigning the virtual IP"}, {from: done, until: end, kind: "leads", text: "leader"}];
}

/** The facts of one lane, those together that would cover each other. */
function marksOf(lines, place, width) {
  const marks = [];
  for (const line of lines) {
    const at = Math.min(1, Math.max(0, place(line.sinceUs))) * width, last = marks.at(-1);
    if (last && at - last.at < MARK) last.lines.push(line);
    else marks.push({at, lines: [line]});
  }
  return marks;
}

function markButton(mark, width, node, tell) {
  const vote = mark.lines.some(line => VOTES.has(line.fact.code)), bad = mark.lines.some(line => line.fact.level !== "INFO");
  const button = el("button", `mark${vote ? " vote" : bad ? " alarm" : ""}`, vote ? "\u2713" : bad ? "!" : "\u2022");
  const first = mark.lines[0];
  const what = mark.lines.length === 1 ? plain(first.fact.text) : `${mark.lines.length} events${vote ? ", including a vote" : ""}`;
  button.type = "button";
  button.setAttribute("aria-label", `${offset(first.sinceUs)}, node ${node.id}: ${what}`);
  button.title = what;
  button.style.left = `${100 * Math.min(mark.at, width - MARK / 2) / width}%`;
  button.dataset.at = first.sinceUs;
  button.addEventListener("click", () => tell(button, mark.lines));
  return button;
}

function axis(begin, end, place) {
  const step = [.01, .02, .05, .1, .2, .5, 1, 2, 5, 10, 20, 60, 120, 300, 600, 3600, 21600, 86400].map(s => s * 1e6).find(s => (end - begin) / s <= 6) ?? end - begin;
  const ticks = [];
  for (let at = 0; at <= end; at += step) {
    const tick = el("span", "", at === 0 ? "0" : `${+(at / 1e6).toFixed(2)} s`);
    tick.style.left = `${100 * place(at)}%`;
    ticks.push(tick);
  }
  return el("div", "lane axis", el("span", "who"), el("div", "track", ...ticks));
}

function lane(who, stages, place, width, ...marks) {
  const track = el("div", "track");
  for (const {from, until, kind, text} of stages) {
    const left = Math.max(0, place(from)), right = Math.min(1, place(until));
    if (right <= left) continue;
    const part = el("span", `stage ${kind}`, text);
    if ((right - left) * width < 12 + 6.2 * text.length) part.classList.add("narrow");
    part.title = plain(text);
    part.style.left = `${100 * left}%`;
    part.style.width = `${100 * (right - left)}%`;
    track.append(part);
  }
  track.append(...marks);
  return el("div", "lane", el("span", "who", ...who), track);
}

/** Draws `story` into `box`, and again when the width changes. */
function drawStory(story, box) {
  const {detect, elect, acquire} = story.phasesUs, total = detect + elect + (acquire ?? 0), gap = gapOf(story);
  const begin = -.08 * Math.max(total, 5e4), end = 1.18 * Math.max(total, 5e4), place = us => (us - begin) / (end - begin);
  const lanes = el("div", "lanes"), told = el("div", "told", el("p", "quiet", "Select a mark to see its events."));
  told.setAttribute("role", "status");
  const tell = (button, lines) => {
    lanes.querySelectorAll("[aria-pressed]").forEach(one => one.removeAttribute("aria-pressed"));
    button.setAttribute("aria-pressed", "true");
    told.replaceChildren(el("ul", "", ...lines.map(line => el("li", line.fact.level === "INFO" ? "" : "warn", el("b", "", `${offset(line.sinceUs)} node ${line.node} `), word(line.fact.text)))));
  };
  const names = {[story.to]: "new leader", [story.from]: "old leader"};
  const draw = () => {
    const width = (lanes.querySelector(".track") ?? lanes).clientWidth || 600;
    const clients = gap ? [story.from === undefined ? {from: begin, until: gap.from, kind: "silent", text: "unknown"} : {from: begin, until: gap.from, kind: "leads", text: "served"}, {from: gap.from, until: gap.until, kind: "gap", text: `no virtual IP for ${seconds(gap.until - gap.from)}`}, {from: gap.until, until: end, kind: "leads", text: "served"}]
      : [{from: begin, until: end, kind: "silent", text: "the end of the outage is unknown"}];
    lanes.replaceChildren(lane([el("b", "", "Clients")], clients, place, width), ...story.nodes.toSorted((a, b) => a.id - b.id).map(node => {
      const marks = marksOf(story.lines.filter(line => line.node === node.id), place, width);
      return lane([el("b", "", `Node ${node.id}`), names[node.id] ? ` ${names[node.id]}` : ""], stagesOf(story, node, begin, end), place, width, ...marks.map(mark => markButton(mark, width, node, tell)));
    }), axis(begin, end, place));
    rove([...lanes.querySelectorAll(".mark")].sort((a, b) => a.dataset.at - b.dataset.at));
  };
  const phase = (kind, name, time, words) => el("li", "", el("span", `swatch ${kind}`), el("b", "", `${name} ${time} `), words);
  box.replaceChildren(
    el("p", "reason", word(story.reason)),
    lanes,
    el("ul", "phases",
      phase("detect", "detect", seconds(detect), "from the first sign of failure until the old leader was considered gone"),
      phase("elect", "elect", seconds(elect), "until the new leader was known"),
      phase("acquire", "acquire", acquire === undefined ? "unknown" : seconds(acquire), acquire === undefined ? "the new leader has not reported that the virtual IP is assigned" : "until the virtual IP was assigned")),
    told);
  let drawn = 0;
  new ResizeObserver(() => {
    if (lanes.clientWidth !== drawn) {
      drawn = lanes.clientWidth;
      draw();
    }
  }).observe(lanes);
  draw();
  draw(); // Now it is known how wide a lane is.
}

/** One stop for the Tab key; the arrows go on from there, in the order of time. */
function rove(marks) {
  marks.forEach((mark, index) => {
    mark.tabIndex = index ? -1 : 0;
    mark.addEventListener("keydown", event => {
      const next = marks[index + ({ArrowRight: 1, ArrowLeft: -1}[event.key] ?? NaN)];
      if (!next) return;
      mark.tabIndex = -1;
      next.tabIndex = 0;
      next.focus();
      event.preventDefault();
    });
  });
}
