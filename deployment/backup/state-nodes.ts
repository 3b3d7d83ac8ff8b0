/** Fetches the state of a cluster from the first of its nodes that has caught up. */
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import { bytesPerSecondMin } from '../../lib/runtime/request-deadline.ts'
import { BackupError, describeError } from './backup-error.ts'
import type { Bytes } from './streams.ts'

/** A node needs a few seconds at most to decide whether it has caught up. A frozen one never responds. */
const responseTimeoutMs = 15_000
/** How long the state may stall or trickle. A busy node puts bids first, so much less could fail a good backup. */
const stallMsMax = 120_000

export interface StateNodes {
  /** Health addresses, such as `http://127.0.0.1:9090`. */
  readonly urls: readonly string[]
  readonly token: string | undefined
}

/** Tries the nodes in order until `use` succeeds with the state of one. Rejects with every node's reason. */
export async function withNodeState<Result>(
  { token, urls }: StateNodes,
  use: (state: Bytes) => Promise<Result>,
): Promise<Result> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const reasons: string[] = []
  for (const url of urls) {
    const request = new AbortController()
    const timer = setTimeout(() => request.abort(new Error('no response in time')), responseTimeoutMs)
    try {
      const response = await fetch(new URL('/backup', url), {
        headers,
        redirect: 'manual',
        signal: request.signal,
      })
      if (response.status !== 200)
        throw new Error(`${response.status} ${(await response.text()).slice(0, 300)}`)
      clearTimeout(timer)
      return await use(requireProgress(response, request))
    } catch (error) {
      request.abort()
      const { name, syscall } = error as NodeJS.ErrnoException
      // Another node cannot help with a local disk that fails, or after Ctrl-C.
      if (syscall !== undefined || name === 'AbortError') throw error
      reasons.push(`${url}: ${describeError(error)}`)
    } finally {
      clearTimeout(timer)
    }
  }
  throw new BackupError(
    `no state node gave a backup (--health takes their health ports): ${reasons.join('; ')}`,
  )
}

/** Opens the state for a download, and records a failure both before its first byte and after. */
export async function openWatchedState(nodes: StateNodes, outside: OutsideCalls): Promise<Bytes> {
  async function* watch(state: Bytes): Bytes {
    try {
      yield* state
    } catch (error) {
      outside.note('backup download', error as Error)
      throw error
    }
  }
  const opening = withNodeState(nodes, async (state) => state)
  return watch(await outside.watch('backup download', opening))
}

/**
 * Fails if the body stalls or trickles. Only the time that its reader spends waiting counts.
 *
 * It takes the whole response, because `fetch` cancels an unread body once its response is garbage collected.
 */
async function* requireProgress(response: Response, request: AbortController): Bytes {
  const startTimer = (ms: number) =>
    setTimeout(() => request.abort(new Error('the state stopped arriving')), ms)
  let allowedMs = stallMsMax
  let sinceMs = performance.now()
  let timer = startTimer(allowedMs)
  try {
    for await (const chunk of response.body ?? []) {
      clearTimeout(timer)
      const earnedMs = (1_000 * chunk.length) / bytesPerSecondMin
      allowedMs = Math.min(stallMsMax, allowedMs - (performance.now() - sinceMs) + earnedMs)
      yield chunk

      sinceMs = performance.now()
      timer = startTimer(allowedMs)
    }
  } finally {
    clearTimeout(timer)
  }
}
