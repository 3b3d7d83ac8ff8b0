/**
 * Compares the rules in docs/internals/spec/ with the titles of the tests.
 *
 * `npm test -- --only spec` runs it. A rule is a list item that begins `**BID1**`. Exit code 1, with the names, when
 * one is missing on either side. It also lists the rules that CI leaves to `npm run test:peers`.
 *
 * Invariant: every rule begins the title of at least one test, and every number in a title is a rule.
 * Source: docs/internals/style.md, "Tests".
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { listFiles } from '../runner/test-suites.mjs'

const root = join(import.meta.dirname, '../..')
const skipped = new Set(['node_modules', 'dist', '.git', 'data', 'coverage'])

function* testFiles(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (skipped.has(entry.name) || entry.name.startsWith('.')) continue
    const path = join(folder, entry.name)
    if (entry.isDirectory()) yield* testFiles(path)
    else if (/\.test\.ts$|contract\.ts$/.test(entry.name)) yield path
  }
}

const folder = join(root, 'docs/internals/spec')
const pages = readdirSync(folder).map((page) => ({
  page,
  rules: [...readFileSync(join(folder, page), 'utf8').matchAll(/^\s*[-*] \*\*([A-Z]+\d+)\*\*/gm)].map(
    (match) => match[1] as string,
  ),
}))
const rules = pages.flatMap((page) => page.rules)
const repeated = rules.filter((rule, at) => rules.indexOf(rule) !== at)
const familyOf = (rule: string): string => rule.replace(/\d+$/, '')
const families = new Set(rules.map(familyOf))

// Source files cite spec.md, so its table must lead from every family to the page that has it.
const index = readFileSync(`${folder}.md`, 'utf8').split('\n')
const unlisted = pages.flatMap(({ page, rules }) => {
  const listed: readonly string[] = index.find((row) => row.includes(`(spec/${page})`))?.match(/\w+/g) ?? []
  return [...new Set(rules.map(familyOf))]
    .filter((family) => !listed.includes(family))
    .map((family) => `${family} on spec/${page}`)
})

const peerFiles = new Set(listFiles('peers'))
const tested = new Map<string, string>()
const testedInCi = new Set<string>()
for (const path of testFiles(root)) {
  const file = relative(root, path).replaceAll(sep, '/')
  const source = readFileSync(path, 'utf8')
  for (const match of source.matchAll(
    /\b(?:it|test|describe)(?:\.\w+)*(?:\([^()]*\))?\(\s*(['"`])((?:[A-Z]+\d+[ ,:&]*(?:and )?)+)/g,
  )) {
    const isInCi = !peerFiles.has(file) && !/(runIf|skipIf)\(.*isLongRun/.test(match[0])
    for (const rule of (match[2] as string).match(/[A-Z]+\d+/g) ?? []) {
      tested.set(rule, file)
      if (isInCi) testedInCi.add(rule)
    }
  }
}

const untested = rules.filter((rule) => !tested.has(rule))
const unknown = [...tested].filter(([rule]) => families.has(familyOf(rule)) && !rules.includes(rule))
for (const rule of repeated) console.error(`spec: ${rule} appears twice in docs/internals/spec/`)
for (const rule of untested) console.error(`spec: ${rule} has no test whose title begins with it`)
for (const [rule, path] of unknown)
  console.error(`spec: ${path} names ${rule}, which docs/internals/spec/ does not have`)
for (const family of unlisted) console.error(`spec: docs/internals/spec.md does not list ${family}`)
const wrong = repeated.length + untested.length + unknown.length + unlisted.length
console.log(`spec: ${rules.length} rules, ${rules.length - untested.length} tested`)

const leftToPeers = rules.filter((rule) => tested.has(rule) && !testedInCi.has(rule))
console.log(`spec: only test:peers tests these ${leftToPeers.length}: ${leftToPeers.join(', ')}`)
process.exit(wrong > 0 || rules.length === 0 ? 1 : 0)
