#!/usr/bin/env node
// Runs the dolc of this platform, for the npm package.
'use strict';

const { spawn } = require('child_process');
const path = require('path');

const platform = `${process.platform}-${process.arch}`;
const program = path.join(__dirname, 'programs', platform, process.platform === 'win32' ? 'dolc.exe' : 'dolc');
const forwarded = ['SIGINT', 'SIGTERM', 'SIGHUP'];

forwarded.forEach((signal) => process.on(signal, () => child.kill(signal)));
const child = spawn(program, process.argv.slice(2), { stdio: 'inherit' });
child.on('error', (error) => {
  const why = error.code === 'ENOENT' ? `this package has no program for ${platform} with its C library` : error.message;
  console.error(`dolc: ${why}; build dolc from source`);
  process.exit(2);
});
child.on('exit', (status, signal) => {
  process.exitCode = status ?? 2;
  if (signal) {
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
});
