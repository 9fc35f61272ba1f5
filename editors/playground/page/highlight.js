// Classifies source text for syntax highlighting. It must finish within a keystroke, so it does not
// ask the compiler. The word lists come from compiler/syntax/tokens.def.

const TOKEN = new RegExp([
  /(?<comment>\/\/.*|--.*|\/\*)/,
  /(?<text>\b(?:exegesis|docs)\s*\{)/,
  /(?<string>r"[^"\n]*"?|"""[^]*?(?:"""|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\u\{\w*\}|\\x\w\w|\\.|[^'\\\n])')/,
  /(?<attribute>@[a-z_]+|#\[[a-z_]+)/,
  /(?<number>\b\d\w*(?:\.\d\w*)*)/,
  /(?<name>[\p{L}_][\p{L}\d_]*)/u,
].map((part) => part.source).join('|'), 'gu')

// Returns the end of a construct that nests, given the offset after its opening delimiter.
function endOfNested(text, from, delimiters, opening) {
  delimiters.lastIndex = from
  for (let depth = 1, match; (match = delimiters.exec(text));) {
    if (match[0].startsWith('\\')) continue
    depth += match[0] === opening ? 1 : -1
    if (depth === 0) return delimiters.lastIndex
  }
  return text.length
}

// A contextual word is a keyword only if it introduces something: `state count: UInt32` has the
// keyword, but `state: Open` and `this.state` have a name.
function classOfName(name, before, after, words) {
  if (/^\p{Lu}/u.test(name)) return 'type'
  if (/(?<!\.)\.$/.test(before)) return after.startsWith('(') ? 'function' : null
  if (words.reserved.has(name)) return 'keyword'
  if (words.contextual.has(name) && /^ +(?!(?:and|or|in|as) )[\p{L}\d_"{([]/u.test(after))
    return 'keyword'
  return after.startsWith('(') ? 'function' : null
}

// Returns ordered ranges { from, to, name } of `text`, in UTF-16 code units. `words` has the Sets
// `reserved` and `contextual`.
export function highlight(text, words) {
  const ranges = []
  const token = new RegExp(TOKEN)
  for (let match; (match = token.exec(text));) {
    let from = match.index, to = token.lastIndex
    let name = Object.keys(match.groups).find((group) => match.groups[group] !== undefined)
    if (name === 'name') {
      const before = text.slice(Math.max(0, from - 2), from)
      name = classOfName(match[0], before, text.slice(to, to + 8), words)
    } else if (name === 'text') {
      ranges.push({ from, to: to - 1, name: 'keyword' })
      ;[from, to, name] = [to - 1, endOfNested(text, to, /\\[{}]|[{}]/g, '{'), 'comment']
    } else if (match[0] === '/*') {
      to = endOfNested(text, to, /\/\*|\*\//g, '/*')
    }
    if (name) ranges.push({ from, to, name })
    token.lastIndex = to
  }
  return ranges
}
