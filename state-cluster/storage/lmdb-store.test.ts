import { execFile, spawn } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { openLmdbStore } from './lmdb-store.ts'
import { storeContract } from './store-contract.ts'

/** A store leaves a file beside its folder. */
const parent = await mkdtemp(join(tmpdir(), 'martillo-store-'))
afterAll(() => rm(parent, { recursive: true }))
const makeFolder = (): Promise<string> => mkdtemp(join(parent, 'store-'))

storeContract('LMDB', async () => {
  const folder = await makeFolder()
  let store = openLmdbStore(folder)
  return {
    store,
    async reopen() {
      await store.close()
      store = openLmdbStore(folder)
      return store
    },
    async release() {
      await store.close()
    },
  }
})

/** Commits rows in a process of its own until its disk is full. Resolves with what it printed. */
const fillDisk = (folder: string): Promise<string> => {
  const program = `
    import { openLmdbStore } from ${JSON.stringify(new URL('./lmdb-store.ts', import.meta.url).href)}
    const store = openLmdbStore(${JSON.stringify(folder)})
    for (let n = 0; ; n++) {
      try {
        await store.commit([{ key: Uint8Array.of(n >> 8, n & 255), value: new Uint8Array(3000) }])
        process.stdout.write('committed ' + n + '\\n')
      } catch (error) {
        const later = await store.commit([]).catch((reason) => reason.code)
        process.stdout.write(error.name + ' ' + error.code + ' ' + later + '\\n')
        // An orderly exit would run the destructors of the library, and may crash.
        process.kill(process.pid, 'SIGKILL')
        await new Promise(() => undefined)
      }
    }`
  // The kernel refuses to let a file grow beyond the limit (in blocks of 512 bytes), as it would a full disk.
  const command = `trap '' XFSZ; ulimit -f 1024; exec "$@"`
  const node = [process.execPath, '--input-type=module', '-e', program]
  return new Promise((resolve) => {
    const child = spawn('sh', ['-c', command, 'sh', ...node], { stdio: ['ignore', 'pipe', 'ignore'] })
    let text = ''
    child.stdout.on('data', (chunk: Buffer) => {
      text += chunk.toString()
    })
    child.on('close', () => resolve(text))
  })
}

describe('LMDB', () => {
  it('the event loop turns while a commit is being written', async () => {
    const folder = await makeFolder()
    const store = openLmdbStore(folder)
    const value = new Uint8Array(64 * 1024)
    let turns = 0
    let done = false
    const commit = store
      .commit(Array.from({ length: 100 }, (_, i) => ({ key: Uint8Array.of(i), value })))
      .then(() => {
        done = true
      })
    while (!done) {
      turns += 1
      await new Promise((resolve) => setImmediate(resolve))
    }
    await commit
    expect(turns).toBeGreaterThan(10)
    await store.close()
  })

  it('STORE4: a view that outlives its store reads nothing more, and is closed without harm', async () => {
    const folder = await makeFolder()
    const store = openLmdbStore(folder)
    await store.commit([{ key: Uint8Array.of(1), value: Uint8Array.of(1) }])
    const view = store.view()
    expect(view.get(Uint8Array.of(1))).toEqual(Uint8Array.of(1))
    await store.close()
    expect(() => view.get(Uint8Array.of(1))).toThrow(expect.objectContaining({ code: 'closed' }))
    expect(() => view.range({ from: Uint8Array.of(0), to: Uint8Array.of(2) })).toThrow()
    view.close()
  })

  it('STORE4: before the disk is full it stops: the commit and all later ones are refused, what was there stays', async () => {
    const folder = await makeFolder()
    let freeBytes = 40 * 2 ** 20
    const space = { diskSpace: () => ({ freeBytes, totalBytes: 2 ** 30 }) }
    const store = openLmdbStore(folder, space)
    await store.commit([{ key: Uint8Array.of(1), value: Uint8Array.of(1) }])
    freeBytes = 16 * 2 ** 20
    const refused = store.commit([{ key: Uint8Array.of(2), value: new Uint8Array(100) }])
    await expect(refused).rejects.toMatchObject({ code: 'disk_full', retryable: false })
    await expect(refused).rejects.toThrow('free some space')
    freeBytes = 40 * 2 ** 20
    await expect(store.commit([])).rejects.toMatchObject({ code: 'disk_full' })
    expect(() => store.get(Uint8Array.of(1))).toThrow('free some space')
    await store.close()
    const again = openLmdbStore(folder, space)
    expect([...again.range({ from: Uint8Array.of(0), to: Uint8Array.of(9) })].length).toBe(1)
    await again.close()
    freeBytes = 2 ** 20
    expect(() => openLmdbStore(folder, space)).toThrow(expect.objectContaining({ code: 'disk_full' }))
  })

  it('STORE4: space is asked for before each transaction, and every 10 ms where a GiB or more is left', async () => {
    const folder = await makeFolder()
    let freeBytes = 2 ** 30 - 1
    let asked = 0
    const nowMs = vi.spyOn(performance, 'now').mockReturnValue(1_000)
    const diskSpace = (): { freeBytes: number; totalBytes: number } => {
      asked += 1
      return { freeBytes, totalBytes: 2 ** 31 }
    }
    const store = openLmdbStore(folder, { diskSpace })
    const askedBy = async (value = new Uint8Array(1)): Promise<number> => {
      const before = asked
      await store.commit([{ key: Uint8Array.of(1), value }])
      return asked - before
    }
    expect([await askedBy(), await askedBy()]).toEqual([1, 1])
    freeBytes = 2 ** 30
    expect([await askedBy(), await askedBy(), await askedBy()]).toEqual([1, 0, 0])
    // One that is larger than a transaction usually is may need it all.
    expect(await askedBy(new Uint8Array(9 * 2 ** 20))).toBe(1)
    nowMs.mockReturnValue(1_010)
    freeBytes = 2 ** 20
    await expect(askedBy()).rejects.toMatchObject({ code: 'disk_full' })
    nowMs.mockRestore()
    await store.close()
  })

  it('STORE4: a commit that does not end in 30 seconds ends the store', async () => {
    const folder = await makeFolder()
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    const store = openLmdbStore(folder)
    try {
      // An idle minute counts for nothing, and a commit that ended does not count for the next.
      vi.advanceTimersByTime(60_000)
      await store.commit([{ key: Uint8Array.of(2), value: Uint8Array.of(2) }])
      const commit = store.commit([{ key: Uint8Array.of(1), value: Uint8Array.of(1) }])
      await Promise.resolve()
      vi.advanceTimersByTime(30_000)
      expect(store.stats().backlog).toBe(1)
      vi.advanceTimersByTime(1_000)
      await expect(commit).rejects.toMatchObject({ code: 'disk_stalled' })
      await expect(store.commit([])).rejects.toMatchObject({ code: 'disk_stalled' })
    } finally {
      vi.useRealTimers()
    }
    await store.close()
  })

  it('STORE4: a write that fails in the kernel ends the store, and what was committed stays', async () => {
    // The library overruns a buffer on a full disk, and may crash before the store can say so: that is an end, too.
    let end = ''
    for (let tries = 0; tries < 5 && !end.includes('StoreError'); tries++) {
      const folder = await makeFolder()
      end = await fillDisk(folder)
      expect(end).toMatch(/committed \d+\n(StoreError disk_full disk_full\n)?$/)
      const store = openLmdbStore(folder)
      const rows = [...store.range({ from: Uint8Array.of(0), to: Uint8Array.of(255) })]
      expect(rows.length).toBeGreaterThanOrEqual(end.split('committed').length - 1)
      expect(rows.length).toBeGreaterThan(10)
      await store.close()
    }
    expect(end).toContain('StoreError')
  })

  it('a folder that cannot be one is refused with its code', async () => {
    const folder = await makeFolder()
    const file = join(folder, 'file')
    await writeFile(file, 'not a folder')
    expect(() => openLmdbStore(file)).toThrow(expect.objectContaining({ code: 'disk_read_only' }))
    expect(() => openLmdbStore(join(file, 'below'))).toThrow(
      expect.objectContaining({ code: 'disk_read_only' }),
    )
  })

  it('STORE1: a kill -9 loses nothing that was committed, and leaves no part of a commit', async () => {
    const folder = await makeFolder()
    const program = `
      import { openLmdbStore } from ${JSON.stringify(new URL('./lmdb-store.ts', import.meta.url).href)}
      const store = openLmdbStore(${JSON.stringify(folder)})
      const number = (n) => Uint8Array.of(n >>> 24, n >>> 16, n >>> 8, n)
      for (let n = 1; ; n++) {
        await store.commit([{ key: Uint8Array.of(1), value: number(n) }, { key: Uint8Array.of(2), value: number(n) }])
        process.stdout.write(n + '\\n')
      }`
    for (let round = 0; round < 3; round++) {
      const acknowledged = await runAndKill(program, 20 + round * 13)
      const store = openLmdbStore(folder)
      const read = (key: number): number => Buffer.from(store.get(Uint8Array.of(key)) ?? []).readUInt32BE(0)
      expect(read(1)).toBe(read(2))
      expect(acknowledged).toBeGreaterThanOrEqual(1)
      expect(read(1)).toBeGreaterThanOrEqual(acknowledged)
      await store.commit([
        { key: Uint8Array.of(1), value: Uint8Array.of(0, 0, 0, 0) },
        { key: Uint8Array.of(2), value: Uint8Array.of(0, 0, 0, 0) },
      ])
      await store.close()
    }
  })
})

/** Runs a program that counts on its standard output, kills it at `count`; gives the last count it printed. */
function runAndKill(program: string, count: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = execFile(process.execPath, ['--input-type=module', '-e', program])
    let printed = 0
    let text = ''
    child.stdout?.on('data', (chunk: string) => {
      text += chunk
      printed = Number(text.slice(0, text.lastIndexOf('\n')).split('\n').at(-1))
      if (printed >= count) child.kill('SIGKILL')
    })
    child.stderr?.on('data', (chunk: string) => {
      if (!chunk.includes('Warning')) reject(new Error(chunk))
    })
    child.on('exit', () => resolve(printed))
  })
}
