#!/usr/bin/env node
// Runs the dolc of this platform, for the npm package.
'use strict';

const { spawnSync } = require('child_process');
const path = require('path');

const platform = `${process.platform}-${process.arch}`;
const program = path.join(__dirname, 'programs', platform, process.platform === 'win32' ? 'dolc.exe' : 'dolc');
const run = spawnSync(program, process.argv.slice(2), { stdio: 'inherit' });
if (run.error) {
  const why = run.error.code === 'ENOENT' ? `this package has no program for ${platform} with its C library` : run.error.message;
  console.error(`dolc: ${why}; build dolc from source`);
}
if (run.signal) {
  process.kill(process.pid, run.signal);
}
process.exitCode = run.status ?? 2;
