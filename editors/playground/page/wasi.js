// Runs dolc.wasm once, on files in memory. Implements the calls of WASI preview 1 that dolc makes.

const ERRNO = { BADF: 8, EXIST: 20, NOENT: 44, NOSYS: 52 }
const TYPE = { STREAM: 2, DIRECTORY: 3, FILE: 4 }
const OPEN = { CREATE: 1, EXCLUSIVE: 4, TRUNCATE: 8 }
const ROOT_FD = 3
const TRAP = Symbol('a trap of the evaluator')

class Exit {
  constructor(code) { this.code = code }
}

const toBytes = (data) => (typeof data === 'string' ? new TextEncoder().encode(data) : data)
const toText = (bytes) => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes)

function normalize(path) {
  const parts = []
  for (const part of path.split('/')) {
    if (part === '..') parts.pop()
    else if (part && part !== '.') parts.push(part)
  }
  return parts.join('/')
}

class Inode {
  constructor(type, number, data = new Uint8Array(0)) {
    Object.assign(this, { type, number, data, size: data.length })
  }

  append(bytes) {
    if (this.size + bytes.length > this.data.length) {
      const larger = new Uint8Array(2 * (this.size + bytes.length))
      larger.set(this.data)
      this.data = larger
    }
    this.data.set(bytes, this.size)
    this.size += bytes.length
    return bytes.length
  }

  text() { return toText(this.data.subarray(0, this.size)) }
}

// Maps normalized paths to inodes. The root directory is ''.
class FileSystem extends Map {
  #inodes = 0

  create(path, type, data) {
    const parent = normalize(`${path}/..`)
    if (path && !this.has(parent)) this.create(parent, TYPE.DIRECTORY)
    this.set(path, new Inode(type, ++this.#inodes, data))
    return this.get(path)
  }

  list(directory) {
    return [...this].filter(([path]) => path && normalize(`${path}/..`) === directory)
  }
}

// Reads and writes the module's memory, whose buffer changes whenever it grows.
class Memory {
  exports

  #view() { return new DataView(this.exports.memory.buffer) }
  bytes(at, length) { return new Uint8Array(this.exports.memory.buffer, at >>> 0, length) }
  get32(at) { return this.#view().getUint32(at >>> 0, true) }
  set32(at, value) { this.#view().setUint32(at >>> 0, value, true) }
  set64(at, value) { this.#view().setBigUint64(at >>> 0, BigInt(value), true) }

  // Calls `transfer` for each buffer of an iovec array, and stores the sum of its results.
  eachBuffer(vectors, count, total, transfer) {
    let sum = 0
    for (let at = vectors; at < vectors + 8 * count; at += 8)
      sum += transfer(this.bytes(this.get32(at), this.get32(at + 4)))
    this.set32(total, sum)
  }

  setStat(at, inode) {
    this.bytes(at, 64).fill(0)
    this.set64(at + 8, inode.number)
    this.set32(at + 16, inode.type)
    this.set64(at + 32, inode.size)
  }
}

// In the tables below, a call returns an errno, or nothing if it succeeds.

function processCalls(memory, args) {
  const argv = ['dolc', ...args].map((arg) => toBytes(`${arg}\0`))
  return {
    args_sizes_get(count, size) {
      memory.set32(count, argv.length)
      memory.set32(size, argv.reduce((sum, arg) => sum + arg.length, 0))
    },
    args_get(pointers, at) {
      argv.forEach((arg, i) => {
        memory.set32(pointers + 4 * i, at)
        memory.bytes(at, arg.length).set(arg)
        at += arg.length
      })
    },
    environ_sizes_get(count, size) {
      memory.set32(count, 0)
      memory.set32(size, 0)
    },
    environ_get() {},
    clock_time_get(clock, precision, at) {
      memory.set64(at, Math.round((clock ? performance.now() : Date.now()) * 1e6))
    },
    proc_exit(code) { throw new Exit(code) },
  }
}

function directoryEntry(path, inode, next) {
  const name = toBytes(path.split('/').pop())
  const entry = new Uint8Array(24 + name.length)
  new Uint32Array(entry.buffer, 0, 6).set([next, 0, inode.number, 0, name.length, inode.type])
  entry.set(name, 24)
  return entry
}

function descriptorCalls(memory, fs, descriptors) {
  const calls = {
    fd_prestat_get(file, at) {
      if (file !== descriptors[ROOT_FD]) return ERRNO.BADF
      memory.set32(at, 0)
      memory.set32(at + 4, '/'.length)
    },
    fd_prestat_dir_name(file, at) { memory.bytes(at, 1).set(toBytes('/')) },
    fd_fdstat_get(file, at) {
      memory.bytes(at, 24).fill(255) // all rights
      memory.set64(at, file.inode.type)
    },
    fd_filestat_get(file, at) { memory.setStat(at, file.inode) },
    fd_close(file) { descriptors[descriptors.indexOf(file)] = undefined },
    fd_sync() {},
    fd_read: (file, vectors, count, total) => memory.eachBuffer(vectors, count, total, (buffer) => {
      const end = Math.min(file.inode.size, file.offset + buffer.length)
      const part = file.inode.data.subarray(file.offset, end)
      buffer.set(part)
      file.offset = end
      return part.length
    }),
    fd_write: (file, vectors, count, total) =>
      memory.eachBuffer(vectors, count, total, (buffer) => file.inode.append(buffer)),
    fd_readdir(file, at, capacity, cookie, total) {
      const entries = fs.list(file.path)
      let used = 0
      for (let i = Number(cookie); i < entries.length && used < capacity; i++) {
        const part = directoryEntry(...entries[i], i + 1).subarray(0, capacity - used)
        memory.bytes(at + used, part.length).set(part)
        used += part.length
      }
      memory.set32(total, used)
    },
  }
  return Object.fromEntries(Object.entries(calls).map(([name, call]) =>
    [name, (fd, ...rest) => (descriptors[fd] ? call(descriptors[fd], ...rest) : ERRNO.BADF)]))
}

function pathCalls(memory, fs, descriptors) {
  const resolve = (fd, at, length) =>
    normalize(`${descriptors[fd].path}/${toText(memory.bytes(at, length))}`)
  return {
    path_filestat_get(fd, flags, at, length, stat) {
      const inode = fs.get(resolve(fd, at, length))
      return inode ? memory.setStat(stat, inode) : ERRNO.NOENT
    },
    path_open(fd, flags, at, length, how, rights, inherited, fdFlags, opened) {
      const path = resolve(fd, at, length)
      if (fs.has(path) && how & OPEN.EXCLUSIVE) return ERRNO.EXIST
      if (!fs.has(path) && !(how & OPEN.CREATE)) return ERRNO.NOENT
      if (!fs.has(path) || how & OPEN.TRUNCATE) fs.create(path, TYPE.FILE)
      memory.set32(opened, descriptors.push({ inode: fs.get(path), path, offset: 0 }) - 1)
    },
    path_create_directory(fd, at, length) {
      const path = resolve(fd, at, length)
      if (fs.has(path)) return ERRNO.EXIST
      fs.create(path, TYPE.DIRECTORY)
    },
    path_unlink_file(fd, at, length) {
      if (!fs.delete(resolve(fd, at, length))) return ERRNO.NOENT
    },
    path_rename(fd, at, length, ...target) {
      const path = resolve(fd, at, length)
      const inode = fs.get(path)
      if (!fs.delete(path)) return ERRNO.NOENT
      fs.set(resolve(...target), inode)
    },
  }
}

// The imports of wasi/escape.c, which stand in for setjmp and longjmp.
function escapeCalls(memory) {
  return {
    try(index, ...args) {
      try {
        memory.exports.__indirect_function_table.get(index)(...args)
        return true
      } catch (error) {
        if (error !== TRAP) throw error
        return false
      }
    },
    throw() { throw TRAP },
  }
}

function start(exports) {
  try {
    exports._start()
    return { code: 0 }
  } catch (error) {
    return error instanceof Exit ? { code: error.code } : { code: null, crash: String(error) }
  }
}

// Runs dolc with the arguments `args` in a new instance of `module`, so no state survives a crash.
// `files` maps paths to strings or bytes. Resolves to { code, crash, stdout, stderr, written }:
// `code` is null and `crash` has the reason if the engine ended the run, for example because its
// stack overflowed; `written` maps the paths of new and replaced files to their text.
export async function runDolc(module, args, files) {
  const fs = new FileSystem()
  const root = fs.create('', TYPE.DIRECTORY)
  for (const [path, data] of Object.entries(files))
    fs.create(normalize(path), TYPE.FILE, toBytes(data))
  const given = new Set(fs.values())
  const [stdin, stdout, stderr] = [0, 1, 2].map(() => new Inode(TYPE.STREAM, 0))
  const descriptors = [stdin, stdout, stderr, root].map((inode) => ({ inode, path: '', offset: 0 }))

  const memory = new Memory()
  const calls = {
    ...processCalls(memory, args),
    ...descriptorCalls(memory, fs, descriptors),
    ...pathCalls(memory, fs, descriptors),
  }
  const wasi = new Proxy(calls, { get: (known, name) => known[name] ?? (() => ERRNO.NOSYS) })
  const imports = { wasi_snapshot_preview1: wasi, dolc: escapeCalls(memory) }
  memory.exports = (await WebAssembly.instantiate(module, imports)).exports

  const end = start(memory.exports)
  const written = [...fs].filter(([, inode]) => inode.type === TYPE.FILE && !given.has(inode))
  return {
    ...end,
    stdout: stdout.text(),
    stderr: stderr.text(),
    written: Object.fromEntries(written.map(([path, inode]) => [path, inode.text()])),
  }
}
