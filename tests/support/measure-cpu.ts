/** Vitest runs this before each test file. It tells the reporter how much CPU time the file and its child processes took. */
import { afterAll } from 'vitest'
import { orphans, readCpuMs } from '../../scripts/runner/cpu-time.mjs'

const beforeMs = readCpuMs()
orphans.cpuMs = 0

// This hook is declared first, so it runs last, when the file has stopped its processes.
// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the names of fixtures from this pattern.
afterAll(({}, file) => {
  Object.assign(file.meta, { cpuMs: readCpuMs() - beforeMs + orphans.cpuMs, orphansCpuMs: orphans.cpuMs })
})
