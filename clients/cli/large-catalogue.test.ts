/** A catalogue of 100,000 lines, 17 of them wrong, in a process that has a bound for its memory. */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { readCatalogue } from '../core/catalogue/read.ts'
import { temporaryFolder } from './testing/harness.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const count = 100_000
const heapMegabytesMax = 256

/** By line of the file: what stands there, and a part of what is said of it. */
const wrong: ReadonlyMap<number, readonly [text: string, fault: string]> = new Map([
  [2, ['1,Clock', 'openingBid']],
  [3, ['2,,10,,', 'title']],
  [500, [',Clock,10,,', 'lot']],
  [501, [',Clock,10,,', 'lot']],
  [9_999, ['9998,Clock,10.505,,', 'opening']],
  [10_000, ['9999,Clock,ten,,', 'opening']],
  [20_000, ['19999,A clock of 5" height,10,,', 'a quote in a field that is not quoted']],
  [30_000, ['29999,"A clock, tall,10,,', 'quote']],
  [30_001, ['30000,"A clock"s case",10,,', 'text after the closing quote']],
  [40_000, ['39999,Clock,10,,,oak,brass', 'more fields than columns']],
  [50_000, ['17,Clock,10,,', 'lot 17 appears twice']],
  [60_000, ['0059999,Clock,10,,', 'lot']],
  [70_000, ['69999,Clock,10,,5', 'buyNow must be at least openingBid']],
  [80_000, ['79999,Clock,10,30,20', 'buyNow must be at least reserve']],
  [90_000, [`89999,${'x'.repeat(300)},10,,`, 'title']],
  [100_000, ['99999,Clock,-10,,', 'opening']],
  [100_001, ['100000,"Clock,10,,', 'a quoted field is not closed']],
])

describe('CLI41 a catalogue of 100,000 lines, of which 17 are wrong', { timeout: 900_000 }, () => {
  const folder = temporaryFolder()
  const file = join(folder.path, 'catalogue.csv')
  let house: TestHouse

  beforeAll(async () => {
    const lines = Array.from({ length: count }, (_, at) => `${at + 1},"Clock, number ${at + 1}",10.50,,`)
    for (const [line, [text]] of wrong) lines[line - 2] = text
    writeFileSync(file, ['lot,title,opening,reserve,buynow', ...lines].join('\n'))
    house = await TestHouse.open()
  })
  afterAll(async () => {
    await house.close()
    folder.remove()
  })

  it('names each of them by its line, and nothing else but that a sale has no room for so many', async () => {
    const token = house.operatorToken
    const { body } = await house.ask('/sales', { token, body: { title: 'Clocks', currency: 'EUR' } })
    const argv = [`--max-old-space-size=${heapMegabytesMax}`, '--import', 'tsx', join(root, 'cmd/main.ts')]
    argv.push('sale', 'import', String(body['id']), file, '--dry-run', '--url', house.server.url)
    const { code, stderr } = await new Promise<{ code: unknown; stderr: string }>((resolve) => {
      execFile(process.execPath, argv, { cwd: root }, (error, _stdout, stderr) =>
        resolve({ code: error?.code, stderr }),
      )
    })
    const said = stderr.trim().split('\n')
    const faults = said.flatMap((text) => {
      const [, line, fault = ''] = /catalogue\.csv:(\d+): (.*)$/.exec(text) ?? []
      return line === undefined ? [] : [[Number(line), fault] as const]
    })
    expect(faults.map(([line]) => line)).toEqual([...wrong.keys()])
    for (const [line, fault] of faults) expect(fault, `line ${line}`).toContain(wrong.get(line)?.[1])
    expect(said.slice(faults.length)).toEqual([
      expect.stringContaining(`${count} lots, but a sale can have at most 10000`),
      expect.stringContaining('18 errors in'),
    ])
    expect(code).toBe(2)
  })

  it('a plan that no auction may have is one fault, not one of each line', () => {
    const lines = Array.from({ length: 500 }, (_, at) => `${at + 1},Clock,10`)
    const plan = { currency: 'EUR', durationMs: 3_600_000, everyMs: 86_400_000 }
    expect(readCatalogue(['lot,title,opening', ...lines].join('\n'), 'c.csv', plan).faults).toEqual([
      expect.stringContaining('c.csv: the last lot would be open for more than 366 days'),
    ])
  })
})
