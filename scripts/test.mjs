/**
 * `npm test` runs the quick suite, and `npm run test:all` runs everything. test-suites.mjs says which files are quick.
 *
 * The last line is `N passed, N failed`. A test case counts as one, and so does a step such as the linter. The exit
 * code is 0 only when tests ran and nothing failed.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { quickEndToEnd, slowUnit } from './test-suites.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const bin = (path) => join('node_modules', path)
const excluding = (files) => files.flatMap((file) => ['--exclude', file.endsWith('/') ? `${file}**` : file])

/** A step is the arguments of a Node.js process, or of Vitest. */
const quickSteps = {
  build: { node: ['scripts/build.mjs'] },
  types: { node: ['scripts/types.mjs'] },
  lint: { node: [bin('@biomejs/biome/bin/biome'), 'check', '--error-on-warnings', '.'] },
  unused: { node: [bin('knip/bin/knip.js')] },
  spec: { node: [bin('tsx/dist/cli.mjs'), 'scripts/spec-check.ts'] },
  unit: { vitest: ['--project', 'unit', ...excluding(slowUnit)] },
  smoke: { vitest: ['--project', 'e2e', ...quickEndToEnd] },
}
const slowSteps = {
  'slow-unit': { vitest: ['--project', 'unit', ...slowUnit] },
  'node-carrier': { vitest: ['--project', 'node-carrier'] },
  e2e: { vitest: ['--project', 'e2e', ...excluding(quickEndToEnd)] },
}
const steps = { ...quickSteps, ...slowSteps }

const usage = `Usage: npm test [-- --only STEP]…
       npm run test:all [-- --skip-quick]

Steps of npm test:       ${Object.keys(quickSteps).join(', ')}
Added by test:all:       ${Object.keys(slowSteps).join(', ')}`

function chooseSteps() {
  const flag = { type: 'boolean' }
  const options = { all: flag, 'skip-quick': flag, help: flag, only: { type: 'string', multiple: true } }
  try {
    const { values } = parseArgs({ options })
    if (values.help) {
      console.log(usage)
      process.exit(0)
    }
    const unknown = values.only?.find((name) => !Object.hasOwn(steps, name))
    if (unknown !== undefined) throw new Error(`There is no step "${unknown}".`)
    return values.only ?? Object.keys(values['skip-quick'] ? slowSteps : values.all ? steps : quickSteps)
  } catch (error) {
    console.error(`${error.message}\n\n${usage}`)
    process.exit(2)
  }
}

const chosen = chooseSteps()
const scratch = mkdtempSync(join(tmpdir(), 'martillo-test-'))
let passed = 0
/** Failures and skipped tests are listed again at the end, because the start of a long log is often cut off. */
const failures = []
const skipped = []

function runNode(args) {
  return (
    spawnSync(process.execPath, args, { cwd: root, stdio: ['ignore', 'inherit', 'inherit'] }).status === 0
  )
}

/** The name of a test, and the first lines of its failure message. */
function describeTest(file, name, message) {
  const lines = message?.split('\n').slice(0, 12) ?? []
  return [`${relative(root, file.name)}: ${name}`, ...lines.map((line) => `    ${line}`)].join('\n')
}

function runVitest(name, args) {
  const output = join(scratch, `${name}.json`)
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${output}`]
  const ok = runNode([bin('vitest/vitest.mjs'), 'run', ...reporters, ...args])
  if (!existsSync(output)) return false
  const report = JSON.parse(readFileSync(output, 'utf8'))
  for (const file of report.testResults) {
    const failedBefore = failures.length
    for (const { status, fullName, failureMessages } of file.assertionResults) {
      if (status === 'passed') passed++
      else if (status === 'failed') failures.push(describeTest(file, fullName, failureMessages[0]))
      else skipped.push(describeTest(file, fullName))
    }
    if (file.status === 'failed' && failures.length === failedBefore)
      failures.push(describeTest(file, 'the file as a whole', file.message))
  }
  return ok && report.numTotalTests > 0
}

for (const [name, step] of Object.entries(steps)) {
  if (!chosen.includes(name)) continue
  const started = Date.now()
  console.log(`\n== ${name}`)
  const failedBefore = failures.length
  const ok = step.vitest ? runVitest(name, step.vitest) : runNode(step.node)
  if (step.node && ok) passed++
  if (!ok && failures.length === failedBefore) failures.push(`${name}: see its output above`)
  console.log(`== ${name}: ${ok ? 'ok' : 'FAILED'} in ${((Date.now() - started) / 1000).toFixed(1)} s`)
}
rmSync(scratch, { recursive: true, force: true })
if (skipped.length > 0) console.log(`\n== skipped\n${skipped.join('\n')}`)
if (failures.length > 0) console.log(`\n== failed\n${failures.join('\n')}`)
console.log(
  `\n${passed} passed, ${failures.length} failed${skipped.length > 0 ? `, ${skipped.length} skipped` : ''}`,
)
process.exitCode = failures.length > 0 || passed === 0 ? 1 : 0
