// Runs the browser tests on a new cluster of three controllers and three brokers: node run.js [DIRECTORY...]
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { dataDir, ottla, PASSWORD, v3 } from './kit/cluster.js';

const BASE_PORT = process.env.OTTLA_CONSOLE_BASE_PORT ?? '27400';
const SECURITY = ['authentication.mechanisms=basic', 'authorizer=acl', 'super.users=User:admin'];

async function up(...options) {
  await ottla('up', '--base-port', BASE_PORT, ...options);
  writeFileSync(join(dataDir, 'status.json'), await ottla('status', '--json'));
}

function runTests(name) {
  const directory = join(import.meta.dirname, 'tests', name);
  const files = readdirSync(directory).map((file) => join(directory, file));
  const options = ['--test', '--test-concurrency=1', '--test-reporter=spec', '--test-timeout=600000'];
  if (spawnSync(process.execPath, [...options, ...files], { stdio: 'inherit' }).status !== 0) {
    process.exitCode = 1;
  }
}

await ottla('down').catch(() => {}); // An interrupted run may have left its cluster running.
rmSync(dataDir, { recursive: true, force: true });
try {
  await up('--set', 'webhook.allowed.destinations=127.0.0.1/32');
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : ['empty', 'open', 'faults', 'secured']) {
    if (name.endsWith('secured')) {
      await v3('POST', '/users', { user_name: 'admin', password: PASSWORD });
      await up('--restart', ...SECURITY.flatMap((setting) => ['--set', setting]));
    }
    runTests(name);
  }
} finally {
  await ottla('down');
}
