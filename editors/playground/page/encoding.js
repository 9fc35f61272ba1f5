// Decodes the files that are embedded in the page, and converts between a source and a link.

const MAX_LINKED_BYTES = 1 << 20

const fromBase64 = (text) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0))
const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))

// Passes bytes through a compression or decompression stream, and returns a Blob.
async function transform(bytes, stream, limit = Infinity) {
  const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader()
  const chunks = []
  for (let size = 0; size <= limit;) {
    const { value, done } = await reader.read()
    if (done) return new Blob(chunks)
    chunks.push(value)
    size += value.length
  }
  throw new RangeError(`the source is larger than ${limit >> 20} MiB`)
}

// Returns a Blob with the content of a data block that bundle.sh wrote.
export const embedded = (element) =>
  transform(fromBase64(element.textContent), new DecompressionStream('gzip'))

// Returns the URL fragment for { source, expression }. Browsers send no fragment to a server. The
// source is compressed with zlib (RFC 1950) and encoded as base64url (RFC 4648, section 5).
export async function toFragment({ source, expression }) {
  const bytes = new TextEncoder().encode(source)
  if (bytes.length > MAX_LINKED_BYTES)
    throw new RangeError(`the source is larger than ${MAX_LINKED_BYTES >> 20} MiB`)
  const compressed = await transform(bytes, new CompressionStream('deflate'))
  const encoded = toBase64(new Uint8Array(await compressed.arrayBuffer()))
    .replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
  return `#${new URLSearchParams({ source: encoded, run: expression })}`
}

// The inverse of toFragment. Returns null if the fragment has no source, and throws if the source
// is damaged.
export async function fromFragment(fragment) {
  const parameters = new URLSearchParams(fragment.slice(1))
  if (!parameters.has('source')) return null
  const bytes = fromBase64(parameters.get('source').replaceAll('-', '+').replaceAll('_', '/'))
  const source = await transform(bytes, new DecompressionStream('deflate'), MAX_LINKED_BYTES)
  return { source: await source.text(), expression: parameters.get('run') ?? '' }
}
