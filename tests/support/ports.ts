/**
 * Allocates ports for tests that need to know a port before a process listens on it, or across a restart.
 *
 * The ports are below the ephemeral range. In that range, an outgoing connection could take the port of a
 * restarting process, and a client that dials a port with no listener could connect to itself.
 *
 * Each test process reserves blocks of ports until it exits, so concurrent processes never get the same port.
 */
import { createServer } from 'node:net'

const blockSize = 50
const blocks = { first: 10_000, count: 440 }

/** Ports that this process has reserved and not handed out yet. */
const ports: number[] = []
let taking: Promise<void> | undefined

/** Returns a port that is free and that no other test will be given. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = ports.pop()
    if (port === undefined) {
      // Concurrent callers share one new block.
      taking ??= takeBlock().finally(() => {
        taking = undefined
      })
      await taking
    } else if (await listens(port, 'briefly')) return port
  }
}

/**
 * Listens on a port until this process exits, as a lock between processes. Returns false if the port is
 * taken.
 */
export function holdPort(port: number): Promise<boolean> {
  return listens(port, 'held')
}

/** Reserves a block of ports. A block belongs to the process that listens on its first port. */
async function takeBlock(): Promise<void> {
  const from = Math.floor(Math.random() * blocks.count)
  for (let tried = 0; tried < blocks.count; tried++) {
    const first = blocks.first + ((from + tried) % blocks.count) * blockSize
    if (!(await holdPort(first))) continue
    for (let at = 1; at < blockSize; at++) ports.push(first + at)
    return
  }
  throw new Error('no ports are left for tests')
}

/** Tries to listen on a port, and returns whether that succeeded. */
async function listens(port: number, how: 'held' | 'briefly'): Promise<boolean> {
  const server = createServer().unref()
  const isFree = await new Promise<boolean>((resolve) => {
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => resolve(true))
  })
  if (isFree && how === 'briefly') await new Promise((resolve) => server.close(resolve))
  return isFree
}

/** Finds a `--shift` for `martillo cluster` that no concurrent test uses. The port ending in 9 is held as a lock for those before it. */
export async function findFreeShift(): Promise<number> {
  for (let shift = -2_000; shift < -1_900; shift += 10) if (await holdPort(7_109 + shift)) return shift
  throw new Error('ten other local clusters have their ports')
}
