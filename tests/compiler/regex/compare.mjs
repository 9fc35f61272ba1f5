// compare.mjs DIR SEED COUNT: compares `matches` with Node's RegExp on COUNT random patterns, each
// with several inputs. Both must refuse the same patterns, and agree on the others.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';

const [directory, seed, count] = process.argv.slice(2);
const BATCH = 500;

let state = Number(seed);
function below(n) { // mulberry32
  state = (state + 0x6d2b79f5) | 0;
  let t = Math.imul(state ^ (state >>> 15), state | 1);
  t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
  return ((t ^ (t >>> 14)) >>> 0) % n;
}
const pick = (items) => items[below(items.length)];
const several = (n, make) => Array.from({ length: n }, make);

// The rare characters lie on the edges of \d, \w, \s, `.` and the lengths of UTF-8.
const COMMON = [...'aabbc01_- \né😀'];
const RARE = [...'/9:@AZ[`z{\0\b\t\v\f\r\x0e\x7f\x80\x85\xa0.$\\]^\u07ff\u0800\u1680\u180e\u2000' +
  '\u200a\u200b\u2028\u2029\u202f\u205f\u3000\ud7ff\ue000\ufeff\ufffd\uffff\u{10000}\u{10ffff}'];
const character = () => pick(below(4) ? COMMON : RARE);
const hex = (n, width) => n.toString(16).padStart(width, '0');
const ESCAPES = { '\t': 't', '\n': 'n', '\v': 'v', '\f': 'f', '\r': 'r', '/': '/' };

function spell(c, inClass) {
  const code = c.codePointAt(0);
  switch (below(12)) {
    case 0: return `\\u{${hex(code, below(8))}}`;
    case 1: return several(c.length, (_, i) => `\\u${hex(c.charCodeAt(i), 4)}`).join('');
    case 2: if (code < 256) return `\\x${hex(code, 2).toUpperCase()}`; break;
    case 3: if (code && code < 27) return `\\c${String.fromCharCode(code + pick([64, 96]))}`; break;
    case 4: case 5:
      if (c in ESCAPES) return `\\${ESCAPES[c]}`;
      if (code === 0 || (code === 8 && inClass)) return code ? '\\b' : '\\0';
  }
  return (inClass ? '\\]^-' : '^$\\.*+?()[]{}|').includes(c) ? `\\${c}` : c;
}

// A part of a pattern is its text and a function that returns a string that may match it.
const part = (text, example = character) => ({ text, example });
const literal = (c, inClass) => part(spell(c, inClass), () => c);
const PROPERTIES = ['L', 'Lu', 'Ll', 'LC', 'Letter', 'N', 'Nd', 'P', 'Pd', 'S', 'Sc', 'Z', 'Zs', 'C', 'Cc',
  'Cf', 'Co', 'Cn', 'gc=So', 'General_Category=Punctuation', 'sc=Latn', 'Script=Common', 'sc=Ogham'];
const named = () => part(below(3) ? `\\${pick('dDwWsS')}` : `\\${pick('pP')}{${pick(PROPERTIES)}}`);

function classItem() {
  const ends = [character(), character()].sort((a, b) => a.codePointAt(0) - b.codePointAt(0));
  switch (below(10)) {
    case 0: case 1: return named();
    case 2: case 3: case 4:
      return part(ends.map((c) => spell(c, true)).join('-'), () => pick(ends));
    case 5: return part(pick(['-', '\\ud800', '\\ud800-\\udfff', 'a-\\udc00', '\\udfff-\\uffff']));
    default: return literal(ends[0], true);
  }
}

function characterClass() {
  const items = several(below(4), classItem);
  const text = items.map((item) => item.text).join('');
  if (!items.length || !below(3)) return part(`[${pick(['^', '^', '^', ''])}${text}]`);
  return part(`[${text}]`, () => pick(items).example());
}

let groups = 0;
function atom(depth) {
  const kind = below(depth ? 10 : 7);
  if (kind < 4) return literal(character(), false);
  if (kind < 5) return below(2) ? named() : part('.');
  if (kind < 7) return characterClass();
  const inner = alternatives(depth - 1);
  return part(`(${pick(['', '?:', `?<g${groups++}>`])}${inner.text})`, inner.example);
}

function term(depth) {
  if (!below(10)) return part(pick(['^', '$', '\\b', '\\B']), () => '');
  const operand = atom(depth);
  if (below(5) < 3) return operand;
  const n = below(4), m = n + below(3);
  const [text, min, max] = pick([['*', 0, 3], ['+', 1, 3], ['?', 0, 1], [`{${n}}`, n, n],
    [`{${n},}`, n, m], [`{${n},${m}}`, n, m]]);
  // Sometimes repeat once too often.
  const example = () => several(min + below(max - min + 1 + !below(4)), operand.example).join('');
  return part(operand.text + text + pick(['', '', '?']), example);
}

function sequence(depth) {
  const terms = several(below(8) ? 1 + below(3) : 0, () => term(depth));
  return part(terms.map((t) => t.text).join(''), () => terms.map((t) => t.example()).join(''));
}

function alternatives(depth) {
  const all = several(pick([1, 1, 2, 3]), () => sequence(depth));
  return part(all.map((s) => s.text).join('|'), () => pick(all).example());
}

// Inserts, removes or replaces one character.
function edit(text, insertion) {
  const characters = [...text];
  characters.splice(below(characters.length + 1), below(2), below(3) ? insertion : '');
  return characters.join('');
}

function newCase() {
  groups = 0;
  const { text, example } = alternatives(below(3));
  let pattern = pick([text, `^(?:${text})$`, `^(?:${text})$`, `^${text}`, `${text}$`]);
  if (!below(6)) pattern = edit(pattern, pick([...'\\\\()[]{}?*+|^$-,<>=!1kpuxc', '(?', '\\u']));
  const short = () => [...example()].slice(0, 12).join('');
  const inputs = [...several(3, short), ...several(4, () => edit(short(), character())),
    several(below(4), character).join('')];
  return { pattern, inputs };
}

// V8 also tries to match in the middle of a surrogate pair, where \B holds. ECMA-262 (22.2.7.2)
// advances by whole characters, so such a match is repeated at the proper positions only.
function test(regex, input) {
  const match = regex.exec(input);
  if (!match || !/^[\udc00-\udfff]/.test(input.slice(match.index))) return match !== null;
  const sticky = new RegExp(regex.source, 'uy');
  let at = 0;
  return [...input, ''].some((c) => {
    sticky.lastIndex = at;
    at += c.length;
    return sticky.test(input);
  });
}

// In Node 18, a negated class next to a literal matches only half of a surrogate pair. Putting the
// class in a group avoids that bug, and does not change the meaning.
const HAS_NEGATION_BUG = !/^[^b]b/u.test('😀b');
function corrected(regex) {
  if (!HAS_NEGATION_BUG) return regex;
  const group = (token) => (token.startsWith('[^') ? `(?:${token})` : token);
  return new RegExp(regex.source.replace(/\\[^]|\[(?:\\[^]|[^\]\\])*\]/g, group), 'u');
}

function nodeAnswer({ pattern, inputs }) {
  let regex;
  try {
    regex = new RegExp(pattern, 'u');
  } catch {
    return 'invalid';
  }
  regex = corrected(regex);
  return JSON.stringify(inputs.map((input) => test(regex, input)));
}

// Nested quantifiers can make Node backtrack for hours. Each second, the case at hand is given up.
function addNodeAnswers(cases) {
  let next = 0;
  const run = () => {
    while (next < cases.length) {
      const c = cases[next++];
      c.expected = nodeAnswer(c);
    }
  };
  while (next < cases.length) {
    try {
      runInNewContext('run()', { run }, { timeout: 1000 });
    } catch (error) {
      if (error.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    }
  }
}

const escaped = (c) => `\\u{${hex(c.codePointAt(0))}}`;
const quoted = (text) => `"${text.replace(/[^ !#-[\]-~]/gu, escaped)}"`;

function definition({ pattern, inputs }, i) {
  const body = `[${inputs.map(quoted).join(', ')}].map(|s| s.matches(${quoted(pattern)}))`;
  return `fun case${i}() -> List<Bool> { ${body} }`;
}

// Runs dolc on a file in which line i + 3 has case i.
function dolc(command, cases, ...options) {
  const file = `${directory}/cases.dol`;
  const all = `pub fun answers() -> List<List<Bool>> { [${cases.map((_, i) => `case${i}()`)}] }`;
  writeFileSync(file, ['module cases', all, ...cases.map(definition), ''].join('\n'));
  const settings = { encoding: 'utf8', maxBuffer: 1 << 28 };
  const run = spawnSync('dolc', [command, file, ...options], settings);
  if (run.status !== 0 && !(command === 'check' && run.status === 1))
    throw new Error(`dolc ${command} failed: ${run.error ?? run.stderr.slice(0, 2000)}`);
  return run;
}

function addDolAnswers(cases) {
  const verdicts = { E0365: 'invalid', E0366: 'unsupported', E0367: 'too large' };
  const errors = dolc('check', cases).stderr.matchAll(/cases\.dol:(\d+):\d+: error\[(\w+)/g);
  for (const [, line, code] of errors)
    cases[line - 3].answer = verdicts[code] ?? code;
  const valid = cases.filter((c) => !c.answer);
  const answers = JSON.parse(dolc('eval', valid, '-e', 'answers()').stdout);
  valid.forEach((c, i) => (c.answer = JSON.stringify(answers[i])));
}

// `formats.Regex` must accept what Node does. It does not know which properties and names exist.
function wrongFormats(cases) {
  const extended = (pattern) => edit(pattern, pick(['(?=a)', '(?<!a)', '\\1', '\\2', '\\k<g0>', '{2,1}']));
  const patterns = cases.flatMap(({ pattern }) => [pattern, extended(pattern)]).filter((pattern) =>
    !hasOtherProperty(pattern) &&
    !/\(\?[ims-]|\(\?<[\w$]*[^ -[\]-~]|(\(\?<\w+>)[^]*\1/.test(pattern));
  const file = `${directory}/patterns.jsonl`;
  writeFileSync(file, patterns.map((pattern) => `${JSON.stringify(pattern)}\n`).join(''));
  writeFileSync(`${directory}/p.dol`, 'module p\nuse formats.Regex\ntype P = Regex\n');
  const { stdout } = spawnSync('dolc', ['check', `${directory}/p.dol`, '--data', file, '--as', 'p.P',
    '--format', 'json'], { encoding: 'utf8', maxBuffer: 1 << 28 });
  const refused = new Set(JSON.parse(stdout).diagnostics.map((d) => d.start.line - 1));
  return patterns.filter((pattern, i) =>
    refused.has(i) !== (nodeAnswer({ pattern, inputs: [] }) === 'invalid'));
}

const hasOtherProperty = (pattern) =>
  [...pattern.matchAll(/\\[pP]{([^}]*)}/g)].some(([, name]) => !PROPERTIES.includes(name));

// Versions of Node differ on flags in groups, and on two groups with one name.
function isLeftOut({ pattern, answer }) {
  if (answer === 'unsupported')
    return /\(\?(<?[=!]|[ims-]|<[\w$]*[^ -[\]-~])|\\[1-9k]/.test(pattern) ||
      hasOtherProperty(pattern);
  return answer === 'too large' || (answer === 'invalid' && /(\(\?<\w+>)[^]*\1/.test(pattern));
}

const totals = { patterns: 0, invalid: 0, 'left out': 0, matches: 0, mismatches: 0, wrong: 0 };
while (totals.patterns < count) {
  const cases = several(Math.min(BATCH, count - totals.patterns), newCase);
  addDolAnswers(cases);
  addNodeAnswers(cases);
  for (const pattern of wrongFormats(cases))
    if (totals.wrong++ < 10) console.log(`formats.Regex is wrong about ${JSON.stringify(pattern)}`);
  for (const c of cases) {
    totals.patterns++;
    if (!c.expected || isLeftOut(c)) totals['left out']++;
    else if (c.answer !== c.expected) {
      if (totals.wrong++ < 10) console.log(JSON.stringify(c));
    } else if (c.answer === 'invalid') totals.invalid++;
    else for (const found of JSON.parse(c.answer)) totals[found ? 'matches' : 'mismatches']++;
  }
}
const varied = totals.invalid && Math.min(totals.matches, totals.mismatches) > count;
const good = !totals.wrong && varied && totals['left out'] < count / 50;
console.log(`${good ? 'ok' : 'not ok'} agreement with Node: ${JSON.stringify(totals)}`);
