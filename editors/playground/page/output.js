// Converts the output of dolc to DOM nodes. Text from dolc is never parsed as HTML.
import { element } from './editor.js'

const MAX_SHOWN = 500_000 // code units of one stream or file
const COLOURS = { 31: 'red', 32: 'green', 33: 'yellow', 34: 'blue', 35: 'magenta', 36: 'cyan' }

// Renders text with the SGR colour sequences of ECMA-48, section 8.3.117.
function terminal(text) {
  const shown = element('pre', {})
  let className = ''
  text.slice(0, MAX_SHOWN).split(/\x1b\[([\d;]*)m/).forEach((part, i) => {
    if (i % 2) className = part.split(';').map((n) => (n === '1' ? 'bold' : COLOURS[n] ?? '')).join(' ')
    else if (part) shown.append(element('span', { className }, part))
  })
  if (text.length > MAX_SHOWN) shown.append('\n[The rest is too long to show.]')
  return shown
}

export const notice = (text) => element('p', { className: 'notice' }, text)

export const crashText = (crash) => (/call stack|recursion/.test(crash)
  ? 'The browser ran out of stack space. Reduce the nesting, or use the installed dolc.'
  : `dolc crashed: ${crash}`)

// Renders the result of runDolc: the streams, then the files that dolc wrote.
export function renderResult({ crash, stdout, stderr, written }) {
  const streams = [stdout, stderr].filter((text) => text).map(terminal)
  const files = Object.entries(written).map(([path, text]) =>
    element('details', { open: true }, element('summary', {}, path), terminal(text)))
  return [...streams, ...files, ...(crash ? [notice(crashText(crash))] : [])]
}

// Renders a diagnostic of `--format json` as a list item with a button for each suggested fix.
export function renderProblem(diagnostic, onReveal, onFix) {
  const { severity, code, message, start, notes, fixes } = diagnostic
  const place = element('span', { className: 'place' }, start ? `${start.line}:${start.column}` : '')
  const heading = element('button', { className: 'heading', onclick: onReveal },
    place, element('b', {}, `${severity} ${code}`), ` ${message}`)
  const buttons = fixes.map((fix) =>
    element('button', { className: 'fix', onclick: () => onFix(fix) }, `Fix: ${fix.label}`))
  return element('li', { className: severity }, heading,
    ...notes.map((note) => element('p', {}, note)), ...buttons)
}
