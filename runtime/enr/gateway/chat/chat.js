// The chat page. It is served over plain HTTP, so it uses no API that needs a secure context.
'use strict';

const $ = id => document.getElementById(id);
const CHAT_PREFIX = 'chat.', MACHINE_HEADER = 'X-Enr-Serving-Machine';
const MAX_IMAGE_PIXELS = 1024, MODEL_REFRESH_MS = 5000;

let key = '', models = [], attachments = [];
let chat;           // {id, messages: [{role, text, images, machines, ending}]}
let running = null; // the AbortController of the answer in progress

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

function button(label, onclick, ...children) {
  const node = element('button', {type: 'button', onclick}, ...children);
  node.setAttribute('aria-label', label);
  return node;
}

// ---- errors ----

const PROBLEMS = {
  unreachable: 'The machine that serves this page cannot be reached. ' +
    'Check that it is on and that you are on its network, then try again.',
  noKey: 'You need a key to chat. Scan the QR code that you were given, or paste the key below.',
  badKey: 'Your key is blocked or no longer valid. Ask the person who gave it to you for a new one.',
  expiredKey: 'Your key has expired. Ask the person who gave it to you for a new one.',
  noModel: 'No chat model is available. Turn on a machine that has one, or ask for a key that may use it.',
  limit: 'You have reached a usage limit. Try again tomorrow, or ask for a key with a higher limit.',
  busy: 'All machines are busy. Try again in a moment.',
  noMachine: 'No machine can answer with this model right now. Check that one is on, or choose another model.',
  storage: 'This browser\'s storage is full or turned off, so nothing new is saved. Delete old chats to make room.',
  image: 'That file cannot be read as an image. Try a JPEG or PNG file.',
};

class Refusal extends Error {
  constructor(status, {type, message = `status ${status}`} = {}) {
    const needsKey = status === 401 || type === 'authentication_error';
    super(/expired at/.test(message) ? PROBLEMS.expiredKey
      : needsKey ? (key ? PROBLEMS.badKey : PROBLEMS.noKey)
      : type === 'insufficient_quota' ? PROBLEMS.limit
      : status === 429 ? PROBLEMS.busy
      : status === 404 || status >= 500 ? PROBLEMS.noMachine
      : `The request was refused (${message}). Try a new chat or another model.`);
    this.needsKey = needsKey || this.message === PROBLEMS.expiredKey;
  }
}

// A screen reader would repeat an alert that is written again.
function report(problem) {
  if ($('problem').textContent !== problem) $('problem').textContent = problem;
}

function reportFailure(error) {
  report(error instanceof Refusal ? error.message : PROBLEMS.unreachable);
  if (error.needsKey) $('login').hidden = false;
}

// ---- storage: each chat is one item, so that tabs do not overwrite each other's chats ----

function stored() {
  try { return {...localStorage}; } catch { return {}; }
}

function store(name, value) {
  try { localStorage.setItem(name, value); } catch { report(PROBLEMS.storage); }
}

function savedChats() {
  return Object.entries(stored()).filter(([name]) => name.startsWith(CHAT_PREFIX))
    .map(([, json]) => JSON.parse(json)).sort((a, b) => b.id - a.id);
}

function save(one) {
  if (one.messages.length) store(CHAT_PREFIX + one.id, JSON.stringify(one));
  else if (CHAT_PREFIX + one.id in stored()) localStorage.removeItem(CHAT_PREFIX + one.id);
  showChats();
}

// ---- Markdown, which is untrusted: HTML stays text, and an image becomes a link ----

marked.use({
  breaks: true,
  tokenizer: {html() {}, tag() {}},
  renderer: {checkbox: isChecked => isChecked ? '☑ ' : '☐ '},
  walkTokens(token) {
    if (token.type === 'image')
      Object.assign(token, {type: 'link', tokens: [{type: 'text', text: token.text || 'image'}]});
  },
});

function markdown(text) {
  const fragment = DOMPurify.sanitize(marked.parse(text), {
    ALLOWED_TAGS: 'a blockquote br code del em h1 h2 h3 h4 h5 h6 hr li ol p pre strong table tbody td th thead tr ul'.split(' '),
    ALLOWED_ATTR: ['href', 'start', 'align'],
    ADD_URI_SAFE_ATTR: ['start', 'align'],
    ALLOWED_URI_REGEXP: /^(https?|mailto):/i,
    RETURN_DOM_FRAGMENT: true,
  });
  for (const link of fragment.querySelectorAll('a[href]'))
    Object.assign(link, {target: '_blank', rel: 'noopener noreferrer', title: link.href});
  for (const scrollable of fragment.querySelectorAll('pre, table')) scrollable.tabIndex = 0;
  return fragment;
}

// ---- views ----

function takeovers({machines}) {
  return machines.slice(1).map((machine, i) => machine === machines[i]
    ? `${machine} was interrupted, and continued.` : `${machines[i]} stopped answering, so ${machine} took over.`);
}

function statusOf({machines, ending}) {
  const machine = machines.at(-1);
  if (ending === undefined) return machine ? `${machine} is answering…` : 'Waiting for an answer…';
  return `${machine ? `Answered by ${machine}.` : ''} ${ending}`;
}

function messageView(message) {
  const speaker = name => element('h2', {className: 'unseen'}, name);
  if (message.role === 'user')
    return element('article', {className: 'user'}, speaker('You'),
      ...message.images.map(src => element('img', {src, alt: 'Your image'})), message.text);
  return element('article', {}, speaker('Answer'),
    element('div', {className: 'text'}, markdown(message.text)),
    ...takeovers(message).map(text => element('p', {className: 'note takeover'}, text)),
    element('p', {className: 'note'}, statusOf(message)));
}

function showMessages() {
  $('messages').replaceChildren(...chat.messages.map(messageView));
  $('scroller').scrollTop = $('scroller').scrollHeight;
}

// Follows the answer, unless the reader has scrolled up.
function showProgress(answer) {
  if (answer !== chat.messages.at(-1)) return;
  const view = $('scroller'), follows = view.scrollHeight - view.scrollTop - view.clientHeight < 50;
  $('messages').lastChild.replaceWith(messageView(answer));
  if (follows) view.scrollTop = view.scrollHeight;
}

function showChats() {
  $('chats').replaceChildren(...savedChats().map(one => {
    const title = one.messages[0].text.slice(0, 60) || 'Image';
    const opener = button(title, () => { openChat(one); $('scroller').focus(); }, title);
    opener.setAttribute('aria-current', one.id === chat.id);
    return element('li', {}, opener, button(`Delete ${title}`, () => deleteChat(one, title), '×'));
  }));
}

function showMenu(isOpen) {
  document.body.classList.toggle('browsing', isOpen);
  $('menu').setAttribute('aria-expanded', isOpen);
}

function showComposer() {
  $('send').textContent = running ? 'Stop' : 'Send';
  $('attach').hidden = !seesImages();
  $('attachments').replaceChildren(...(seesImages() ? attachments : []).map((src, i) =>
    button(`Remove image ${i + 1}`, () => { attachments.splice(i, 1); showComposer(); $('prompt').focus(); },
      element('img', {src, alt: ''}), '×')));
  $('prompt').style.height = 'auto';
  $('prompt').style.height = `${$('prompt').scrollHeight + 2}px`;
}

function openChat(next = {id: Date.now(), messages: []}) {
  running?.abort();
  if (next.id !== chat?.id) chat = next;
  history.replaceState(chat.id, '', location.pathname); // survives a reload, and drops the key
  showMenu(false);
  showChats();
  showMessages();
}

function deleteChat({id}, title) {
  if (!confirm(`Delete “${title}”?`)) return;
  if (id === chat.id) {
    chat.messages = [];
    openChat();
  }
  save({id, messages: []});
  $('new').focus();
}

// ---- the gateway ----

async function request(path, options) {
  const headers = {'Content-Type': 'application/json', ...key && {Authorization: `Bearer ${key}`}};
  const response = await fetch(path, {headers, ...options});
  if (!response.ok) throw new Refusal(response.status, (await response.json().catch(() => ({}))).error);
  return response;
}

const can = (model, capability) => model?.capabilities?.includes(capability);
const seesImages = () => can(models.find(model => model.id === $('model').value), 'vision');

// Some engines report no capabilities, so a name may be the only sign that a model cannot chat.
function showModels() {
  const listed = models.filter(model => can(model, 'completion') || !(can(model, 'embedding') || can(model, 'reranking')));
  const likely = listed.filter(model => can(model, 'completion') ||
    !/embed|rerank|minilm|whisper|\b(bge|e5|gte|tts)\b/i.test(model.id));
  const chosen = listed.find(model => model.id === ($('model').value || stored().model)) ??
    likely.find(model => model.loaded) ?? likely[0];
  $('model').replaceChildren(...chosen ? [] : [new Option('No model', '')], ...listed.map(({id}) => new Option(id)));
  $('model').value = chosen?.id ?? '';
  showComposer();
}

async function loadModels() {
  try {
    const {data} = await (await request('/v1/models')).json();
    const hadProblem = !$('login').hidden || !$('model').value;
    $('login').hidden = true;
    // Rebuilding the picker would close it under the user's finger.
    if (JSON.stringify(data) !== JSON.stringify(models)) {
      models = data;
      showModels();
    }
    if (!$('model').value) report(PROBLEMS.noModel);
    else if (hadProblem && $('problem').textContent !== PROBLEMS.storage) report('');
  } catch (error) {
    reportFailure(error);
  }
}

function useKey(text) {
  key = text.replace(/.*#key=|[^!-~]/g, '');
  store('token', key);
}

async function* linesOf(response) {
  const reader = response.body.getReader(), decoder = new TextDecoder();
  for (let rest = '', chunk; !(chunk = await reader.read()).done;) {
    const lines = (rest + decoder.decode(chunk.value, {stream: true})).split(/\r?\n/);
    rest = lines.pop();
    yield* lines;
  }
}

function wireMessage({role, text, images}) {
  if (!images?.length || !seesImages()) return {role, content: text};
  return {role, content: [{type: 'text', text}, ...images.map(url => ({type: 'image_url', image_url: {url}}))]};
}

// Fills in `answer`, and returns a remark on how it ended.
async function stream(messages, answer, signal) {
  const body = JSON.stringify({model: $('model').value, stream: true, messages: messages.map(wireMessage)});
  const response = await request('/v1/chat/completions', {method: 'POST', body, signal});
  if (response.headers.has(MACHINE_HEADER)) answer.machines.push(response.headers.get(MACHINE_HEADER));
  let frame, remark = '';
  for await (const line of linesOf(response)) {
    if (line.startsWith(`: ${MACHINE_HEADER}: `)) answer.machines.push(line.slice(MACHINE_HEADER.length + 4));
    if (/^data: ?\{/.test(line)) {
      const {error, choices} = JSON.parse(line.slice('data:'.length));
      if (error) throw new Refusal(error.type === 'permission_error' ? 403 : 502, error);
      answer.text += choices?.[0]?.delta?.content ?? '';
      if (choices?.[0]?.finish_reason === 'length') remark = 'The answer reached its length limit.';
    }
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(() => showProgress(answer));
  }
  return remark;
}

// A question without an answer goes back to the composer, ready to be sent again.
function takeBack(asked) {
  const [question] = asked.messages.splice(-2);
  if (asked !== chat) return;
  $('prompt').value = `${question.text}\n${$('prompt').value}`.trim();
  attachments.unshift(...question.images);
  showMessages();
}

async function ask(question) {
  const asked = chat, answer = {role: 'assistant', text: '', machines: []};
  const streaming = stream([...asked.messages, question], answer, (running = new AbortController()).signal);
  asked.messages.push(question, answer);
  report('');
  showMessages();
  showComposer();
  $('spoken').textContent = statusOf(answer);
  answer.ending = await streaming.catch(error => {
    if (running.signal.aborted) return 'Stopped.';
    reportFailure(error);
    return 'The answer is incomplete.';
  });
  running = null;
  if (answer.text) showProgress(answer);
  else takeBack(asked);
  if (!answer.text && !answer.ending) report('The model gave no answer. Try again, or choose another model.');
  // A screen reader gets the answer once, not word by word.
  $('spoken').textContent = [markdown(answer.text).textContent, ...takeovers(answer), statusOf(answer)].join(' ');
  showComposer();
  save(asked);
}

// ---- input ----

// A photo at its full size would fill the browser's storage.
async function shrink(file) {
  const image = await createImageBitmap(file);
  const scale = Math.min(1, MAX_IMAGE_PIXELS / Math.max(image.width, image.height));
  const width = Math.ceil(image.width * scale), height = Math.ceil(image.height * scale);
  const canvas = element('canvas', {width, height}), context = canvas.getContext('2d');
  context.fillStyle = 'white'; // JPEG has no transparency
  context.fillRect(0, 0, width, height);
  context.drawImage(image, 0, 0, width, height);
  return canvas.toDataURL('image/jpeg', 0.85);
}

async function attach(files) {
  for (const file of [...files]) await shrink(file).then(url => attachments.push(url), () => report(PROBLEMS.image));
  $('files').value = '';
  showComposer();
}

function send() {
  const text = $('prompt').value.trim();
  if (!$('model').value) return report(PROBLEMS.noModel);
  const images = seesImages() ? attachments.splice(0) : [];
  if (!text && !images.length) return;
  $('prompt').value = '';
  ask({role: 'user', text, images});
}

function start() {
  key = stored().token ?? '';
  if (location.hash.startsWith('#key=')) useKey(location.hash);
  openChat(savedChats().find(one => one.id === history.state));
  showModels();
  loadModels();
}

$('composer').onsubmit = event => { event.preventDefault(); running ? running.abort() : send(); };
$('login').onsubmit = event => { event.preventDefault(); useKey($('key').value); $('key').value = ''; loadModels(); };
$('prompt').onkeydown = event => {
  // The keyboard of a phone has no Shift+Enter for a new line.
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing || matchMedia('(pointer: coarse)').matches) return;
  event.preventDefault();
  if (!running) send();
};
$('prompt').oninput = showComposer;
$('prompt').onpaste = event => { if (seesImages()) attach(event.clipboardData.files); };
$('attach').onclick = () => $('files').click();
$('files').onchange = () => attach($('files').files);
$('model').onchange = () => { store('model', $('model').value); showComposer(); };
$('menu').onclick = () => showMenu(!document.body.classList.contains('browsing'));
$('new').onclick = () => { openChat(); $('prompt').focus(); };
addEventListener('keydown', event => { if (event.key === 'Escape') running?.abort(); });
addEventListener('hashchange', start);
// A phone may discard a hidden page without further notice.
document.addEventListener('visibilitychange', () => {
  if (!running) return;
  const answer = {...chat.messages.at(-1), ending: 'The answer is incomplete.'};
  save({id: chat.id, messages: [...chat.messages.slice(0, -1), answer]});
});
// Not while the key is refused, because the node logs each refusal.
setInterval(() => { if (!document.hidden && !$('model').value && $('login').hidden) loadModels(); }, MODEL_REFRESH_MS);
addEventListener('focus', loadModels);
addEventListener('storage', showChats);
start();
