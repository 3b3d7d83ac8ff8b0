/**
 * Checks offline that consumers of the last release can read this version's after-sale events.
 *
 * `npm run --silent tool -- schemas:check` compares the schemas with those of the last release
 * (`baseline.binpb`), and checks that the generated code is up to date. For a release, add `--release` to
 * rewrite the baseline.
 *
 * Source: buf documentation, "Breaking change detection"; docs/internals/spec.md SCHEMA1, SCHEMA2.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { argv, env } from 'node:process'
import { fileURLToPath } from 'node:url'
import { extrasFolder } from '../../tests/support/extras.ts'
import { hasTool } from '../../tests/support/processes.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const bin = join(extrasFolder, '.bin')
const bufMain = join(extrasFolder, '@bufbuild/buf/bin/buf')
export const schemaFolder = join(root, 'services/after-sale/schema')
const baseline = join(schemaFolder, 'baseline.binpb')

function buf(folder: string, ...args: readonly string[]): { readonly ok: boolean; readonly said: string } {
  const path = `${bin}${delimiter}${env['PATH'] ?? ''}`
  const run = spawnSync(process.execPath, [bufMain, ...args], {
    cwd: folder,
    env: { ...env, PATH: path },
    encoding: 'utf8',
  })
  return { ok: run.status === 0, said: `${run.stdout}${run.stderr}${run.error?.message ?? ''}`.trim() }
}

export const missingBuf = 'buf is missing: run `npm run tool -- extras`'

export const hasBuf = (): boolean =>
  hasTool('buf', process.execPath, [bufMain, '--version']) &&
  hasTool('protoc-gen-es', process.execPath, [
    join(extrasFolder, '@bufbuild/protoc-gen-es/bin/protoc-gen-es'),
    '--version',
  ])

/** Lists the changes that would break consumers of the last release. */
export function breakingChanges(folder: string): readonly string[] {
  const { ok, said } = buf(folder, 'breaking', '--against', baseline)
  return ok ? [] : said.split('\n')
}

/** Lists the generated files that are out of date. */
export function staleCode(): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-schema-'))
  try {
    cpSync(schemaFolder, folder, { recursive: true })
    const { ok, said } = buf(folder, 'generate')
    if (!ok) return [said]
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
      path.endsWith('_pb.ts'),
    )
    const read = (from: string, path: string): string => readFileSync(join(from, path), 'utf8')
    return files
      .filter((path) => read(folder, path) !== read(schemaFolder, path))
      .map((path) => `${path} is not what the schema says: run \`npm run tool -- schemas:generate\``)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Breaking changes to inject: the schema text, its replacement, and the expected report. */
const planted: readonly (readonly [from: string, to: string, found: RegExp])[] = [
  [
    'string auction_id = 1;',
    'string auction_id = 21;',
    /field "1" with name "auction_id" on message "Order" was deleted/,
  ],
  ['string seller_id = 2;', 'string vendor_id = 2;', /"2" .*message "Order" changed name from "seller_id"/],
  [
    'string buyer_id = 3;',
    'bytes buyer_id = 3;',
    /Field "3" .*message "Order" changed type from "string" to "bytes"/,
  ],
  [
    'int64 hammer = 5;',
    'double hammer = 5;',
    /Field "5" .*message "Order" changed type from "int64" to "double"/,
  ],
  ['int64 fee = 8;', 'repeated int64 fee = 8;', /Field "8" .*message "Order" changed cardinality/],
  [
    'int64 total = 9;',
    'string total = 9;',
    /Field "9" .*message "Order" changed type from "int64" to "string"/,
  ],
  ['string payment_id = 2;', '', /field "2" with name "payment_id" on message "PaymentTaken" was deleted/],
  ['message DeliveryFailed', 'message DeliveryRefused', /message "DeliveryFailed" was deleted/],
  [
    '  string refund_id = 1;',
    '  oneof id { string refund_id = 1; }',
    /Field "1" .*message "PaymentRefunded" moved/,
  ],
  [
    'string stock_place = 2;',
    'Order stock_place = 2;',
    /Field "2" .*message "OrderPrepared" changed type from "string"/,
  ],
]

/** Tests the check itself on a copy: it must accept a new field, and report every planted change. */
export function plantedFaults(): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-schema-'))
  try {
    cpSync(schemaFolder, folder, { recursive: true })
    const path = join(folder, 'martillo/aftersale/v1/events.proto')
    const plant = (from: string, to: string): void =>
      writeFileSync(path, readFileSync(path, 'utf8').replace(from, to))
    plant('message Order {', 'message Order {\n  string note = 99;')
    const falseAlarms = breakingChanges(folder)
    for (const [from, to] of planted) plant(from, to)
    const report = breakingChanges(folder).join('\n')
    const missed = planted.filter(([, , found]) => !found.test(report))
    return [...falseAlarms, ...missed.map(([from]) => `the planted change of "${from}" was not found`)]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

if (argv[1] === fileURLToPath(import.meta.url)) {
  if (!hasBuf()) {
    console.error(`schemas: ${missingBuf}`)
    process.exit(1)
  }
  if (argv.includes('--generate')) {
    const { ok, said } = buf(schemaFolder, 'generate')
    if (!ok) throw new Error(said)
  }

  const { ok, said } = buf(schemaFolder, 'lint')
  const faults = [...(ok ? [] : said.split('\n')), ...breakingChanges(schemaFolder), ...staleCode()]
  if (faults.length === 0) faults.push(...plantedFaults())
  if (faults.length === 0) console.log(`schemas: ${planted.length} planted breaking changes, each found`)
  for (const fault of faults) console.error(`schemas: ${fault}`)
  if (faults.length === 0 && argv.includes('--release')) {
    const { ok, said } = buf(schemaFolder, 'build', '-o', baseline)
    if (!ok) throw new Error(said)
    console.log('schemas: the baseline is that of this version now')
  } else
    console.log(
      `schemas: ${faults.length === 0 ? 'compatible with the last release' : `${faults.length} faults`}`,
    )
  process.exit(faults.length === 0 ? 0 : 1)
}
