/**
 * Loaded into a process under test: writes down its memory after a garbage collection, at each SIGUSR2.
 *
 * It stands in `NODE_OPTIONS` as `--import`; memory.ts sends the signal and reads the file.
 *
 * Invariant: a file in `MEMORY_PROBE_FOLDER` is whole, and is that of the last signal.
 */
import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc')
const file = join(process.env.MEMORY_PROBE_FOLDER, String(process.pid))
let count = 0

process.on('SIGUSR2', () => {
  // What finalizers give back is free only at the next collection.
  collect()
  setImmediate(() => {
    collect()
    count += 1
    const { rss, heapTotal, heapUsed, external } = process.memoryUsage()
    writeFileSync(`${file}.new`, JSON.stringify({ count, rss, heapTotal, heapUsed, external }))
    renameSync(`${file}.new`, file)
  })
})
// Ready: without this file the signal would end the process.
writeFileSync(`${file}.ready`, '')
