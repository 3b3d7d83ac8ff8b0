/**
 * Holds an after-sale service that has no link to the state nodes, until it knows that its deployment is no trial copy.
 *
 * Orders has that link, and does not start in drill mode, so one response from orders ends the hold. The service then marks its
 * database, and later starts do not wait unless that database was restored.
 * Source: docs/internals/spec.md BACKUP10.
 */
import { deadlines } from '../../deployment/process/settings.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { LookUpDeliveries } from '../../services/after-sale/index.ts'
import { loadAfterSale } from './after-sale.ts'

const effect =
  'the database may belong to a trial copy, so this service starts when orders responds, and orders does not run in drill mode'

interface Options {
  readonly clock: Clock
  readonly logger: Logger
  readonly databaseUrl: string
  readonly hasBroker: boolean
  readonly lookUpDeliveries: LookUpDeliveries
}

/** Calls `attempt` every two seconds until it has resolved with true. */
async function repeat(
  start: StartService,
  name: string,
  clock: Clock,
  attempt: () => Promise<boolean>,
): Promise<void> {
  let isDone = false
  async function turn(): Promise<boolean> {
    if (!isDone) isDone = await attempt()
    return false
  }
  await start({
    ...deadlines,
    name,
    start: async () =>
      new Loop({ clock, random: Math.random, idleMs: 2_000, turn, onFault: () => undefined }),
    stop: (loop) => loop.stop(),
  })
}

/** Resolves after one attempt, with a drill that is on until the service may start. */
export async function awaitOrders(start: StartService, options: Options): Promise<Drill> {
  const { clock, databaseUrl, hasBroker, logger, lookUpDeliveries } = options
  const { readDatabaseOrigin } = await loadAfterSale()
  const hold = new Drill('checking')
  let reported: string | undefined

  async function mayStart(): Promise<boolean> {
    const origin = await readDatabaseOrigin(databaseUrl).catch(() => 'unknown')
    // A new database has no work of its own, but a broker could hand the service the events of the original deployment.
    if (origin === 'live' || (origin === 'new' && !hasBroker)) return true

    try {
      // An empty look-up needs no database.
      await lookUpDeliveries([])
      return true
    } catch (error) {
      const { message } = error as Error
      if (message !== reported) logger.warn('after_sale_waits', { part: 'orders', effect, error })
      reported = message
      return false
    }
  }

  async function attempt(): Promise<boolean> {
    if (await mayStart()) hold.follow(undefined)
    return !hold.isOn
  }

  if (!(await attempt())) await repeat(start, 'wait for orders', clock, attempt)
  return hold
}

/** Call it once the service has started. A database that is down gets its mark when it is back. */
export async function keepLiveMark(start: StartService, { clock, databaseUrl }: Options): Promise<void> {
  const { markDatabaseLive } = await loadAfterSale()
  const attempt = (): Promise<boolean> =>
    markDatabaseLive(databaseUrl).then(
      () => true,
      () => false,
    )
  if (!(await attempt())) await repeat(start, 'live mark', clock, attempt)
}
