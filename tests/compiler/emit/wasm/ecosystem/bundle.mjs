// Bundles embedded.js and separate.js with each bundler, for browsers and for Node.js, into
// out/BUNDLER-PLATFORM/. No bundler gets a plugin or a setting for WebAssembly, and none may warn.
import assert from 'node:assert/strict'
import { copyFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import * as esbuild from 'esbuild'
import * as vite from 'vite'
import webpack from 'webpack'

const entries = { embedded: './embedded.js', separate: './separate.js' }

for (const platform of ['browser', 'node']) {
  const node = platform === 'node', folder = (bundler) => resolve(`out/${bundler}-${platform}`)

  const built = await esbuild.build(
    { entryPoints: entries, bundle: true, format: 'esm', platform, outdir: folder('esbuild') })
  assert.deepEqual(built.warnings, [])

  const stats = await promisify(webpack)({
    mode: 'production',
    entry: entries,
    target: node ? 'node' : 'web',
    optimization: { minimize: false },
    performance: false,
    experiments: { outputModule: true },
    output: { path: folder('webpack'), filename: '[name].js', module: true, chunkFormat: 'module' },
  })
  assert(!stats.hasErrors() && !stats.hasWarnings(), stats.toString())

  await vite.build({
    logLevel: 'error',
    base: './',
    ssr: { noExternal: true },
    build: {
      ssr: node,
      outDir: folder('vite'),
      rollupOptions: { input: entries, output: { entryFileNames: '[name].js', chunkFileNames: '[name].js' },
        onwarn: (warning) => assert.fail(warning.message) },
    },
  })

  // These builds do not copy the files that `new URL` names.
  for (const bundler of node ? ['esbuild', 'vite'] : ['esbuild'])
    copyFileSync('forms/forms.wasm', `${folder(bundler)}/forms.wasm`)
}
