"use strict";
// The status page.

const SILENCE = 5000; // as the daemon has it: a shorter silence is no news
const NOTICEABLE_REPLAY = 2000; // Any busy standby needs a moment to replay its WAL.
const STEP_IDLE = 15000; // A shorter time without progress is normal for a long step.
const ALIVE = 20000; // the daemon says something every 15 s at least

/** A time that goes on: "12 s". */
function ticking(since) {
  const made = el("span", "ticking", span(Date.now() - since));
  made.dataset.since = since;
  return made;
}

function bytes(n) {
  if (n < 1024) return `${n} bytes`;
  const units = ["KiB", "MiB", "GiB", "TiB"];
  let unit = -1;
  while (n >= 1024 && unit < units.length - 1) { n /= 1024; unit++; }
  return `${n < 10 ? n.toFixed(1) : Math.round(n)} ${units[unit]}`;
}

const LEADER = 4, STANDBY = 7, LOST = 8, SHUTDOWN = 10;
const STATES = {0: "not seen yet", 1: "is starting", 2: "is joining", 3: "is starting", 5: "is voting", 6: "is a candidate", 7: "standby", 8: "lost", 9: "has no network", 10: "is stopped", 11: "is joining", 12: "is isolated"};
const isGone = node => [0, LOST, SHUTDOWN].includes(node.code);
const isLeading = node => node.code === LEADER;
const isServing = node => node.role === "active" && node.pgpoolUp !== false;

function problems(s) {
  const found = [], vip = s.vip;
  const add = (level, what, more, since) => found.push({level, what, more, since});
  for (const problem of s.problems ?? []) add("bad", [word(problem)]);
  if (vip.lastError) add("bad", ["The virtual IP could not be assigned to this node: ", word(vip.lastError)]);
  if (vip.disagreement) add("bad", ["The nodes have different values of delegate_ip: ", word(vip.disagreement)], vip.disagreementRemedy);
  if (vip.duplicates?.length) add("bad", ["Another machine also answers for the virtual IP: MAC address ", word(vip.duplicates.join(", "))], "Remove the address from that machine, or set delegate_ip to an unused address on all nodes.");
  if (vip.reachable && !vip.reachable.ok) add("bad", ["This node cannot reach Pgpool-II through the virtual IP: ", word(vip.reachable.error)], null, vip.reachable.since);
  for (const n of s.nodes) {
    if (n.vipReachable && !n.vipReachable.ok && n.id !== s.local.id) add("bad", [`Node ${n.id} cannot reach Pgpool-II through the virtual IP`], null, n.vipReachable.since);
    if (n.pgpoolUp === false) add("bad", [`Pgpool-II on node ${n.id} is down`]);
    if (n.code === LOST) add("warn", [`Node ${n.id} is lost`, n.lostReason ? `: ${n.lostReason.toLowerCase()}` : ""], null, Date.parse(s.at) - n.inStateMs);
    if (n.suspicion?.suspected) add("warn", [`The heartbeats of node ${n.id} are unusually late`]);
  }
  for (const m of vip.monitors ?? []) {
    if (m.state !== "ok") add(m.code >= 100 ? "warn" : "bad", [word(m.name), `, ${m.state}: `, word(m.detail)], m.remedy && !m.detail.endsWith(m.remedy) ? m.remedy : null, m.since);
  }
  for (const r of vip.readiness ?? []) {
    for (const p of r.problems) add("bad", ["This node could not assign the virtual IP (", word(r.method), "): ", word(p.cause)], p.remedy, r.since);
  }
  const direct = s.primaryAddress;
  if (direct) {
    if (direct.holder === null) add("bad", ["The primary address is not assigned", direct.problem ? ": " : "", word(direct.problem ?? "")]);
    else if (direct.problem) add("bad", ["The primary address on this node: ", word(direct.problem)]);
    for (const n of direct.nodes) {
      if (n.state !== "unknown" && n.address !== direct.address) add("bad", [`Node ${n.id} has `, n.address ? "another" : "no", " primary address"], "Set the same primary address on all nodes, and restart pgwatchdog there.");
    }
    for (const m of direct.monitors) {
      if (m.state !== "ok") add(m.code >= 100 ? "warn" : "bad", ["Primary address, ", word(m.name), `, ${m.state}: `, word(m.detail)], null, m.since);
    }
    for (const r of direct.readiness) {
      for (const p of r.problems) add("bad", ["This node could not assign the primary address (", word(r.method), "): ", word(p.cause)], p.remedy, r.since);
    }
  }
  if (s.zone?.code) add("warn", ["Availability zone ", word(s.zone.name ?? "of this node"), " is ", word(s.zone.state), s.zone.messages.length ? ": " : "", word(s.zone.messages.join("; ")), " ", word(s.zone.error ?? "")], s.zone.remedy, s.zone.since);
  if (s.outside && !s.outside.reached) add("bad", ["This node cannot reach any of its np_targets: ", word(s.outside.detail)], null, s.outside.since);
  for (const b of s.backends) {
    if (b.status === "down" || b.status === "quarantine") add(b.role === "primary" ? "bad" : "warn", [`Backend ${b.id} is ${b.status === "down" ? "down" : "in quarantine on this node"}`]);
    if (b.replication?.trouble) add("warn", [`Backend ${b.id}: `, word(b.replication.trouble.cause)], b.replication.trouble.remedy);
  }
  for (const site of s.sites ?? []) {
    if (!site.ready) add("warn", ["Site ", word(site.name), " is not ready: ", word(site.obstacle)]);
  }
  if (s.noPrimary) add("bad", ["There is no primary: ", word(s.noPrimary)]);
  if (s.failover?.verdict === "unknown") add("warn", ["It is unknown whether a failover would succeed: ", word(s.failover.obstacle)]);
  else if (s.failover && !s.failover.ready) add("bad", ["A failover is not possible: ", word(s.failover.obstacle)]);
  for (const w of s.failover?.warnings ?? []) {
    const listed = s.backends.find(b => b.id === w.backend)?.replication?.trouble;
    if (listed?.code !== w.code || listed.cause !== w.cause) add("warn", [`Backend ${w.backend}: `, word(w.cause)], w.remedy);
  }
  if (s.paused) add("warn", ["The cluster is paused: there are no elections, and the virtual IP does not move"], "pgwatchdog resume");
  if (s.maintenance) add("warn", ["Maintenance mode: PostgreSQL is neither failed over nor fenced"]);
  return found;
}

/** What somebody wants to know who was woken: are clients served, and by whom? */
function verdict(s, found) {
  const leader = s.nodes.find(isLeading) && s.leader ? s.nodes.find(n => n.id === s.leader.id) : null;
  const alive = s.nodes.filter(n => !isGone(n)).length;
  const count = `${alive} of ${s.nodes.length} nodes ${alive === 1 ? "is" : "are"} alive`;
  const words = s.nodes.filter(n => n.vipReachable && n.id !== leader?.id);
  const bad = (why, more) => ({level: "bad", head: `Clients are not served: ${why}`, more});
  if (!leader) {
    return bad("there is no leader", alive < s.quorum.required ? `${count}, but ${s.quorum.required} are needed to elect a leader.` : `${count}. They are electing a leader.`);
  }
  if (s.quorum.code < 0) return bad(`the leader, node ${leader.id}, has no quorum`, `${count}, but ${s.quorum.required} are needed.`);
  if (leader.pgpoolUp === false && s.primaryAddress && s.primaryAddress.holder !== null) {
    return {level: "bad", head: "Clients are served only at the primary address", more: `The virtual IP is not assigned, because Pgpool-II on node ${leader.id}, the leader, is down.`};
  }
  if (leader.pgpoolUp === false) return bad(`Pgpool-II on node ${leader.id}, the leader, is down`, `${count}.`);
  if (words.length && words.every(n => !n.vipReachable.ok)) return bad("the virtual IP does not respond", `Node ${leader.id} is the leader, but no other node can reach Pgpool-II through the virtual IP.`);
  if (s.clients?.state === "not-served") return {level: "bad", head: "Clients are not served", more: word(s.clients.detail)};
  const since = el("span", "", `${count}. Node ${leader.id} has been the leader for `, ticking(Date.parse(s.leader.since)), ".");
  if (s.vip.address && leader.id === s.local.id && !s.vip.held) return {level: "warn", head: `Node ${leader.id} is the leader and is assigning the virtual IP`, more: since};
  const served = s.clients?.state === "served" ? `Clients are served by node ${leader.id}` : `Node ${leader.id} is the leader`;
  if (!found.length) return {level: "ok", head: served, more: since};
  return {level: "warn", head: served, but: found.length === 1 ? "One problem needs attention." : `${found.length} problems need attention.`, more: since};
}

const SIGNS = {ok: "\u2713", warn: "!", bad: "\u2715"};

function showHead(level, head, but, more) {
  const box = $("verdict");
  document.title = `${withHosts(head)} · pgwatchdog`;
  const said = `${head}${but && ". "}${but}`;
  if ($("said").textContent !== said) $("said").textContent = said; // Read aloud once, not with each second.
  const colour = {ok: "%2314713f", warn: "%23c07a00", bad: "%23b3221c"}[level];
  $("icon").href = `data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'><circle cx='8' cy='8' r='7' fill='${colour}'/></svg>`;
  box.className = level;
  const sign = el("span", `sign ${level}`, SIGNS[level]);
  sign.setAttribute("aria-hidden", "true");
  box.replaceChildren(sign, el("strong", "", head), el("p", "", but && el("b", "", but, " "), more));
}

function showAttention(found) {
  $("attention").hidden = !found.length;
  $("attention").querySelector("ul").replaceChildren(...found
    .sort((a, b) => (a.level === "bad" ? 0 : 1) - (b.level === "bad" ? 0 : 1))
    .map(({level, what, more, since}) => el("li", level,
      el("p", "", ...what),
      more || since ? el("p", "quiet", more ? word(more) : "", more && since ? " · " : "", since ? `since ${when(since)}` : "") : "")));
}

function addressCard(s) {
  const vip = s.vip, leader = s.nodes.find(n => n.role === "active");
  const holder = vip.held ? s.local.id : leader && leader.id !== s.local.id && !(s.primaryAddress && leader.pgpoolUp === false) ? leader.id : null;
  const seen = vip.reachable;
  const lines = [
    el("p", "quiet", "Clients connect to"),
    el("strong", "", word(vip.address ?? "no virtual IP")),
    el("p", holder === null ? "bad" : "", !vip.address ? "none is configured" : holder === null ? "not assigned to any node" : `assigned to node ${holder}`),
  ];
  if (seen?.ok) lines.push(el("p", "quiet", `responds to this node in ${seen.latencyMs} ms`));
  if (s.clients) {
    const [kind, label] = {"served": ["ok", "served"], "not-served": ["bad", "NOT SERVED"]}[s.clients.state] ?? ["quiet", "unknown whether clients are served"];
    lines.push(el("p", kind, `${label}: `, word(s.clients.detail)));
  }
  // Of the address on this host there is nothing more to say; route tables and names lead somewhere.
  const ways = (vip.monitors ?? []).filter(m => m.kind !== "address");
  if (ways.length) lines.push(el("ul", "", ...ways.map(wayLine)));
  const direct = s.primaryAddress;
  if (direct) {
    lines.push(el("p", "quiet", "Directly to the primary"), el("strong", "", word(direct.address)),
      el("p", direct.holder === null ? "bad" : "", direct.holder === null ? "not assigned to any node" : `assigned to node ${direct.holder}`));
    if (direct.outage) lines.push(el("p", "bad", "NOT SERVED: ", word(direct.outage)));
  }
  $("address").replaceChildren(...lines);
}

function wayLine(monitor) {
  const ok = monitor.state === "ok";
  return el("li", ok ? "" : monitor.code >= 100 ? "warn" : "bad",
    el("span", ok ? "ok" : "", ok ? "\u2713 " : "! "), word(monitor.name), ok ? "" : `, ${monitor.state}`, ": ", word(monitor.detail));
}

function aliveLine(s, node, heardAt) {
  if (node.id === s.local.id) return el("p", "", "alive (this node)");
  if (isGone(node)) {
    return el("p", node.code === LOST ? "bad" : "quiet", node.code === LOST ? `not alive: ${(node.lostReason ?? "lost").toLowerCase()}` : "not alive",
      ...heardAt === null ? [", never contacted"] : [", last contact ", ticking(heardAt), " ago"]);
  }
  if (heardAt === null) return el("p", "quiet", "no contact yet");
  const fresh = node.heardMs < SILENCE;
  return el("p", node.suspicion?.suspected ? "warn" : "", node.suspicion?.suspected ? "not responding, last contact " : "alive, last contact ", ...fresh ? ["just now"] : [ticking(heardAt), " ago"]);
}

function nodeCard(s, node) {
  const heard = node.heardMs ?? node.lastHeardMs;
  const role = isLeading(node) ? node.role === "active" ? "\u2605 leader" : "leader without a quorum" : STATES[node.code] ?? node.state.toLowerCase();
  const card = el("li", `card${isServing(node) ? " leads" : ""}${isGone(node) ? " gone" : ""}`,
    el("h3", "", new Text(`Node ${node.id}`), el("span", isServing(node) ? "ok" : node.code === LOST || isLeading(node) ? "bad" : "quiet", role)),
    el("p", "host", word(`${node.host}:${node.pgpoolPort}`), node.kind === "native" ? " · built-in watchdog" : ""),
    aliveLine(s, node, heard === null ? null : Date.now() - heard));
  if (node.pgpoolUp === false) card.append(el("p", "bad", "Pgpool-II is down"));
  if (node.vipReachable && !isLeading(node)) card.append(el("p", node.vipReachable.ok ? "" : "bad", node.vipReachable.ok ? "can reach the virtual IP" : "cannot reach the virtual IP"));
  if (node.membership !== "MEMBER") card.append(el("p", "warn", word(node.membership.toLowerCase())));
  card.dataset.node = node.id;
  return card;
}

/** The troubles that replace "writes" or "follows" in the description of a server. */
const HALTED = new Map([["primary commits-wait", "commits wait"], ["primary wal-stalled", "WAL stalled"], ["standby ahead-of-primary", "ahead of the primary"], ["standby replay-paused", "replay paused"]]);

/** The progress of a long step, such as a base backup. */
function stepLine({name, doneBytes, totalBytes, elapsedMs, remainingMs, idleMs}) {
  const idle = idleMs >= STEP_IDLE;
  const amount = totalBytes ? `${bytes(doneBytes)} of ${bytes(totalBytes)} (${Math.floor(100 * doneBytes / totalBytes)}%)` : doneBytes && `${bytes(doneBytes)} so far`;
  const outlook = idle ? `no progress for ${span(idleMs)}` : remainingMs !== null && `about ${span(remainingMs)} left`;
  return el("p", idle ? "warn" : "", [`${name.replaceAll("-", " ")} running for ${span(elapsedMs)}`, amount, outlook].filter(Boolean).join(", "));
}

/** What a database says of itself, with manage_replication. */
function replicationLines(r) {
  if (!r) return [];
  const doing = r.state === "primary" ? "writes" : r.state === "unknown" ? "no answer" : r.state !== "standby" ? r.state.replace("-", " ")
    : !r.streaming ? "receives nothing" : r.follows === null ? "streams from elsewhere" : `follows backend ${r.follows}`;
  const lines = [el("p", "quiet", [HALTED.get(`${r.state} ${r.trouble?.code}`) ?? doing, r.timeline && `timeline ${r.timeline}`, r.slot && `slot ${r.slot}`].filter(Boolean).join(", "))];
  lines.push(...(r.steps ?? []).map(stepLine));
  if (r.trouble) lines.push(el("p", "bad", r.trouble.cause), el("p", "", r.trouble.remedy));
  return lines;
}

function backendCard(b) {
  const bad = b.status === "down" || b.status === "quarantine";
  const known = b.status !== "unknown";
  return el("li", `card${bad ? " gone" : ""}${b.role === "primary" && !bad ? " primary" : ""}`,
    el("h3", "", new Text(`Backend ${b.id}`), el("span", "quiet", b.role === "unknown" ? "" : b.role)),
    el("p", "host", word(`${b.host}:${b.port}`)),
    el("p", bad ? "bad" : known ? "" : "quiet", known ? b.status === "waiting" ? "up" : b.status : "state unknown on this node",
      b.lagBytes ? `, ${bytes(b.lagBytes)} behind` : b.lagBytes === 0 && b.role === "standby" ? ", up to date" : ""),
    ...replicationLines(b.replication));
}

/** Shows what a failover would do now. There is a forecast only with manage_replication. */
function showFailover(forecast) {
  const line = $("failover");
  line.hidden = !forecast;
  if (!forecast) return;
  const loss = forecast.synchronous ? "no acknowledged commit" : `recent commits (now ${bytes(forecast.lossBytes)} of WAL)`;
  line.replaceChildren(forecast.ready
    ? el("span", "", `Failover: ready. Backend ${forecast.successor} would be promoted; ${loss} would be lost.`)
    : forecast.verdict === "unknown" ? el("span", "warn", "Failover: unknown: ", word(forecast.obstacle), ".")
    : el("span", "bad", "Failover: NOT POSSIBLE: ", word(forecast.obstacle), "."));
  if (forecast.replayMs >= NOTICEABLE_REPLAY) line.append(el("span", "warn", ` WAL replay would delay the failover by about ${span(forecast.replayMs)}.`));
}

/** Shows how far each site is behind. A cluster with one site lists none. */
function showSites(sites = []) {
  $("sites").replaceChildren(...sites.map(site => {
    const lag = site.lagBytes === null ? "" : `, ${bytes(site.lagBytes)} and ${span(site.lagMs)} behind`;
    const state = site.role === "standby" ? `${lag}, ${site.ready ? "" : "NOT "}ready for a site switchover` : "";
    return el("p", site.ready ? "" : "warn", `Site ${site.name} (nodes ${site.nodes.join(", ")}): ${site.role}${state}.`);
  }));
}

/** Shows the failovers and switchovers of PostgreSQL, newest first. */
function showPrimaryChanges(changes = []) {
  $("primaries").hidden = !changes.length;
  $("primaries").querySelector("tbody").replaceChildren(...changes.map(({at, kind, from, to, lostBytes, commitsKept}) => el("tr", "",
    ...[when(at), word(kind), from === null ? "no primary" : `Backend ${from}`, `Backend ${to}`,
      lostBytes === 0 ? "none" : [lostBytes && bytes(lostBytes), commitsKept && "no acknowledged commit"].filter(Boolean).join(", ") || "unknown"].map(text => el("td", "", text)))));
}

/** Draws who is served by whom, and whom this node hears. */
function drawWays() {
  const s = shown;
  if (!s) return;
  const picture = $("picture"), frame = picture.getBoundingClientRect(), svg = $("ways");
  const box = of => {
    const r = of.getBoundingClientRect();
    return {left: r.left - frame.left, right: r.right - frame.left, top: r.top - frame.top, bottom: r.bottom - frame.top, x: r.left - frame.left + r.width / 2, y: r.top - frame.top + r.height / 2};
  };
  const draw = (tag, kind, attributes, text) => {
    const made = document.createElementNS("http://www.w3.org/2000/svg", tag);
    made.setAttribute("class", kind);
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    if (text) made.textContent = text;
    svg.append(made);
  };
  svg.replaceChildren();
  const cards = new Map([...document.querySelectorAll("#nodes > li")].map(card => [Number(card.dataset.node), box(card)]));
  const places = [...cards.values()];
  const column = places.length > 1 && places.every(p => Math.abs(p.left - places[0].left) < 2);
  const row = places.every(p => Math.abs(p.top - places[0].top) < 2);
  const own = cards.get(s.local.id), floor = Math.max(...places.map(p => p.bottom));
  const others = s.nodes.filter(n => n.id !== s.local.id && cards.has(n.id))
    .sort((a, b) => Math.abs(cards.get(a.id)[column ? "y" : "x"] - own[column ? "y" : "x"]) - Math.abs(cards.get(b.id)[column ? "y" : "x"] - own[column ? "y" : "x"]));
  // Each way in a lane of its own, the longest outside.
  const lane = Math.min(7, 30 / others.length);
  for (const [index, node] of (row || column ? others : []).entries()) {
    const to = cards.get(node.id);
    const kind = isGone(node) ? "lost" : node.suspicion?.suspected ? "silent" : "heard";
    const sign = {lost: "\u2715", silent: "?", heard: ""}[kind];
    if (column) {
      const out = own.right + 6 + index * lane, from = own.y + (index - (others.length - 1) / 2) * lane * 1.5;
      draw("path", kind, {d: `M${own.right} ${from} H${out} V${to.y} H${to.right}`});
      if (sign) draw("text", kind, {x: out, y: to.y}, sign);
    } else {
      const deep = floor + 10 + index * lane, from = own.x + (index - (others.length - 1) / 2) * lane * 1.5;
      draw("path", kind, {d: `M${from} ${own.bottom} V${deep} H${to.x} V${to.bottom}`});
      if (sign) draw("text", kind, {x: to.x, y: deep}, sign);
    }
  }
  const leader = s.vip.address && s.clients?.state !== "not-served" ? s.nodes.find(n => isServing(n)) : null;
  $("legend").textContent = [leader ? "Green line: the path of client connections." : "", s.nodes.length > 1 && (row || column) ? withHosts(`Thin lines: the connections of node ${s.local.id} to the other nodes.`) : ""].join(" ").trim();
  if (!leader) return;
  const primary = document.querySelector("#backends .primary");
  const stops = [box($("address")), cards.get(leader.id), ...primary ? [box(primary)] : []];
  for (let i = 1; i < stops.length; i++) {
    const from = stops[i - 1], to = stops[i];
    if (column || !row) draw("path", "served", {d: `M${from.left} ${from.y} H${Math.min(...stops.map(p => p.left)) - 11} V${to.y} H${to.left}`});
    else draw("path", "served", {d: `M${from.x} ${from.bottom} V${to.top - 20} H${to.x} V${to.top}`});
  }
}

const KINDS = {takeover: ["\u21C4", "takeover"], outage: ["\u2715", "outage"], repair: ["+", "repair"], suspicion: ["?", "suspicion"], start: ["\u25B8", "start of this node"]};

/** Why clients were not known to be served. Where causes overlap, the first one counts. */
const CAUSES = {
  "unobserved": {kind: "unobserved", text: "not observed by any node", total: "not observed by any node"},
  "no-primary": {kind: "gap", text: "no writable primary", total: "without a writable primary"},
  "no-address": {kind: "gap", text: "not served at the virtual IP", total: "with a primary, but not served at the virtual IP"}};

/** The outages in order and without overlaps: what the nodes have recorded or measured, and the takeovers. */
function outagesOf(recorded, takeovers, begin, end) {
  const all = [...recorded.map(one => ({from: Date.parse(one.from), until: one.until ? Date.parse(one.until) : end, cause: one.cause ?? "no-address"})),
    ...takeovers.filter(one => one.from !== undefined).map(one => ({from: Date.parse(one.began), until: Date.parse(one.began) + lengthOf(one), cause: "no-address"}))];
  const edges = [...new Set(all.flatMap(one => [one.from, one.until]).map(at => Math.min(end, Math.max(begin, at))))].sort((a, b) => a - b);
  const joined = [];
  for (const [index, until] of edges.slice(1).entries()) {
    const from = edges[index], last = joined.at(-1);
    const cause = Object.keys(CAUSES).find(name => all.some(one => one.cause === name && one.from <= from && one.until >= until));
    if (last?.until === from && last.cause === cause) last.until = until;
    else if (cause) joined.push({from, until, cause});
  }
  return joined;
}

const figure = (value, what, kind = "") => el("li", "", el("b", kind, value), " ", el("span", "quiet", what));
const totalOf = outages => outages.reduce((sum, one) => sum + one.until - one.from, 0);
const duration = ms => ms < 100 ? seconds(ms * 1e3) : ms < 6e4 ? `${(ms / 1e3).toFixed(1)} s` : span(ms);

/** Time that no node observed does not count as available, so the share is then a lower bound. */
function availabilityFigures(outages, whole, managed) {
  const without = totalOf(outages), share = `${Math.floor(1e5 * (1 - without / Math.max(1, whole))) / 1e3} %`, kind = without ? "" : "ok";
  if (!managed) return [figure(share, `of the time the virtual IP was reachable${without ? `; it was unreachable for ${duration(without)}` : ""}`, kind)];
  const of = cause => totalOf(outages.filter(one => one.cause === cause));
  return [figure(of("unobserved") ? `At least ${share}` : share, "of the time clients could write", kind),
    ...["no-primary", "no-address", "unobserved"].filter(of).map(cause => figure(duration(of(cause)), CAUSES[cause].total))];
}

const lengthOf = ({phasesUs: {detect, elect, acquire = 0}}) => (detect + elect + acquire) / 1000;

/** Whether a moment belongs to a takeover, which tells of it already. */
const near = (at, takeover) => at > Date.parse(takeover.began) - 2000 && at < Date.parse(takeover.began) + lengthOf(takeover) + 2000;

/** A day at a glance. */
function drawDay(told, takeovers) {
  const cluster = told.availability; // Only with manage_replication.
  const begin = Math.max(Date.parse(told.since), Date.parse((cluster ?? told).since)), end = Date.parse(told.until), whole = end - begin;
  const section = $("day"), [figures, lanes, words] = [section.querySelector(".figures"), section.querySelector(".lanes"), section.querySelector(".told")];
  section.hidden = false;
  // Whether any node held the address is better known from the records of all nodes.
  const unreachable = told.unreachable.filter(one => !cluster || one.who !== "all nodes");
  const outages = outagesOf([...unreachable, ...cluster?.outages ?? []], takeovers, begin, end);
  const recent = takeovers.filter(one => Date.parse(one.began) >= begin && one.from !== undefined);
  const events = [...told.events.map(one => ({...one, at: Date.parse(one.at)})),
    ...recent.map(one => ({at: Date.parse(one.began), kind: "takeover", text: `node ${one.from} \u2192 node ${one.to}: ${one.reason}`})),
    ...(cluster ? outages : []).map(one => ({at: one.from, kind: "outage", text: `${CAUSES[one.cause].text} for ${duration(one.until - one.from)}`})),
    ...unreachable.map(one => ({at: Date.parse(one.from), kind: "outage", text: one.text})).filter(one => !recent.some(other => near(one.at, other)))]
    .filter(one => one.at >= begin).sort((a, b) => a.at - b.at);
  const count = kind => events.filter(one => one.kind === kind).length;
  $("day-title").textContent = whole > 86000e3 ? "The last 24 hours" : `Since ${when(begin)}, when the recorded history begins`;
  figures.replaceChildren(...availabilityFigures(outages, whole, Boolean(cluster)),
    figure(recent.length, recent.length === 1 ? "takeover" : "takeovers"), figure(count("repair"), count("repair") === 1 ? "repair of the virtual IP" : "repairs of the virtual IP"),
    figure(count("suspicion"), count("suspicion") === 1 ? "suspicion" : "suspicions"));
  const width = section.clientWidth || 600, place = at => (at - begin) / Math.max(1, whole);
  const stages = [], least = whole * 4 / width; // An outage of a second is to be seen, too.
  const served = {kind: "leads", text: cluster ? "writable" : "reachable"};
  let from = begin;
  for (const one of outages) {
    const start = Math.max(from, one.from), until = Math.max(one.until, one.from + least);
    stages.push({from, until: start, ...served}, {from: start, until, ...CAUSES[one.cause]});
    from = until;
  }
  stages.push({from, until: end, ...served});
  const marks = [];
  for (const event of events) {
    const at = place(event.at) * width, last = marks.at(-1);
    if (last && at - last.at < MARK) last.events.push(event);
    else marks.push({at, events: [event]});
  }
  const order = Object.keys(KINDS);
  const buttons = marks.map(mark => {
    const button = el("button", "mark", KINDS[mark.events.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind))[0].kind][0]);
    button.type = "button";
    button.style.left = `${100 * Math.min(Math.max(mark.at, MARK / 2), width - MARK / 2) / width}%`;
    button.setAttribute("aria-label", `${when(mark.events[0].at)}: ${mark.events.length === 1 ? plain(mark.events[0].text) : `${mark.events.length} events`}`);
    button.addEventListener("click", () => {
      buttons.forEach(one => one.removeAttribute("aria-pressed"));
      button.setAttribute("aria-pressed", "true");
      words.replaceChildren(el("ul", "", ...mark.events.map(one => el("li", "", el("b", "", `${when(one.at)} `), word(one.text)))));
    });
    return button;
  });
  rove(buttons);
  const ticks = [0, 1, 2, 3, 4].map(part => {
    const tick = el("span", "", part === 4 ? "now" : clock.format(begin + part * whole / 4).slice(0, -3));
    tick.style.left = `${25 * part}%`;
    return tick;
  });
  lanes.replaceChildren(lane([], stages, place, width, ...buttons), el("div", "lane axis", el("div", "track", ...ticks)));
  words.replaceChildren(el("p", "quiet", `Marks: ${Object.values(KINDS).map(([sign, what]) => `${sign} ${what}`).join(", ")}. Select a mark to see its events.`));
  $("day-missing").hidden = !cluster?.missingNodes.length;
  $("day-missing").textContent = withHosts(`These figures lack the observations of node ${cluster?.missingNodes.join(" and node ")}.`);
}

let dayAt = 0;
async function showDay() {
  dayAt = Date.now();
  const answer = await fetch("day");
  if (answer.ok) drawDay(await answer.json(), takeovers);
}

/** The takeovers, as far as any node remembers them; the last one is open. */
let takeovers = [], takeoverOf = null;
async function showTakeovers() {
  const answer = await fetch("takeovers");
  takeovers = answer.ok ? await answer.json() : [];
  const list = takeovers.slice(0, 10), box = $("takeovers").lastElementChild;
  await showDay();
  $("takeovers").hidden = !list.length;
  const known = new Map([...box.querySelectorAll("details")].map(one => [one.dataset.began, one.open]));
  box.replaceChildren(...list.map((takeover, index) => {
    const body = el("div", "", el("p", "quiet", "Asking all nodes …"));
    const entry = el("details", "story", el("summary", "", ...headOf(takeover)), body);
    entry.dataset.began = takeover.began;
    entry.addEventListener("toggle", async () => {
      if (!entry.open || entry.dataset.told) return;
      entry.dataset.told = "yes";
      const story = await fetch(`takeovers/${index + 1}`);
      if (story.ok) drawStory(await story.json(), body);
      else body.replaceChildren(el("p", "bad", await story.text()));
    });
    entry.open = known.get(takeover.began) ?? index === 0; // A new one is what somebody came for.
    return entry;
  }));
}

/** The nodes know a takeover or a new primary at once, but what follows it only some seconds later. */
function followTakeovers(last) {
  const key = JSON.stringify(last);
  if (key === takeoverOf) return;
  takeoverOf = key;
  const again = () => { if (key === takeoverOf) showTakeovers().catch(() => setTimeout(again, 5000)); };
  for (const wait of [0, 8000]) setTimeout(again, wait);
}

let shown = null, shownAt = 0, source = null, heard = 0;

function show(s) {
  shown = hosts = s;
  shownAt = Date.now();
  const found = problems(s);
  s.nodes.sort((a, b) => a.id - b.id);
  $("seen").replaceChildren(`as seen by node ${s.local.id} (`, word(s.local.name), ")");
  const {level, head, but = "", more} = verdict(s, found);
  showHead(level, head, but, more);
  showAttention(found);
  $("cluster").hidden = false;
  addressCard(s);
  $("nodes").replaceChildren(...s.nodes.map(node => nodeCard(s, node)));
  $("backends").replaceChildren(...s.backends.map(backendCard));
  $("backends").hidden = !s.backends.length;
  showFailover(s.failover);
  showSites(s.sites);
  showPrimaryChanges(s.primaryChanges);
  drawWays();
  followTakeovers([s.lastTakeover, s.primaryChanges?.[0]]);
  // Not while somebody reads in it.
  if (Date.now() - dayAt > 60000 && !$("day").querySelector("[aria-pressed]")) showDay().catch(() => {});
}

/** Whether what is shown is still true; if not, why. */
function alive(trouble) {
  const live = $("live"), text = trouble ? "not live" : "\u25CF live";
  if (live.textContent !== text) live.textContent = text;
  live.className = trouble ? "bad" : "";
  for (const part of ["cluster", "attention"]) $(part).classList.toggle("old", Boolean(trouble));
  if (trouble && $("said").textContent !== trouble) {
    showHead("warn", trouble, "", shown ? `The information below is from ${when(shownAt)}. Open the page of another node for the current state.` : "");
  }
}

function open() {
  source = new EventSource("live");
  source.onmessage = event => {
    heard = Date.now();
    show(JSON.parse(event.data));
    alive();
  };
  source.addEventListener("trouble", event => {
    heard = Date.now();
    alive(`pgwatchdog on this node reports an error: ${event.data}`);
  });
  source.onerror = () => {
    alive("pgwatchdog on this node does not answer");
    if (source.readyState === EventSource.CLOSED) refused();
  };
}

/** Too many pages are open: asks now and then. */
async function refused() {
  try {
    const answer = await fetch("status", {signal: AbortSignal.timeout(4000)});
    if (!answer.ok) throw new Error(answer.statusText);
    heard = Date.now();
    show(await answer.json());
    alive();
    $("live").textContent = "too many pages are open: this page is refreshed every 10 s";
  } catch {
    alive("pgwatchdog on this node does not answer");
  }
  setTimeout(() => { if (!document.hidden) open(); }, 10000);
}

// A page that nobody looks at costs nothing.
document.addEventListener("visibilitychange", () => {
  source?.close();
  if (!document.hidden) open();
});
setInterval(() => {
  if (document.hidden) return;
  for (const one of document.querySelectorAll(".ticking")) one.textContent = span(Date.now() - one.dataset.since);
  if (heard && Date.now() - heard > ALIVE) alive("pgwatchdog on this node does not answer");
}, 1000);
new ResizeObserver(drawWays).observe($("picture"));
open();
