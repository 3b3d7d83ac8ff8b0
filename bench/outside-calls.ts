/**
 * Sends real HTTP calls through the timeout, bulkhead and circuit breaker.
 *
 * Invariant: it passes only if every call is answered, none stalls, and the heap after garbage collection stays flat.
 * Source: docs/internals/spec.md AFTER17.
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { HttpClient } from '../services/after-sale/index.ts'
import { Door, taking } from '../tests/chaos/door.ts'

const inSequence = 1_000_000
const inParallel = 10_000
const gapMsMax = 1_000
const growthBytesMax = 4 * 2 ** 20

export async function outsideCalls() {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const provider = await Door.open(taking)
  const client = new HttpClient({ url: provider.url })
  const heapBytes: number[] = []
  const beganMs = performance.now()
  let answered = 0
  let longestGapMs = 0
  let lastMs = beganMs
  const call = async (): Promise<void> => {
    if ((await client.call({ method: 'POST', body: '{}' })).status === 204) answered++
    longestGapMs = Math.max(longestGapMs, Math.ceil(performance.now() - lastMs))
    lastMs = performance.now()
  }
  const measureHeap = (): void => {
    collectGarbage()
    heapBytes.push(process.memoryUsage().heapUsed)
    lastMs = performance.now()
  }
  try {
    for (let count = 1; count <= inSequence; count++) {
      await call()
      if (count % (inSequence / 10) === 0) measureHeap()
    }
    await Promise.all(Array.from({ length: inParallel }, call))
    measureHeap()
  } finally {
    client.close()
    provider.close()
  }
  const growthBytes = Math.max(...heapBytes) - (heapBytes[0] ?? 0)
  const seconds = Math.round((performance.now() - beganMs) / 1_000)
  const passed =
    answered === inSequence + inParallel && longestGapMs <= gapMsMax && growthBytes <= growthBytesMax
  return {
    inSequence,
    inParallel,
    answered,
    seconds,
    longestGapMs,
    gapMsMax,
    growthBytes,
    growthBytesMax,
    passed,
  }
}
