// Runs dolc in a worker, so that the page stays responsive and a run can be cancelled.

export class Runner {
  #script
  #module
  #library
  #worker = null
  #finish = null // resolves the promise of the current run

  // `script` is the URL of the worker's code, and `library` has the files of the standard library.
  constructor(script, module, library) {
    this.#script = script
    this.#module = module
    this.#library = library
  }

  // Cancels the current run and starts a new run. Resolves to the result of runDolc, or to null if
  // the run is cancelled.
  run(args, files) {
    this.cancel()
    this.#worker ??= this.#startWorker()
    this.#worker.postMessage({ module: this.#module, args, files: { ...this.#library, ...files } })
    return new Promise((resolve) => { this.#finish = resolve })
  }

  // WebAssembly cannot be interrupted, so cancelling terminates the worker.
  cancel() {
    if (!this.#finish) return
    this.#worker.terminate()
    this.#worker = null
    this.#end(null)
  }

  #startWorker() {
    const worker = new Worker(this.#script)
    const end = (result) => worker === this.#worker && this.#end(result)
    worker.onmessage = ({ data }) => end(data)
    worker.onerror = ({ message = 'the worker did not start' }) =>
      end({ code: null, crash: message, stdout: '', stderr: '', written: {} })
    return worker
  }

  #end(result) {
    this.#finish?.(result)
    this.#finish = null
  }
}
