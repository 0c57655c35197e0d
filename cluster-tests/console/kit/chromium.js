import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';

/** Starts the Chromium on the PATH, without a window. */
export function launchChromium() {
  const executablePath = process.env.PATH.split(':')
    .map((directory) => join(directory, 'chromium'))
    .find(existsSync);
  assert.ok(executablePath, 'The browser tests and the benchmark need chromium on the PATH.');
  return chromium.launch({ executablePath, args: ['--no-sandbox'] });
}
