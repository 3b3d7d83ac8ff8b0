/** Commands refuse a huge or deeply nested file with one line that names the file. */
import { truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startVerb, temporaryFolder } from '../../clients/cli/testing/harness.ts'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { signatureTypes, writeKey } from '../../protocol/ledger/checkpoint.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { verify } from '../admin/verify.ts'

const folder = temporaryFolder()
const nested = `${'['.repeat(100_000)}${']'.repeat(100_000)}`
let house: TestHouse
let saleId: string

beforeAll(async () => {
  house = await TestHouse.open()
  const { body } = await house.ask('/sales', { token: house.operatorToken, body: { title: 'Clocks' } })
  saleId = String(body['id'])
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

function write(name: string, text: string): string {
  writeFileSync(join(folder.path, name), text)
  return join(folder.path, name)
}

/** A sparse file: one line of 700 MB that takes no space on the disk. */
function writeHuge(name: string): string {
  const path = write(name, '')
  truncateSync(path, 700_000_000)
  return path
}

const martillo = (...argv: string[]) =>
  startVerb(argv, { MARTILLO_URL: house.server.url, MARTILLO_TOKEN: house.operatorToken }).ended

it('LEDGER9 verify refuses a line of 700 MB, deep nesting, and a key file of 700 MB', async () => {
  const key = [
    writeKey(sha256, { name: 'node', type: signatureTypes.cosignature, publicKey: new Uint8Array(32) }),
  ]
  const output = { write: () => true }
  const io = { stdout: output, stderr: output, env: {}, signal: new AbortController().signal }
  await expect(verify([writeHuge('huge')], { key }, io)).rejects.toMatchObject({
    exitCode: 1,
    message: expect.stringContaining('huge is NOT proven: line 1: longer than 16777216 characters'),
  })
  const deep = write('deep', `{"format":"martillo.bundle.v1"}\n${nested}`)
  await expect(verify([deep], { key }, io)).rejects.toThrow('line 2: it is nested too deeply')
  await expect(verify([deep], { key: [writeHuge('keys')] }, io)).rejects.toThrow('--key: larger than')
})

const recorded = () =>
  write('bids.csv', 'auctionid,item,days,openbid,price,bidtime,bidder,bid\n1,Clock,1,1,1,0.5,ann,2')
const importing = (file: string) => ['sale', 'import', saleId, file]

it.each<[string, () => string[]]>([
  ['a.json: nested too deeply', () => importing(write('a.json', `[{"lot":"1","item":${nested}}]`))],
  ['b.json: more than 5000000 JSON values', () => importing(write('b.json', `[${'0,'.repeat(5e6)}0]`))],
  ['c.csv: larger than', () => importing(writeHuge('c.csv'))],
  ['d.csv: row 1: the line is longer than', () => importing(write('d.csv', ','.repeat(2e6)))],
  [
    'e.csv: row 2, column D "images"',
    () => importing(write('e.csv', `lot,title,opening,images\n1,Clock,1,${nested}`)),
  ],
  ['f.csv: row 1: the line is longer than', () => ['rehearse', write('f.csv', 'x'.repeat(2e6))]],
  ['g.json: not a table', () => ['rehearse', recorded(), '--increments', write('g.json', nested)]],
  ['h.json: larger than', () => ['rehearse', recorded(), '--increments', writeHuge('h.json')]],
  ['i.jsonl: larger than', () => ['exchange', 'replay', writeHuge('i.jsonl')]],
  ['j.jsonl: line 1: at most 16 levels', () => ['exchange', 'replay', write('j.jsonl', nested)]],
  ['k.jsonl: line 1: messages must', () => ['exchange', 'replay', write('k.jsonl', '{"messages":[null]}')]],
  [
    'm.manifest.json is missing or malformed',
    () => ['reports', 'verify', writeHuge('m.manifest.json').replace('.manifest.json', '')],
  ],
  [
    '--item is nested too deeply',
    () => ['auction', 'create', '--title', 'A', '--opening', '1', '--duration', '1h', '--item', nested],
  ],
])('refuses with "%s"', async (message, argv) => {
  expect(await martillo(...argv())).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
})
