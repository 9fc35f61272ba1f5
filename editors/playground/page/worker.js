// The entry point of a worker. Each message is one run of dolc.
import { runDolc } from './wasi.js'

onmessage = async ({ data: { module, args, files } }) => {
  const failed = (error) => ({ code: null, crash: String(error), stdout: '', stderr: '', written: {} })
  postMessage(await runDolc(module, args, files).catch(failed))
}
