'use strict';
const $ = id => document.getElementById(id);
const nameOf = (status, id) => status.peers.find(peer => peer.id === id)?.name ?? id.slice(0, 8);
const number = n => Number(n).toLocaleString('en');
const samples = [];
// The latest responses of the node.
const known = {status: null, fleet: {models: [], nodes: []}, files: []};

function element(name, attributes, text) {
  const e = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) e.setAttribute(key, value);
  if (text !== undefined) e.textContent = text;
  return e;
}

function cell(text, code) {
  const td = document.createElement('td');
  const inner = code ? document.createElement('code') : td;
  inner.textContent = text;
  if (code) td.append(inner);
  return td;
}

function roleOf(status, peer) {
  const p = status.node;
  if (peer.revoked) return 'Revoked';
  if (peer.state !== 'Alive') return peer.state;
  if (p.nexus === peer.id) return 'Lead';
  return p.voters.includes(peer.id) ? 'Vote' : 'Leaf';
}

function describe(status, peer) {
  const p = status.node;
  const isolated = p.isolated.includes(peer.id) && usesCredits(status) ? ' Isolated: it cannot send or receive credits.' : '';
  const gate = p.closed_gates.includes(peer.id) ? ' Gate closed.' : '';
  const labels = {
    Lead: 'Leader of the region',
    Vote: 'Voter, with a replica of the ledger',
    Leaf: 'Leaf',
    Suspect: 'Suspect: not responding to probes',
    Dead: 'Dead: presumed down',
    Revoked: 'Key revoked',
  };
  return labels[roleOf(status, peer)] + '.' + gate + isolated;
}

function drawNetwork(status) {
  const peers = status.peers, svg = $('network'), parts = [];
  const leader = peers.findIndex(peer => peer.id === status.node.nexus);
  const self = peers.findIndex(peer => peer.id === status.id);
  const place = peers.map((_, i) => {
    const angle = 2 * Math.PI * i / peers.length - Math.PI / 2;
    return [240 + 175 * Math.cos(angle), 155 + 118 * Math.sin(angle)];
  });
  const line = (a, b, type) => parts.push(element('line', {
    x1: place[a][0], y1: place[a][1], x2: place[b][0], y2: place[b][1], class: type}));
  if (peers.length <= 12)
    for (let a = 0; a < peers.length; a++)
      for (let b = 0; b < a; b++) line(a, b, 'link');
  peers.forEach((peer, i) => {
    if (leader >= 0 && i !== leader && status.node.voters.includes(peer.id) &&
        peer.state === 'Alive') line(leader, i, 'spoke');
    if (self >= 0 && status.node.closed_gates.includes(peer.id)) line(self, i, 'gate');
  });
  peers.forEach((peer, i) => {
    const [x, y] = place[i], role = roleOf(status, peer);
    const me = peer.id === status.id ? ' me' : '';
    const dot = element('circle', {cx: x, cy: y, r: role === 'Lead' ? 15 : 11, class: role + me});
    const version = peer.version ? ` (enr ${peer.version}, format ${peer.format})` : '';
    dot.append(element('title', {}, peer.id + ' ' + describe(status, peer) + version));
    parts.push(dot, element('text', {x, y: y + 30, 'text-anchor': 'middle'}, peer.name));
  });
  svg.replaceChildren(...parts);
}

function describeAge(ledger) {
  if (!ledger) return 'This node has no copy of the ledger yet.';
  const age = ledger.age_ms == null ? 'of unknown age' : `up to ${Math.ceil(ledger.age_ms / 1000)} s old`;
  return `Credits are from this node's ${ledger.source} of the ledger, which is ${age}.`;
}

function listNodes(status) {
  $('age').textContent = describeAge(status.ledger);
  $('nodes').replaceChildren(...status.peers.map(peer => {
    const row = document.createElement('tr'), owned = status.ledger?.balances[peer.id];
    const me = peer.id === status.id ? ' (this node)' : '';
    row.append(cell(peer.name, true), cell(describe(status, peer) + me),
               cell(owned ? number(owned.total) : '–'));
    return row;
  }));
}

function describePath(status, entry) {
  if (!entry) return '?';
  const via = entry.via ? ` via ${nameOf(status, entry.via)}` : '';
  const rtt = entry.rtt_us == null ? '' : ` ${(entry.rtt_us / 1000).toFixed(1)} ms`;
  return entry.path.toLowerCase() + via + rtt + (entry.one_way ? ' *' : '');
}

// The first row of the matrix is that of this node, and its entries determine the columns.
function showMatrix(status) {
  const rows = status.reachability;
  const ids = [status.id, ...(rows[0]?.peers ?? []).map(entry => entry.to)];
  const heading = (text, scope) => Object.assign(document.createElement('th'), {textContent: text, scope});
  const line = cells => {
    const row = document.createElement('tr');
    row.append(...cells);
    return row;
  };
  $('paths').hidden = ids.length < 2;
  $('matrix').replaceChildren(
    line(['From / to', ...ids.map(id => nameOf(status, id)), 'Age'].map(text => heading(text, 'col'))),
    ...ids.map(from => {
      const row = rows.find(one => one.from === from);
      const path = to => to === from ? '–' : describePath(status, row?.peers.find(entry => entry.to === to));
      return line([heading(nameOf(status, from), 'row'), ...ids.map(to => cell(path(to))),
                   cell(row ? `${Math.round(row.age_ms / 1000)} s` : 'no report')]);
    }));
}

function listEvents(status) {
  $('events').replaceChildren(...status.events.slice().reverse().map(event => {
    const item = document.createElement('li'), time = document.createElement('time');
    time.textContent = event.at ? new Date(event.at).toLocaleTimeString('en-GB') : '';
    item.append(time, event.text);
    return item;
  }));
}

// A series is [label, function from a NodeStatus to a value, function that formats the value].
const held = kind => node => node.holdings?.[kind].amount;
const entropy = kind => node => node.entropy[kind];
const decimal = n => n.toFixed(2);
const REFRESH_INTERVAL_MS = 1000;
const CREDITS = [
  ['Available', held('free'), number],
  ['Reserved for work', held('reserved'), number],
  ['In escrow', held('escrow'), number],
  ['Deposits', held('deposits'), number],
  ['In the pool', held('pool'), number],
  ['In transit to other regions', held('in_flight'), number],
  ['Treasury and fees', held('other'), number],
];
const PRICES = [
  ['Price multiplier', node => node.multiplier, n => `${decimal(n)} × base`],
  ['Network entropy', entropy('network'), decimal],
  ['Compute entropy', entropy('compute'), decimal],
  ['Storage entropy', entropy('storage'), decimal],
  ['Temporal entropy', entropy('temporal'), decimal],
];

// Draws a sparkline whose vertical axis spans the minimum and maximum of the series.
function sparkline(value) {
  const points = samples.filter(h => value(h) !== undefined).map(h => [h.at, value(h)]);
  const from = points[0][0], span = points[points.length - 1][0] - from || 1;
  const low = Math.min(...points.map(p => p[1])), high = Math.max(...points.map(p => p[1]));
  const y = v => high === low ? 10 : 19 - 18 * (v - low) / (high - low);
  const svg = element('svg', {viewBox: '0 0 100 20', preserveAspectRatio: 'none', 'aria-hidden': true});
  svg.append(element('path', {d: points.map(([at, v], i) =>
    `${i ? 'L' : 'M'}${(100 * (at - from) / span).toFixed(1)} ${y(v).toFixed(1)}`).join('')}));
  return svg;
}

function showSeries(id, series, node) {
  $(id).replaceChildren(...series.map(([name, value, write]) => {
    const row = document.createElement('tr'), chart = cell('');
    chart.append(sparkline(value));
    row.append(cell(name), chart, cell(write(value(node))));
    return row;
  }));
}

function recordSample({now, node: {holdings, entropy, multiplier}}) {
  samples.push({at: now, holdings, entropy, multiplier});
  if (samples.length > 600) samples.shift();
}

function showLedger(status) {
  const {holdings} = status.node;
  showSeries('credits', holdings ? CREDITS : [], status.node);
  showSeries('prices', PRICES, status.node);
  $('credits-key').textContent = holdings
    ? 'The charts cover the time since this page was opened, up to ten minutes.'
    : 'This node has no replica of the ledger. Open the page of a voter to see credits.';
  $('paid').textContent = `Payments made by this node: ${number(status.payments.paid)}`;
}

// ---- the gateway ----

function html(name, className, ...children) {
  const e = Object.assign(document.createElement(name), {className});
  e.append(...children);
  return e;
}

const meter = (value, max, label) => Object.assign(html('meter', ''), {max, value, ariaLabel: label});
const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;

// Leaves equal content alone, so that a refresh keeps the focus and the selection.
function update(id, ...children) {
  if (html('div', '', ...children).innerHTML !== $(id).innerHTML) $(id).replaceChildren(...children);
}

// A narrow page has no column headings, so a figure carries its unit.
function figure(value, unit) {
  const td = html('td', value ? '' : 'absent', value || '–');
  if (unit) td.dataset.unit = unit;
  return td;
}

const gibibytes = bytes => `${Math.round(bytes / 2 ** 30)} GiB`;
const speed = rate => figure(rate == null ? '' : rate ? number(rate) : '< 1', 'tokens/s');
const describeGpu = gpu => gpu.vram_bytes ? `${gpu.name}, ${gibibytes(gpu.vram_bytes)}` : gpu.name;
const describePrice = price => price ? `${number(price)} credits for 1,000 tokens` : '';

function modelRow(model) {
  const state = model.is_on_demand ? ['', 'On demand'] : !model.providers.length ? ['bad', 'Unavailable']
    : model.loaded ? ['good', 'Loaded'] : ['', 'On disk'];
  return html('tr', '', cell(model.name, true), html('td', ...state), figure(model.providers.join(', ')),
              figure(model.context_length && number(model.context_length), 'tokens'), speed(model.tokens_per_second));
}

function providerRow(provider) {
  const {hardware, error, in_flight: value, slots: max, price_per_1k_tokens: price} = provider;
  const note = error || describePrice(price);
  return html('tr', '', cell(provider.name, true),
              html('td', error ? 'bad' : '', provider.presence, html('small', '', note)),
              html('td', '', meter(value, max, 'Load'), `${value}/${max}`),
              figure(hardware && gibibytes(hardware.ram_bytes), 'RAM'),
              figure(hardware?.gpus.map(describeGpu).join('; ')), speed(provider.tokens_per_second));
}

function requestItem(request, route) {
  const ok = request.status === 200, client = request.client ? ` for ${request.client}` : '';
  const result = ok ? `${number(request.tokens)} tokens` : `status ${request.status}`;
  return html('li', ok ? '' : 'bad', html('time', '', new Date(request.at).toLocaleTimeString('en-GB')),
              route ? html('b', '', `${route} `) : '',
              `${request.model}${route ? '' : client}: ${result} in ${(request.duration_ms / 1000).toFixed(1)} s`,
              html('small', '', route ? '' : request.detail));
}

const orNone = items => items.length ? items : [html('li', '', 'None yet.')];

// Replacing the options would close an open menu, so that is done only if they have changed.
function offerOptions(menu, names) {
  const chosen = menu.value;
  if (names.join('\n') !== [...menu.options].map(option => option.value).join('\n'))
    menu.replaceChildren(...names.map(name => new Option(name, name, false, name === chosen)));
}

const localUrl = gateway => gateway?.url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//127.0.0.1:');
const chatUrl = baseUrl => baseUrl.replace(/\/v1$/, '/chat');

function showGateway(gateway) {
  for (const section of document.querySelectorAll('.gateway')) section.hidden = !gateway;
  if (!gateway) return;
  update('url', localUrl(gateway) || 'none on this node; see gateway.address');
  update('lan-url', gateway.lan_url);
  $('lan').hidden = !gateway.lan_url;
  Object.assign($('chat'), {href: chatUrl(localUrl(gateway)), hidden: !gateway.url});
  $('models').replaceChildren(...gateway.models.map(modelRow));
  $('models').closest('section').hidden = !gateway.models.length;
  $('providers').replaceChildren(...gateway.providers.map(providerRow));
  $('providers').closest('section').hidden = !gateway.providers.length;
  const queued = gateway.waiting.map(one => html('li', '', `A request for ${one.model} is queued. ${one.reason}`));
  $('recent').replaceChildren(...orNone([...queued, ...gateway.recent.map(request => requestItem(request))]));
}

// ---- the overview ----

const MAX_CARD_MODELS = 6, MAX_LATEST = 5, LIVE_MS = 3000, TRACE_MS = 60000;
const membersOf = status => status.peers.filter(peer => !peer.revoked || peer.id === status.id);
const sum = (list, field) => list.reduce((total, one) => total + one[field], 0);

function findingsOf({findings, gateway, ...status}) {
  const absent = membersOf(status).filter(peer => peer.state === 'Dead').map(peer => peer.name).join(', ');
  return [
    absent && {problem: `No response from ${absent}.`, remedy: "Check the power and the network, or run 'enr doctor'."},
    gateway?.status === 'offline' && {problem: gateway.message},
    ...known.fleet.models.filter(isFailing).map(({name, message}) => ({problem: `${name} is not ready: ${message}.`})),
    ...findings,
  ].filter(Boolean);
}

// A machine reports its hardware only if it serves models or may run them.
function describeHardware(peer, servers) {
  const node = known.fleet.nodes.find(one => one.id === peer.id);
  const hardware = servers.find(server => server.hardware)?.hardware ?? node;
  if (!hardware) return [];
  const gpus = hardware.gpus ?? (node.vram_bytes ? [{name: 'GPU', vram_bytes: node.vram_bytes}] : []);
  return [`${counted(hardware.processors, 'core')}, ${gibibytes(hardware.ram_bytes)} of memory`, ...gpus.map(describeGpu)];
}

function modelChips(peer, servers) {
  const placed = known.fleet.models.filter(
    model => model.placements.some(copy => copy.shards.some(shard => shard.node === peer.name)));
  const names = [...new Set([...placed.map(model => model.name), ...servers.flatMap(server => server.models)])];
  const more = names.length - MAX_CARD_MODELS;
  if (!names.length) return html('small', '', 'Serves no models');
  return html('div', 'chips', ...names.slice(0, MAX_CARD_MODELS).map(name => html('code', '', name)),
              more > 0 ? `and ${more} more` : '');
}

function loadBars(peer, servers) {
  const node = known.fleet.nodes.find(one => one.id === peer.id), working = servers.filter(server => server.healthy);
  const busy = sum(working, 'in_flight'), slots = sum(working, 'slots');
  const rate = Math.max(0, ...working.map(server => server.tokens_per_second));
  const bar = (text, value, max) => max ? html('div', '', text, meter(value, max, text)) : '';
  const budget = (kind, used, max) => bar(`Models use ${size(used * 2 ** 20)} of ${size(max * 2 ** 20)} of ${kind}`, used, max);
  return html('div', 'load',
              node ? budget('memory', node.memory_used_mb, node.memory_mb) : '',
              node ? budget('VRAM', node.vram_used_mb, node.vram_mb) : '',
              bar((busy ? `${busy} of ${slots} slots busy` : 'Idle') + (rate ? `, up to ${number(rate)} tokens/s` : ''), busy, slots));
}

function machineCard(status, peer) {
  const servers = status.gateway?.providers.filter(provider => provider.machine === peer.name) ?? [];
  const isUp = peer.state === 'Alive', isBusy = isUp && sum(servers, 'in_flight') > 0;
  const state = isUp ? ['good', '● Online'] : ['bad', peer.state === 'Dead' ? '○ Offline' : '○ Not responding'];
  const errors = isUp ? servers.filter(server => server.error) : [];
  const card = html('article', isBusy ? 'busy' : isUp ? '' : 'down',
    html('h2', '', peer.name, html('small', '', peer.id === status.id ? 'this machine' : ''), html('span', ...state)),
    ...describeHardware(peer, servers).map(line => html('p', '', line)),
    modelChips(peer, servers),
    html('p', '', describePrice(Math.max(0, ...servers.map(server => server.price_per_1k_tokens)))),
    ...errors.map(server => html('p', 'bad', `${server.name}: ${server.error}`)),
    isUp ? loadBars(peer, servers) : '');
  card.dataset.name = peer.name;
  return card;
}

// Returns the names of a request's sender and of the machine or provider that has served it.
const endsOf = (status, {client, provider}) =>
  [client || status.name, status.gateway.providers.find(one => one.name === provider)?.machine || provider];

// A node knows only the requests that pass through its own gateway.
function flowsOf(status) {
  const {recent = [], providers = []} = status.gateway ?? {};
  const ended = recent.filter(request => request.status === 200 && status.now - request.at < TRACE_MS).reverse()
    .map(request => [...endsOf(status, request), status.now - request.at < LIVE_MS]);
  const running = providers.filter(one => one.own_in_flight).map(one => [status.name, one.machine, true]);
  return [...new Map([...ended, ...running].map(flow => [`${flow[0]}\n${flow[1]}`, flow])).values()];
}

// The curve runs above cards that are side by side, and otherwise to their left.
function flowCurve(from, to, isLive) {
  const isRow = from.offsetTop === to.offsetTop, map = $('machines');
  const [[x1, y1], [x2, y2]] = [from, to].map(card => [
    map.offsetLeft + card.offsetLeft + (isRow ? card.offsetWidth / 2 : 0), map.offsetTop + card.offsetTop + (isRow ? 0 : 28)]);
  const [dx, dy] = isRow ? [0, Math.min(56, 24 + Math.abs(x2 - x1) / 30)] : [32, 0];
  const curve = element('g', {class: isLive ? 'live' : ''});
  curve.append(element('path', {d: `M${x1} ${y1}C${x1 - dx} ${y1 - dy} ${x2 - dx} ${y2 - dy} ${x2} ${y2}`}),
               element('circle', {cx: x2, cy: y2, r: 7}));
  return curve;
}

function drawFlows(status) {
  const cardOf = name => [...$('machines').children].find(card => card.dataset.name === name);
  // A client that is no member is an API key, whose requests enter at this machine.
  update('flows', ...flowsOf(status).map(([from, to, isLive]) => [cardOf(from) ?? cardOf(status.name), cardOf(to), isLive])
    .filter(([from, to]) => to && from !== to).map(flow => flowCurve(...flow)));
}

function showOverview(status) {
  const {recent = [], waiting = []} = status.gateway ?? {};
  const members = membersOf(status).sort((a, b) => (b.id === status.id) - (a.id === status.id) || a.name.localeCompare(b.name));
  update('findings', ...findingsOf(status).map(({problem, remedy = ''}) =>
    html('li', '', problem, html('small', '', remedy))));
  update('machines', ...members.map(peer => machineCard(status, peer)));
  update('latest', ...orNone([
    ...waiting.length ? [html('li', '', `Queued: ${counted(waiting.length, 'request')}`)] : [],
    ...recent.map(request => requestItem(request, endsOf(status, request).filter(Boolean).join(' → '))),
  ].slice(0, MAX_LATEST)));
  drawFlows(status);
}

// ---- the fleet, files and jobs ----

const MAX_JOB_ROWS = 20;

function size(bytes) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'], power = Math.min(4, Math.floor(Math.log2(bytes || 1) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}

// The width of a shard is proportional to its layers.
function copyBar({state, standby, shards}) {
  return html('div', `shards ${state}`, ...shards.map(({node, layers, memory_mb, vram_mb}, i) => {
    const memory = [memory_mb && `${number(memory_mb)} MB`, vram_mb && `${number(vram_mb)} MB VRAM`].filter(Boolean);
    const role = i ? '' : standby ? ' (standby)' : shards.length > 1 ? ' (head)' : '';
    const shard = html('span', '', node + role, html('small', '', [`${layers} layers`, ...memory].join(', ')));
    shard.style.flex = `${layers} 1 0`;
    return shard;
  }));
}

const isFailing = ({ready, reason}) => !ready && !['Starting', 'Pending', 'Idle'].includes(reason);

function placementRow(model) {
  const {name, manager, ready, reason, message, placements} = model;
  const color = ready ? 'good' : isFailing(model) ? 'bad' : '';
  const stop = Object.assign(html('button', '', 'Stop'), {ariaLabel: `Stop ${name}`, onclick: control(() => askToStop(model))});
  return html('tr', '', html('td', '', html('code', '', name), ' ', manager.startsWith('run-') ? stop : ''),
              html('td', color, reason.replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`), html('small', '', message)),
              html('td', '', ...placements.map(copyBar)));
}

function showFleet({models, nodes}) {
  known.fleet = {models, nodes};
  $('fleet-section').hidden = !models.length;
  update('placements', ...models.map(placementRow));
  $('budgets').replaceChildren(...nodes.map(({name, memory_mb: max, memory_used_mb: value}) =>
    html('span', '', meter(value, max, 'Memory'), `${name}: ${number(value)} of ${number(max)} MB`)));
}

function transferCell({size: max, transfer, path, error}) {
  if (error) return html('td', 'bad', error);
  if (!transfer) return figure(path && 'Complete');
  const {received: value, sources, is_repair} = transfer;
  return html('td', '', meter(value, max, 'Progress'), `${Math.floor(100 * value / (max || 1))}%`,
              html('small', '', `${is_repair ? 'Repair' : 'Download'} from ${sources.join(', ') || 'no node yet'}`));
}

function fileRow(file) {
  const {name, holders, copies} = file;
  return html('tr', '', cell(name, true),
              html('td', holders.length ? '' : 'bad', holders.join(', ') || 'None is reachable',
                   html('small', '', holders.length < copies ? `${holders.length} of ${copies} copies` : '')),
              transferCell(file), figure(size(file.size)));
}

function showFiles({files, used, budget}) {
  known.files = files;
  $('files-section').hidden = !files.length;
  $('files').replaceChildren(...files.map(fileRow));
  $('files-key').textContent = `This node uses ${size(used)} of its disk budget of ${size(budget)}.`;
}

function jobRow({id, name, state, reason, node, attempts, max_attempts}) {
  return html('tr', '', html('td', '', html('code', '', name), html('small', '', String(id))),
              html('td', {succeeded: 'good', dead: 'bad'}[state] ?? '', capitalized(state), html('small', '', reason)),
              figure(node), figure(`${attempts} of ${max_attempts}`, 'attempts'));
}

function showJobs({jobs, running_here}) {
  $('jobs-section').hidden = !jobs.length && !running_here.length;
  $('jobs').replaceChildren(...jobs.slice(-MAX_JOB_ROWS).reverse().map(jobRow));
  $('jobs-key').textContent = running_here.length
    ? `Running on this node: ${running_here.map(run => `${run.name} for ${run.owner}`).join(', ')}` : '';
}

// ---- Spirits ----

function spiritRow(spirit) {
  const {schedule, http, filter} = spirit.triggers;
  const triggers = [schedule, http && `/spirits/${spirit.name}`, filter && `filter for ${filter} requests`];
  const spent = figure(spirit.spent_today && number(spirit.spent_today), 'spent today');
  const ending = spirit.recent[0]?.receipt.outcome.ending, last = figure(ending);
  spent.classList.add('ledger');
  if (ending) last.className = ending === 'Succeeded' ? 'good' : 'bad';
  return html('tr', '', html('td', '', html('code', '', spirit.name), html('small', '', `${spirit.version} from ${spirit.owner}`)),
              html('td', spirit.problem ? 'bad' : '', spirit.problem || triggers.filter(Boolean).join(', ') || 'On demand'),
              last, figure(spirit.next_run && new Date(spirit.next_run).toLocaleString('en-GB'), 'is the next run'), spent);
}

function runItem(run) {
  const {spirit, outcome, cost} = run.receipt, price = cost ? `, cost ${number(cost)}` : '';
  return html('li', outcome.ending === 'Succeeded' ? '' : 'bad', html('time', '', new Date(run.at).toLocaleString('en-GB')),
              `${spirit.name} on ${run.node}: ${outcome.ending} in ${number(run.duration_ms)} ms, ${number(outcome.fuel)} fuel${price}`,
              html('small', '', outcome.error));
}

function showSpirits(spirits) {
  $('spirits-section').hidden = !spirits.length;
  $('spirits').replaceChildren(...spirits.map(spiritRow));
  $('runs').replaceChildren(...spirits.flatMap(spirit => spirit.recent).sort((a, b) => b.at - a.at).map(runItem));
}

// ---- the memory ----

function describeMemory(memory) {
  return memory.problem || [
    memory.model ? `Searches by meaning use ${memory.model}.` : 'There is no embedding model, so searches use only words.',
    memory.model && memory.unembedded && `Notes to embed: ${number(memory.unembedded)}.`,
    memory.waiting && `Changes that wait for earlier ones: ${number(memory.waiting)}.`,
    memory.missing_texts && `Texts that have not arrived: ${number(memory.missing_texts)}.`,
  ].filter(Boolean).join(' ');
}

function showMemory({memory, gateway}) {
  $('memory-section').hidden = !memory;
  if (!memory) return;
  $('spaces').replaceChildren(...memory.spaces.map(space => html('tr', '', cell(space.name, true),
    figure(space.duplicates && number(space.duplicates), 'duplicates'), figure(number(space.notes), 'in all'))));
  $('memory-message').replaceChildren(html('span', memory.problem ? 'bad' : '', describeMemory(memory)));
  offerOptions($('memory-space'), memory.spaces.map(space => space.name));
  $('memory-search').style.display = gateway?.url && memory.spaces.length ? '' : 'none';
}

function noteItem({text, author, created_at, duplicate_of, id}) {
  const by = author.client ? `${author.client} on ${author.node}` : author.node;
  return html('li', '', text ?? 'This node has not received the text yet.', html('small', '',
    `${by}, ${new Date(created_at).toLocaleString('en-GB')}, ${id}${duplicate_of ? ', duplicate' : ''}`));
}

// The page's token does not give access to notes, so it asks the gateway like any other client.
$('memory-search').onsubmit = async event => {
  event.preventDefault();
  const q = $('memory-query').value.trim();
  try {
    const response = await fetch(`${localUrl(known.status.gateway)}/memory/${$('memory-space').value}?${new URLSearchParams(q ? {q} : {})}`,
                                 {headers: {Authorization: `Bearer ${$('memory-key').value}`}});
    const {notes, error} = await response.json();
    if (error) throw new Error(error.message);
    $('notes').replaceChildren(...notes.length ? notes.map(noteItem) : [html('li', '', 'No note matches.')]);
  } catch (error) {
    $('notes').replaceChildren(html('li', 'bad', error.message));
  }
};

// ---- API keys and partners ----

const capitalized = state => state[0].toUpperCase() + state.slice(1).replace('_', ' ');
// An empty list and "no" are the defaults, which allow nothing.
const describeCaveats = caveats => caveats.filter(caveat => !/(=|^cloud = no)$/.test(caveat));
const tokensToday = today => figure(today?.tokens && number(today.tokens), 'tokens today');

function keyRow({name, state, caveats, today}) {
  return html('tr', '', cell(name, true), html('td', state === 'active' ? 'good' : 'bad', capitalized(state)),
              figure(describeCaveats(caveats).join('; ')), tokensToday(today));
}

function showKeys({keys, blocked_addresses: blocks}) {
  $('keys-section').hidden = !keys.length && !blocks.length;
  $('keys').replaceChildren(...keys.map(keyRow));
  $('blocked').textContent = blocks.length ? `Blocked addresses: ${blocks.map(block => block.subject).join(', ')}` : '';
}

function partnerRow({name, direction, tier, state, problem, caveats, models, spaces, with_blocks, today}) {
  const shared = [...describeCaveats(caveats), models.length && `models = ${models.join(', ')}`,
                  spaces.length && `spaces = ${spaces.join(', ')}`, with_blocks && 'the block list'];
  const role = `${direction === 'lends' ? 'borrows from' : 'lends to'} this network; tier ${tier}`;
  const color = {connected: 'good', invited: ''}[state] ?? 'bad';
  return html('tr', '', html('td', '', html('code', '', name), html('small', '', role)),
              html('td', color, capitalized(state), html('small', '', problem)),
              figure(shared.filter(Boolean).join('; ')), tokensToday(today));
}

function showPartners({partners}) {
  $('partners-section').hidden = !partners.length;
  $('partners').replaceChildren(...partners.map(partnerRow));
}

// ---- the pulse ----

function showPulse({median, reports, members}) {
  const percent = fraction => `${Math.round(100 * fraction)}%`;
  if (!median) return $('pulse').replaceChildren(`Pulse: only ${reports} of ${members} nodes have reported.`);
  $('pulse').replaceChildren(
    html('b', median.health < 0.8 ? 'bad' : 'good', `Pulse ${percent(median.health)}`),
    html('span', '', `${percent(median.reachable)} reachable`),
    html('span', '', `free: ${percent(median.cpu_free)} CPU, ${percent(median.memory_free)} RAM, ${percent(median.storage_free)} disk`),
    html('span', '', reports === 1 ? 'one report' : `median of ${reports} reports`));
}

// ---- the tabs ----

// A user who has set no price and made no payment need not know about credits.
function usesCredits(status) {
  return status.payments.paid > 0 || status.spirits.some(spirit => spirit.spent_today > 0) ||
    status.gateway?.providers.some(provider => provider.price_per_1k_tokens > 0);
}

// This tab's content is not in the document until it is first opened.
function showAdvanced(status) {
  if (!$('advanced').children.length) $('advanced').append($('advanced-content').content);
  $('leader').textContent = status.node.nexus ? `The leader is ${nameOf(status, status.node.nexus)}.` : 'There is no leader.';
  drawNetwork(status);
  listNodes(status);
  showMatrix(status);
  listEvents(status);
  showLedger(status);
  showPulse(status.pulse);
}

function summary(status) {
  const members = membersOf(status), online = members.filter(peer => peer.state === 'Alive').length;
  const models = status.gateway?.models.filter(model => model.providers.length || model.is_on_demand) ?? [];
  return `${online < members.length ? `${online} of ` : ''}${counted(members.length, 'machine')} online, ${counted(models.length, 'model')} available`;
}

function render() {
  const {status} = known;
  if (!status) return;
  document.body.classList.toggle('priced', Boolean(usesCredits(status)));
  showGateway(status.gateway);
  showOverview(status);
  showSpirits(status.spirits);
  showMemory(status);
  showKeys(status.api_keys);
  showPartners(status.federation);
  if (!$('advanced').hidden) showAdvanced(status);
}

const tabs = [...document.querySelectorAll('[role=tab]')];

function selectTab(chosen) {
  for (const tab of tabs) {
    Object.assign(tab, {ariaSelected: tab === chosen, tabIndex: tab === chosen ? 0 : -1});
    $(tab.getAttribute('aria-controls')).hidden = tab !== chosen;
  }
  render();
}

// The keys are those of https://www.w3.org/WAI/ARIA/apg/patterns/tabs/.
tabs.forEach((tab, i) => {
  tab.onclick = () => selectTab(tab);
  tab.onkeydown = event => {
    const index = {ArrowLeft: i - 1, ArrowRight: (i + 1) % tabs.length, Home: 0, End: -1}[event.key];
    if (index === undefined) return;
    event.preventDefault();
    tabs.at(index).focus();
    selectTab(tabs.at(index));
  };
});

// ---- the controls ----

// Secrets are in the URL's fragment, which browsers do not send to servers or in Referer headers.
const fragment = () => new URLSearchParams(location.hash.slice(1));
// It is not stored, because another user's program may later serve this address.
let session = null;

async function post(path, body, secret = session) {
  const response = await fetch(path, {method: 'POST', headers: {Authorization: `Bearer ${secret}`}, body: JSON.stringify(body)});
  const result = await response.json();
  if (response.status === 401 && secret === session) session = null;
  if (!response.ok) throw new Error(`${result.error.message[0].toUpperCase()}${result.error.message.slice(1)}.`);
  return result;
}

const paragraph = (...children) => html('p', '', ...children);
const copyable = text => html('code', 'copy', text);

// `submit` returns what the dialog shows next, or nothing to close it.
function showDialog(title, content, action, submit) {
  $('dialog-title').textContent = title;
  $('fields').replaceChildren(...content);
  $('refusal').textContent = '';
  Object.assign($('confirm'), {textContent: action, hidden: !action});
  $('control').onsubmit = async event => {
    event.preventDefault();
    $('confirm').disabled = true;
    try {
      const result = await submit();
      result ? showDialog(title, result) : $('dialog').close();
    } catch (error) {
      $('refusal').textContent = error.message;
    }
    $('confirm').disabled = false;
  };
  $('dialog').open ? $('close').focus() : $('dialog').showModal();
}

function askToLogIn(why = 'Changes need a login, which lasts 30 minutes.') {
  showDialog('Log in', [paragraph(why), paragraph('Run this command on this machine, and open the link that it prints:'),
                        copyable('enr status --login')]);
}

const control = ask => () => session ? ask() : askToLogIn();

async function logIn() {
  const parameters = fragment(), ticket = parameters.get('login');
  if (!ticket) return;
  parameters.delete('login');
  history.replaceState(null, '', `#${parameters}`);
  try {
    session = (await post('/v1/session', undefined, ticket)).token;
    $('dialog').close();
  } catch {
    askToLogIn('That link has been used or has expired.');
  }
}

function askToInvite() {
  showDialog('Invite a machine', [paragraph('You get a code with which one machine can join, without the right to vote.')], 'Get a code', async () => {
    const {code, expires_in_s: seconds} = await post('/v1/pairing');
    return [paragraph(`Run this on the new machine within ${counted(Math.round(seconds / 60), 'minute')}:`),
            copyable(`enr join ${code}`)];
  });
}

function askForKey() {
  const name = Object.assign(html('input', ''), {id: 'key-name', required: true, placeholder: 'annas-phone', autocomplete: 'off'});
  showDialog('Add a key', [html('label', '', 'Name of the person or device', name)], 'Add', async () => {
    const {key} = await post('/v1/api-keys/add', {name: name.value}), lan = known.status.gateway?.lan_url;
    const link = lan ? [paragraph('This link opens the chat on another device:'), copyable(`${chatUrl(lan)}#key=${key}`)] : [];
    return [paragraph('Copy the key now. It cannot be shown again.'), copyable(key), ...link];
  });
}

// The result is that of manager_of in cli/cmd_run.c, so that 'enr run --stop' finds the model.
async function managerOf(name) {
  const hash = new DataView(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(name)));
  const digits = hash.getUint32(0).toString(16).padStart(8, '0').slice(0, 6);
  return `run-${name.slice(0, 20).toLowerCase().replace(/[^a-z0-9]/g, '-')}-${digits}`;
}

// The settings are the defaults of 'enr run'. The node reads the shape from the file.
async function startModel(file) {
  const name = file.name.replace(/\.gguf$/, '');
  const model = {name, file: file.sha256, shape: {}, context: 0, max_latency_ms: 50, keep_alive_s: 1800};
  await post('/v1/fleet/apply', {manager: await managerOf(name), models: [model]});
  selectTab(tabs[1]);
}

function askToStart() {
  const declared = known.fleet.models.flatMap(model => model.files);
  const files = known.files.filter(file => file.path && file.name.endsWith('.gguf') && !declared.includes(`sha256:${file.sha256}`));
  const menu = html('select', '', ...files.map(file => new Option(`${file.name} (${size(file.size)})`)));
  const hint = [paragraph('To fetch a new model, run:'), copyable('enr run MODEL')];
  if (!files.length) return showDialog('Start a model', [paragraph('This machine has no unused model file.'), ...hint]);
  showDialog('Start a model', [html('label', '', 'Model file', menu), ...hint], 'Start', () => startModel(files[menu.selectedIndex]));
}

function askToStop({name, manager}) {
  showDialog(`Stop ${name}`, [paragraph('Clients can then no longer use this model. Its file is kept.')], 'Stop', async () => {
    await post('/v1/fleet/apply', {manager});
  });
}

$('invite').onclick = control(askToInvite);
$('add-key').onclick = control(askForKey);
$('start').onclick = control(askToStart);
$('close').onclick = () => $('dialog').close();
$('dialog').onclose = () => $('dialog').open || $('fields').replaceChildren(); // forgets a key

// ---- polling ----

const get = path => fetch(path, {headers: {Authorization: `Bearer ${fragment().get('token') ?? ''}`}});

// A build may lack a subsystem, whose section then stays hidden.
async function refreshSection(path, show) {
  const response = await get(path);
  if (response.ok) show(await response.json());
}

// Returns why the page is out of date, or nothing.
async function load() {
  const response = await get('/v1/status');
  if (response.status === 401) return "This page needs a current token. Open the link that 'enr status' prints.";
  if (!response.ok) throw new Error();
  const status = await response.json();
  await Promise.all([refreshSection('/v1/fleet', showFleet), refreshSection('/v1/files', showFiles),
                     refreshSection('/v1/jobs', showJobs)]);
  recordSample(known.status = status);
  render();
}

async function refresh() {
  const problem = await load().catch(() => 'The node is not responding. This page shows its last known state.');
  document.body.classList.toggle('stale', Boolean(problem));
  update('summary', problem ?? summary(known.status));
  setTimeout(refresh, REFRESH_INTERVAL_MS);
}

onresize = render;
onhashchange = logIn;
selectTab(tabs[0]);
logIn();
refresh();
