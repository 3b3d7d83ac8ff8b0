/** `npm run journey -- NAME` runs one end-to-end journey, tests/e2e/NAME-journey*.test.ts. It needs a build. */
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'

const names = readdirSync('tests/e2e').flatMap((file) => /^(.+)-journey\.test\.ts$/.exec(file)?.[1] ?? [])
const [name] = process.argv.slice(2)
if (names.includes(name)) {
  const args = ['run', '--project', 'e2e', '--reporter', 'verbose', `tests/e2e/${name}-journey`]
  const { status } = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], {
    stdio: 'inherit',
    env: { ...process.env, TEST_LONG: '1', TEST_SHOTS: '1' },
  })
  process.exitCode = status ?? 1
} else {
  console.error(`Usage: npm run journey -- ${names.join(' | ')}`)
  process.exitCode = 2
}
