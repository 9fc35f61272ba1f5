// A code editor: a transparent textarea on top of the highlighted text. The browser provides the
// selection, undo, input methods and accessibility.
import { highlight } from './highlight.js'

const INDENT = '    '
const MAX_HIGHLIGHTED = 200_000 // code units; longer text would make typing slow

export function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties)
  node.append(...children)
  return node
}

// Replaces the content of `layer` with `text`, and gives each of the ordered ranges its class.
function paint(layer, text, ranges) {
  const painted = new DocumentFragment()
  let at = 0
  for (const { from, to, name } of ranges) {
    if (from < at) continue
    painted.append(text.slice(at, from), element('span', { className: name }, text.slice(from, to)))
    at = to
  }
  painted.append(text.slice(at), '\n')
  layer.replaceChildren(painted)
}

export class Editor {
  #input
  #layers
  #words
  #tabLeaves = false

  // `root` contains a textarea and the layers .lines, .tokens and .marks.
  constructor(root, words, onChange) {
    this.#input = root.querySelector('textarea')
    this.#layers = Object.fromEntries(
      ['lines', 'tokens', 'marks'].map((name) => [name, root.querySelector(`.${name}`)]))
    this.#words = words
    this.#input.addEventListener('input', () => {
      this.#repaint()
      onChange()
    })
    this.#input.addEventListener('scroll', () => this.#followScroll())
    this.#input.addEventListener('keydown', (event) => this.#onKey(event))
  }

  get text() { return this.#input.value }

  // Loads another document.
  set text(text) {
    this.#input.value = text
    this.#input.setSelectionRange(0, 0)
    this.#input.scrollTo(0, 0)
    this.#input.dispatchEvent(new Event('input'))
  }

  // Replaces a range so that the user can undo it, which only execCommand allows.
  replace(from, to, text) {
    this.#input.focus()
    this.#input.setSelectionRange(from, to)
    if (text || from < to) document.execCommand(text ? 'insertText' : 'delete', false, text)
  }

  // Selects a range and scrolls it to the middle.
  reveal(from, to) {
    this.#input.focus()
    this.#input.setSelectionRange(from, to)
    const line = this.text.slice(0, from).split('\n').length
    const lineHeight = parseFloat(getComputedStyle(this.#input).lineHeight)
    this.#input.scrollTop = line * lineHeight - this.#input.clientHeight / 2
  }

  // Underlines ranges { from, to, name } until the next change.
  mark(ranges) {
    paint(this.#layers.marks, this.text, [...ranges].sort((a, b) => a.from - b.from))
  }

  #repaint() {
    const { text } = this
    const ranges = text.length <= MAX_HIGHLIGHTED ? highlight(text, this.#words) : []
    paint(this.#layers.tokens, text, ranges)
    this.#layers.marks.replaceChildren()
    this.#layers.lines.textContent = text.split('\n').map((line, i) => i + 1).join('\n')
    this.#followScroll()
  }

  #followScroll() {
    const { scrollLeft, scrollTop } = this.#input
    for (const [name, layer] of Object.entries(this.#layers))
      layer.style.translate = `${name === 'lines' ? 0 : -scrollLeft}px ${-scrollTop}px`
  }

  // Tab indents, except directly after Escape, so that the keyboard can leave the editor.
  #onKey(event) {
    if (event.isComposing || event.ctrlKey || event.metaKey || event.altKey) return
    if (event.key === 'Shift') return
    const tabLeaves = this.#tabLeaves
    this.#tabLeaves = event.key === 'Escape'
    if (event.key === 'Tab' && !tabLeaves) this.#indent(event.shiftKey)
    else if (event.key === 'Enter') this.#breakLine()
    else if (event.key === '}') this.#closeBlock()
    else return
    event.preventDefault()
  }

  // Returns the selection, the start of its first line, and that line's text before the selection.
  #selection() {
    const { selectionStart: from, selectionEnd: to } = this.#input
    const lineStart = from && this.text.lastIndexOf('\n', from - 1) + 1
    return { from, to, lineStart, before: this.text.slice(lineStart, from) }
  }

  #indent(outdent) {
    const { from, to, lineStart } = this.#selection()
    if (from === to && !outdent) return this.replace(from, to, INDENT)
    const lines = this.text.slice(lineStart, to)
    const changed = outdent ? lines.replace(/^ {1,4}/gm, '') : lines.replace(/^(?=.)/gm, INDENT)
    this.replace(lineStart, to, changed)
    if (from < to) this.#input.setSelectionRange(lineStart, lineStart + changed.length)
  }

  #breakLine() {
    const { from, to, before } = this.#selection()
    const opens = /[{([]$/.test(before.trimEnd())
    this.replace(from, to, `\n${before.match(/^ */)[0]}${opens ? INDENT : ''}`)
  }

  #closeBlock() {
    const { from, to, before } = this.#selection()
    const outdents = !before.trim() && before.endsWith(INDENT)
    this.replace(outdents ? from - INDENT.length : from, to, '}')
  }
}
