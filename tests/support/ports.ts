/**
 * Ports for tests that must know a port before somebody listens there, or after.
 *
 * They are below those that the system gives to outgoing connections. Of these, one could take the port of a process
 * that is being started again; and a client that dials such a port while nobody listens may reach itself.
 *
 * Invariant: no two processes that run tests get the same port, as long as the first of them lives.
 */
import { createServer } from 'node:net'

const blockSize = 50
const blocks = { first: 10_000, count: 440 }

/** Of this process, not given out yet. */
const ports: number[] = []
let taking: Promise<void> | undefined

/** A port that nobody uses, and no other test will. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = ports.pop()
    if (port === undefined) {
      // Those who ask at the same time share a block.
      taking ??= takeBlock().finally(() => {
        taking = undefined
      })
      await taking
    } else if (await listens(port, 'briefly')) return port
  }
}

/** Takes a port for the rest of this process, as a mark that something belongs to it. False: somebody has it. */
export function holdPort(port: number): Promise<boolean> {
  return listens(port, 'held')
}

/** A block belongs to whose process listens on its first port. */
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

/** Resolves with whether it could listen there. */
async function listens(port: number, how: 'held' | 'briefly'): Promise<boolean> {
  const server = createServer().unref()
  const isFree = await new Promise<boolean>((resolve) => {
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => resolve(true))
  })
  if (isFree && how === 'briefly') await new Promise((resolve) => server.close(resolve))
  return isFree
}
