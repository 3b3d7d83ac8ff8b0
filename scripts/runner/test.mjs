/**
 * `npm test` runs the quick suite, which needs only Node. `npm run test:all` adds the static checks and the other
 * tests, and `npm run test:peers` runs the long ones, and those against heavy outside programs.
 * test-suites.mjs says which file belongs where.
 *
 * The last line is `N passed, N failed`. A test case counts as one, and so does a step such as the linter. The exit
 * code is 0 only when tests ran and nothing failed.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import '../../cmd/require-node.mjs'
import { readCpuMs } from './cpu-time.mjs'
import { listFiles, listShortenedFiles } from './test-suites.mjs'

const root = fileURLToPath(new URL('../..', import.meta.url))
const bin = (path) => join('node_modules', path)
/** The exit code of a step that cannot run on this machine. */
const skippedCode = 77
const projects = ['--project', 'unit', '--project', 'e2e']
/** Tests of real processes spend part of their time waiting, which an extra worker puts to use. */
const extraWorker = `--maxWorkers=${availableParallelism() + 1}`
/** The slow files that share workers wait for timers and pages much of the time. */
const twoExtraWorkers = `--maxWorkers=${availableParallelism() + 2}`

/** A step is the arguments of a Node.js process, or of Vitest. Checks run concurrently and first, and other steps one at a time. */
const steps = {
  build: { node: ['scripts/build/build.mjs'] },
  types: { isCheck: true, node: ['scripts/lint/types.mjs'] },
  lint: { isCheck: true, node: [bin('@biomejs/biome/bin/biome'), 'check', '--error-on-warnings', '.'] },
  unused: { isCheck: true, node: [bin('knip/bin/knip.js'), '--cache'] },
  spec: { isCheck: true, node: ['scripts/lint/spec-check.ts'] },
  source: { isCheck: true, vitest: ['--project', 'unit', '--no-isolate', ...listFiles('source')] },
  'unit-shared': { vitest: ['--project', 'unit', '--no-isolate', ...listFiles('unit-shared')] },
  unit: { vitest: ['--project', 'unit', extraWorker, ...listFiles('unit')] },
  smoke: { vitest: ['--project', 'e2e', extraWorker, ...listFiles('smoke')] },
  'node-carrier': { vitest: ['--project', 'node-carrier', extraWorker] },
  'slow-shared': { vitest: [...projects, '--no-isolate', twoExtraWorkers, ...listFiles('slow-shared')] },
  slow: { vitest: [...projects, extraWorker, ...listFiles('slow')] },
  'browser-shared': {
    vitest: [...projects, '--no-isolate', twoExtraWorkers, ...listFiles('browser-shared')],
  },
  browser: { vitest: [...projects, extraWorker, ...listFiles('browser')] },
  heavy: { vitest: [...projects, extraWorker, ...listFiles('heavy')] },
  peers: { vitest: [...projects, ...listFiles('peers'), ...listShortenedFiles()], env: { TEST_LONG: '1' } },
  schemathesis: { node: ['scripts/fuzz/interface-fuzz.ts', '--examples', '5'] },
}
const quickSteps = ['build', 'unit-shared', 'unit', 'smoke']
const checkSteps = Object.keys(steps).filter((name) => steps[name].isCheck)
const slowSteps = [...checkSteps, 'node-carrier', 'slow-shared', 'slow', 'browser-shared', 'browser', 'heavy']
const peerSteps = ['build', 'peers', 'schemathesis']

const usage = `Usage: npm test [-- --only STEP]… [-- --skip STEP]…
       npm run test:all [-- --skip-quick]
       npm run test:peers

Steps of npm test:       ${quickSteps.join(', ')}
Added by test:all:       ${slowSteps.join(', ')}
Steps of test:peers:     ${peerSteps.join(', ')}
"checks" stands for:     ${checkSteps.join(', ')}

If a check fails, no later step runs.
With TEST_DURATIONS_FILE=FILE, the seconds and CPU seconds of each test file are appended to FILE.`

const expandChecks = (names) => names?.flatMap((name) => (name === 'checks' ? checkSteps : name))

function chooseSteps() {
  const flag = { type: 'boolean' }
  const names = { type: 'string', multiple: true }
  const options = { all: flag, peers: flag, 'skip-quick': flag, help: flag, only: names, skip: names }
  try {
    const { values } = parseArgs({ options })
    const { all, help, peers, 'skip-quick': skipsQuick } = values
    const only = expandChecks(values.only)
    const skip = expandChecks(values.skip) ?? []
    if (help) {
      console.log(usage)
      process.exit(0)
    }
    const unknown = [...(only ?? []), ...skip].find((name) => !Object.hasOwn(steps, name))
    if (unknown !== undefined) throw new Error(`There is no step "${unknown}".`)
    const suite = skipsQuick ? slowSteps : [...quickSteps, ...(all ? slowSteps : [])]
    const wanted = only ?? (peers ? peerSteps : suite)
    return Object.keys(steps).filter((name) => wanted.includes(name) && !skip.includes(name))
  } catch (error) {
    console.error(`${error.message}\n\n${usage}`)
    process.exit(2)
  }
}

const chosen = chooseSteps()
const scratch = mkdtempSync(join(tmpdir(), 'martillo-test-'))
let passed = 0
/** These are listed at the end, because the start of a long log is often cut off. */
const failures = []
const skipped = []
const durations = []
const stepLines = []

let countedCpuMs = readCpuMs()

/** A process's time is added to ours when it exits. So, just after a step, this is that step's time, even while others run. */
function takeCpuMs() {
  const sinceMs = readCpuMs() - countedCpuMs
  countedCpuMs += sinceMs
  return sinceMs
}

const formatSeconds = (ms) => `${(ms / 1000).toFixed(1)} s`
const formatTimes = (ms, cpuMs) =>
  cpuMs ? `${formatSeconds(ms)}, CPU ${formatSeconds(cpuMs)}` : formatSeconds(ms)

/** Resolves with the exit code. */
async function runNode(args, env = {}) {
  const stdio = ['ignore', 'inherit', 'inherit']
  const [code] = await once(
    spawn(process.execPath, args, { cwd: root, env: { ...process.env, ...env }, stdio }),
    'exit',
  )
  return code
}

/** Resolves with whether Vitest succeeded, and with the failures that it reported. */
async function runVitest(name, args, env) {
  const file = join(scratch, `${name}.json`)
  const reporters = ['--reporter=default', '--reporter=./scripts/runner/test-reporter.mjs']
  const code = await runNode([bin('vitest/vitest.mjs'), 'run', ...reporters, ...args], {
    ...env,
    TEST_REPORT_FILE: file,
  })
  if (!existsSync(file)) return { ok: false }
  const report = JSON.parse(readFileSync(file, 'utf8'))
  passed += report.passed
  skipped.push(...report.skipped)
  durations.push(...report.durations)
  return {
    ok: code === 0 && report.durations.length > 0,
    reported: report.failures,
    orphansCpuMs: report.orphansCpuMs,
  }
}

async function runStep(name) {
  const { env, node, vitest } = steps[name]
  const started = Date.now()
  console.log(`\n== ${name}`)
  const code = node && (await runNode(node))
  if (code === skippedCode) return void skipped.push(`${name}: see its output above`)
  const {
    ok,
    orphansCpuMs = 0,
    reported = [],
  } = vitest ? await runVitest(name, vitest, env) : { ok: code === 0 }
  if (node && ok) passed++
  failures.push(...(ok || reported.length > 0 ? reported : [`${name}: see its output above`]))
  const line = `${name}: ${ok ? 'ok' : 'FAILED'} in ${formatTimes(Date.now() - started, takeCpuMs() + orphansCpuMs)}`
  stepLines.push(line)
  console.log(`== ${line}`)
}

function printSection(title, lines) {
  if (lines.length > 0) console.log(`\n== ${title}\n${lines.join('\n')}`)
}

const checks = chosen.filter((name) => steps[name].isCheck)
for (const name of chosen) {
  if (name === checks[0]) {
    await Promise.all(checks.map(runStep))
    if (failures.length > 0) break
  } else if (!checks.includes(name)) await runStep(name)
}
rmSync(scratch, { recursive: true, force: true })

if (chosen.includes('slow') && !chosen.includes('peers'))
  skipped.push(
    ...[...listFiles('peers'), 'schemathesis'].map((name) => `${name}: left to npm run test:peers`),
  )
const slowest = durations.sort((a, b) => b.ms - a.ms).slice(0, 20)
printSection('steps', stepLines)
printSection(
  'slowest files',
  slowest.map(({ cpuMs, ms, name }) => `${formatTimes(ms, cpuMs).padStart(22)}  ${name}`),
)
printSection('skipped', skipped)
printSection('failed', failures)
console.log(
  `\n${passed} passed, ${failures.length} failed${skipped.length > 0 ? `, ${skipped.length} skipped` : ''}`,
)
process.exitCode = failures.length > 0 || passed === 0 ? 1 : 0
