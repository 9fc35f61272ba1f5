// Connects the editor, the buttons and the compiler.
import { Editor, element } from './editor.js'
import { embedded, fromFragment, toFragment } from './encoding.js'
import { crashText, notice, renderProblem, renderResult } from './output.js'
import { Runner } from './runner.js'
import { asJson } from './yaml.js'

const FILE = 'playground.dol'
const DOCUMENT = 'document.json'
const DRAFT = 'dol-playground-draft' // the key in localStorage
const CHECK_DELAY_MS = 150
const MAX_PROBLEMS = 100

// The arguments of dolc for each button.
const COMMANDS = {
  run: ({ expression }) => ['eval', FILE, '-e', expression],
  test: () => ['test', FILE],
  prove: () => ['prove', FILE, '--all', '--solver='],
  c: () => ['compile', FILE, '--target', 'c', '-o', 'out'],
  schema: () => ['compile', FILE, '--target', 'json-schema', '-o', '-'],
  python: () => ['compile', FILE, '--target', 'python', '-o', 'out'],
  typescript: () => ['compile', FILE, '--target', 'wasm', '--emit', 'dts', '-o', 'out/playground.wasm'],
  rust: () => ['compile', FILE, '--target', 'rust', '-o', 'out'],
  format: () => ['fmt', FILE],
  validate: ({ type }) => ['check', FILE, '--data', DOCUMENT, ...(type ? ['--as', type] : [])],
  import: () => ['import', DOCUMENT, '-o', FILE],
}
// The files that are the same in every package are not shown.
const SUPPORT_FILE = /^out\/(native\/|c\/|src\/dol\/|src\/\w+\/_[a-z]|.*py\.typed$)/

const byId = (id) => document.getElementById(id)
const wordsOf = (id) => new Set(byId(id).value.trim().split(' '))
const quoted = (arg) => (/^[\w.=-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`)

// Returns a function that converts a diagnostic's or an edit's UTF-8 offsets to a range of `source`.
function rangesOf(source) {
  const bytes = new TextEncoder().encode(source)
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
  const index = ({ offset }) => decoder.decode(bytes.subarray(0, offset)).length
  return ({ start, end }) => ({ from: index(start), to: index(end) })
}

class Playground {
  #editor
  #checker
  #runner
  #timer
  #latestCommand = 0

  // Checks have their own runner, so that typing does not cancel a command.
  constructor(newRunner) {
    const words = { reserved: wordsOf('reserved-words'), contextual: wordsOf('contextual-words') }
    this.#editor = new Editor(byId('editor'), words, () => this.#changed())
    this.#checker = newRunner()
    this.#runner = newRunner()
  }

  get #content() { return { source: this.#editor.text, expression: byId('expression').value } }

  open({ source, expression }) {
    this.#runner.cancel()
    this.#latestCommand++
    byId('expression').value = expression
    this.#editor.text = source
    this.#show('', 'idle', notice('Choose Run, Test or Prove. Everything runs in your browser.'))
  }

  // An example names its expression in a comment: "// Run: EXPRESSION".
  async openExample(index) {
    const source = await (await embedded(document.querySelectorAll('[data-example]')[index])).text()
    this.open({ source, expression: source.match(/^\/\/ Run: (.*)/m)?.[1] ?? '' })
  }

  // Returns false if the address has no source, or a damaged source.
  async openLink() {
    try {
      const content = await fromFragment(location.hash)
      if (content) this.open(content)
      return content !== null
    } catch (error) {
      const cause = error instanceof RangeError ? error.message : 'it is damaged or incomplete'
      byId('message').textContent = `Cannot open the link: ${cause}.`
      return false
    }
  }

  // Returns false if there is no draft. Browsers may deny access to localStorage.
  openDraft() {
    try {
      const { source, expression } = JSON.parse(localStorage.getItem(DRAFT))
      this.open({ source, expression })
      return true
    } catch {
      return false
    }
  }

  // Called only for the user's own edits, so that opening a link does not overwrite the draft.
  saveDraft() {
    byId('message').textContent = ''
    history.replaceState(null, '', location.href.split('#')[0]) // the link is out of date
    try {
      localStorage.setItem(DRAFT, JSON.stringify(this.#content))
    } catch {
      byId('message').textContent = 'This browser does not save your draft. Use Share to keep it.'
    }
  }

  async share() {
    try {
      history.replaceState(null, '', await toFragment(this.#content))
      byId('message').textContent = 'The link is in the address bar.'
    } catch (error) {
      byId('message').textContent = `Cannot make a link: ${error.message}.`
      return
    }
    const copied = await navigator.clipboard?.writeText(location.href).then(() => true, () => false)
    if (copied) byId('message').textContent = 'The link is copied to the clipboard.'
  }

  async command(name) {
    const { source, expression } = this.#content
    const number = ++this.#latestCommand
    if (name === 'run' && !expression.trim()) {
      this.#runner.cancel()
      byId('expression').focus()
      return this.#show('', 'idle', notice('Enter an expression to run, such as a function call.'))
    }
    const args = COMMANDS[name]({ expression, type: byId('type').value.trim() })
    const line = `$ dolc ${args.map(quoted).join(' ')}`
    this.#show(line, 'running')
    const files = { [FILE]: source }
    try {
      if (args.includes(DOCUMENT)) files[DOCUMENT] = asJson(byId('document').value)
    } catch (error) {
      this.#runner.cancel()
      return this.#show(line, 'failed', notice(`Cannot read the YAML document: ${error.message}`))
    }
    const result = await this.#runner.run([...args, '--color', 'always'], files)
    if (number !== this.#latestCommand) return
    if (!result) return this.#show(line, 'stopped')
    const { [FILE]: edited, ...others } = result.written
    if (edited && source === this.#editor.text) this.#editor.replace(0, source.length, edited)
    const written = Object.fromEntries(Object.entries(others).filter(([path]) => !SUPPORT_FILE.test(path)))
    this.#show(line, result.code === 0 ? 'succeeded' : 'failed', ...renderResult({ ...result, written }))
  }

  stop() { this.#runner.cancel() }

  #show(line, state, ...nodes) {
    byId('command').textContent = line
    byId('state').textContent = state === 'idle' ? '' : state
    byId('state').className = state
    byId('stop').disabled = state !== 'running'
    byId('output').replaceChildren(...nodes)
    byId('output').scrollTo(0, 0)
  }

  #changed() {
    byId('summary').textContent = 'Checking…'
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#check(), CHECK_DELAY_MS)
  }

  async #check() {
    const source = this.#editor.text
    const args = ['check', FILE, '--format', 'json', '--max-errors', String(MAX_PROBLEMS)]
    const result = await this.#checker.run(args, { [FILE]: source })
    if (!result || source !== this.#editor.text) return
    if (result.code === 0 || result.code === 1) return this.#showProblems(source, JSON.parse(result.stdout))
    byId('summary').textContent = result.crash ? crashText(result.crash) : result.stderr
    byId('problems').replaceChildren()
  }

  #showProblems(source, { diagnostics, errors, warnings }) {
    const rangeOf = rangesOf(source)
    const isHere = ({ file }) => file === FILE
    const reveal = ({ from, to }) => this.#editor.reveal(from, to)
    const fix = ({ edits }) => {
      if (source !== this.#editor.text) return
      const ranges = edits.filter(isHere).map((edit) => ({ ...rangeOf(edit), text: edit.text }))
      for (const { from, to, text } of ranges.sort((a, b) => b.from - a.from))
        this.#editor.replace(from, to, text)
    }
    this.#editor.mark(diagnostics.filter(isHere).map((d) => ({ ...rangeOf(d), name: d.severity })))
    byId('problems').replaceChildren(
      ...diagnostics.map((d) => renderProblem(d, () => isHere(d) && reveal(rangeOf(d)), fix)))
    const counts = [[errors, 'error'], [warnings, 'warning']].filter(([n]) => n)
    byId('summary').textContent =
      counts.map(([n, noun]) => `${n} ${noun}${n > 1 ? 's' : ''}`).join(', ') || 'No problems'
  }
}

async function loadCompiler() {
  const module = await WebAssembly.compile(await (await embedded(byId('module'))).arrayBuffer())
  const library = {}
  for (const block of document.querySelectorAll('[data-path]'))
    library[block.dataset.path] = await (await embedded(block)).text()
  const script = URL.createObjectURL(new Blob([byId('worker').textContent], { type: 'text/javascript' }))
  return () => new Runner(script, module, library)
}

function connect(playground) {
  for (const button of document.querySelectorAll('[data-command]'))
    button.onclick = () => playground.command(button.dataset.command)
  byId('stop').onclick = () => playground.stop()
  byId('share').onclick = () => playground.share()
  byId('examples').append(...Array.from(document.querySelectorAll('[data-example]'),
    (block, value) => element('option', { value }, block.dataset.example)))
  byId('examples').onchange = ({ target }) => {
    playground.openExample(target.value)
    target.selectedIndex = 0
  }
  addEventListener('input', ({ target, isTrusted }) => {
    if (isTrusted && target !== byId('examples')) playground.saveDraft()
  })
  addEventListener('hashchange', () => playground.openLink())
  addEventListener('keydown', ({ key, ctrlKey, metaKey, target }) => {
    if (key === 'Enter' && (ctrlKey || metaKey || target === byId('expression')))
      playground.command('run')
  })
}

async function main() {
  byId('title').title = `dolc ${byId('version').value}`
  const playground = new Playground(await loadCompiler())
  connect(playground)
  if (!(await playground.openLink()) && !playground.openDraft()) await playground.openExample(0)
  document.body.inert = false
}

main().catch((error) => {
  byId('message').textContent = `The compiler cannot start in this browser: ${error.message}`
})
