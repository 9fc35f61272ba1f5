// node readers.mjs MODULE.js: reads [[type, JSON text], …], in which each character of a text is a
// byte. It parses each text as that type of the module `readers`, and prints a list of the results
// as JSON texts, or "error".
import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

const { readers } = await import(pathToFileURL(process.argv[2]))

const answer = ([type, text]) => {
  const { success, data } = readers[type].safeParse(Buffer.from(text, 'latin1'))
  return success ? readers[type].stringify(data) : 'error'
}
process.stdout.write(JSON.stringify(JSON.parse(readFileSync(0, 'utf8')).map(answer)))
