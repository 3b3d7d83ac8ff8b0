import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { type Clock, systemClock } from './clock.ts'
import { linesIn, RollingFile } from './rolling-file.ts'

const folders: string[] = []
/** Lines are written without delay, so that files roll often, and `close` waits however slow the disk is. */
const clock: Clock = {
  ...systemClock,
  setTimer: (ms, fire) => (ms < 1_000 ? systemClock.setTimer(0, fire) : () => undefined),
}

afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

function temporary(): string {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-rolling-'))
  folders.push(folder)
  return folder
}

async function linesOf(folder: string): Promise<readonly string[]> {
  const lines: string[] = []
  for await (const line of linesIn(folder)) lines.push(line)
  return lines
}

describe('files that roll', () => {
  it('drop lines from compressed and current files, and keep those written meanwhile', async () => {
    const folder = temporary()
    writeFileSync(join(folder, 'lines-1-001.jsonl.gz'), gzipSync('ann 1\nbob 1\n'))
    const onFault = vi.fn()
    const file = new RollingFile({ folder, bytesMax: 100_000, clock, onFault })
    file.write('ann 2')
    file.write('bob 2')
    const dropped = file.drop((line) => line.startsWith('ann'))
    file.write('bob 3')
    await dropped
    file.write('bob 4')
    await file.close()
    expect(await linesOf(folder)).toEqual(['bob 1', 'bob 2', 'bob 3', 'bob 4'])
    expect(onFault).not.toHaveBeenCalled()
  })

  it('NOTE27 keep the newest lines in order, within their bound, also after another start', async () => {
    const folder = join(temporary(), 'lines')
    const faults: Error[] = []
    const bytesMax = 100_000
    let number = 0
    for (let start = 0; start < 3; start++) {
      const file = new RollingFile({ folder, bytesMax, clock, onFault: (error) => faults.push(error) })
      for (let turn = 0; turn < 300; turn++) {
        for (let at = 0; at < 20; at++)
          file.write(JSON.stringify({ number: number++, text: Math.random().toString(36) }))
        await new Promise((resolve) => setTimeout(resolve, 1))
      }
      await file.close()
    }
    expect(faults).toEqual([])
    const numbers = (await linesOf(folder)).map((line) => JSON.parse(line).number as number)
    expect(numbers.at(-1)).toBe(number - 1)
    expect(numbers).toEqual(numbers.map((_, at) => (numbers[0] as number) + at))
    expect(numbers[0]).toBeGreaterThan(0)
    expect(numbers.length).toBeGreaterThan(2_000)
    const rotated = readdirSync(folder).filter((name) => name.endsWith('.gz'))
    expect(rotated.length).toBeGreaterThan(1)
    for (const name of rotated) expect(name).toMatch(/^lines-\d{13}-\d{3}\.jsonl\.gz$/)
    const sizes = readdirSync(folder).map((name) => statSync(join(folder, name)).size)
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThanOrEqual(bytesMax * 1.1)
    expect(statSync(join(folder, 'lines.jsonl')).mode & 0o777).toBe(0o600)
  })

  it('NOTE27 a folder that cannot be written costs lines, and is tried again', async () => {
    const folder = temporary()
    // A file in the place of the folder: no rights are needed to see that, as those of root would hide.
    const path = join(folder, 'lines')
    writeFileSync(path, '')
    let nowMs = 0
    const faults: Error[] = []
    const file = new RollingFile({
      folder: path,
      bytesMax: 100_000,
      clock: { ...clock, monotonicMs: () => nowMs },
      onFault: (one) => faults.push(one),
    })
    file.write('lost')
    await vi.waitFor(() => expect(faults).toHaveLength(1), { timeout: 60_000 })
    rmSync(path)
    mkdirSync(path)
    nowMs = 10_000
    file.write('kept')
    await file.close()
    expect(await linesOf(path)).toEqual(['kept'])
    expect(await linesOf(join(folder, 'none'))).toEqual([])
  })
})
