// native.mjs BUILDDIR SRCDIR SCRATCH: runs commands with the native dolc and with the playground's
// module, and compares exit codes, output and written files. Neither has z3 or a C compiler.
import { execFileSync, spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { runDolc } from '../../../editors/playground/page/wasi.js'

const [builddir, srcdir, scratch] = process.argv.slice(2)
const module = await WebAssembly.compile(fs.readFileSync(`${builddir}/playground/dolc.wasm`))
const list = (directory) => fs.readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
  (entry.isDirectory() ? list(`${directory}/${entry.name}`) : [`${directory}/${entry.name}`]))
const read = (directory, prefix, pattern = /\.(dol|json|jsonl|toml)$/) => Object.fromEntries(
  list(directory).filter((path) => pattern.test(path))
    .map((path) => [prefix + path.slice(directory.length + 1), fs.readFileSync(path, 'utf8')]))

// The module runs in its root directory, where ".." is the root too.
const tests = read(`${srcdir}/tests/compiler`, '')
const files = Object.assign({}, tests, ...['specs', 'stdlib', 'docs/examples', 'editors/playground']
  .map((directory) => read(`${srcdir}/${directory}`, `${directory}/`)))
const encoded = Object.fromEntries(Object.entries(files).map(([path, text]) => [path, Buffer.from(text)]))

function native(args, cwd) {
  const env = { PATH: '/nonexistent', XDG_CACHE_HOME: '/dev/null', TMPDIR: '/nonexistent' }
  const { status, stdout, stderr } = spawnSync(`${builddir}/dolc`, args, { cwd, env, encoding: 'utf8' })
  return { code: status, stdout, stderr }
}

function firstDifference(wanted, got) {
  const [a, b] = [wanted, got].map((r) => `exit ${r.code}\n${r.stdout}${r.stderr}`.split('\n'))
  const at = [...a, ''].findIndex((line, i) => line !== b[i])
  return `  native: ${a[at]}\n  module: ${b[at]} ${got.crash ?? ''}`
}

function agree(args, wanted, got) {
  const same = ['code', 'stdout', 'stderr'].every((key) => wanted[key] === got[key])
  if (!same) console.log(`dolc ${args.join(' ')}\n${firstDifference(wanted, got)}`)
  return same
}

// Returns the arguments of each test command that needs no shell, solver or optional library.
function testCommands() {
  const plain = /^\/\/ RUN: dolc ((?:check|eval|run|test|prove|dump) .*)$/gm
  return Object.entries(tests).filter(([, text]) => !/^\/\/ (SLOW|LONG)/m.test(text))
    .flatMap(([path, text]) => [...text.matchAll(plain)].map(([, line]) => line)
      .filter((line) => !/[|<>;&$`*]|%t|--mutate|--solver|\.ya?ml/.test(line.replace(/'[^']*'/g, '')))
      .map((line) => line.replaceAll('%s', path).replaceAll('%b', path.slice(0, -4))))
    .map((line) => String(execFileSync('sh', ['-c', `printf '%s\\0' ${line}`])).split('\0').slice(0, -1))
}

const report = (good, name) => console.log(`${good ? 'ok' : 'not ok'} ${name}`)

const commands = testCommands()
let same = 0
for (const [command, ...rest] of commands) {
  const args = [command, '--stdlib', '../../stdlib', ...rest]
  same += agree(args, native(args, `${srcdir}/tests/compiler`), await runDolc(module, args, encoded))
}
console.log(`${same} of ${commands.length} commands agree`)
report(same === commands.length && same >= 300, 'the commands of the compiler tests agree')

const examples = fs.readFileSync(`${srcdir}/editors/playground/examples/index.txt`, 'utf8').match(/^[^#\s]+/gm)
for (const path of examples) {
  const expression = files[path].match(/^\/\/ Run: (.*)/m)?.[1] ?? '1'
  const buttons = [['check', '--deny', 'warnings'], ['eval', '-e', expression], ['test', '--cases', '30'],
    ['prove', '--all', '--solver='], ['compile', '--target', 'json-schema', '-o', '-']]
  let good = true
  for (const [command, ...rest] of buttons) {
    const args = [command, path, '--stdlib', 'stdlib', ...rest]
    const got = await runDolc(module, args, encoded)
    const mustSucceed = command === 'check' || command === 'eval'
    good &&= agree(args, native(args, srcdir), got) && (!mustSucceed || got.code === 0)
  }
  report(good, `the example ${path.split('/').pop()} agrees`)
}

const compile = ['compile', 'specs/enr', '--stdlib', 'stdlib', '--target', 'c', '-o']
native([...compile, `${scratch}/out`], srcdir)
const wanted = Object.entries(read(`${scratch}/out`, 'out/', /./))
const { written } = await runDolc(module, [...compile, 'out'], encoded)
report(wanted.length > 10 && wanted.length === Object.keys(written).length &&
  wanted.every(([path, text]) => written[path] === text), 'specs/enr compiles to the same C')
