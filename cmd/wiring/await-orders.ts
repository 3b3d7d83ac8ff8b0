/**
 * Holds an after-sale service that has no link to the state nodes, until it knows that its deployment is no trial copy.
 *
 * Orders has that link, and does not start in drill mode. One response from orders therefore ends the hold.
 * Source: docs/internals/spec.md BACKUP10.
 */
import { deadlines } from '../../deployment/process/settings.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { LookUpDeliveries } from '../../services/after-sale/index.ts'

const effect = 'this service starts when orders responds, and orders does not run in drill mode'

/** Resolves after one attempt, with a drill that is on until orders has responded. */
export async function awaitOrders(
  start: StartService,
  lookUpDeliveries: LookUpDeliveries,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<Drill> {
  const hold = new Drill('checking')
  let reported: string | undefined

  async function ask(): Promise<boolean> {
    if (!hold.isOn) return false
    try {
      // An empty look-up needs no database.
      await lookUpDeliveries([])
      hold.follow(undefined)
    } catch (error) {
      const { message } = error as Error
      if (message !== reported) logger.warn('after_sale_waits', { part: 'orders', effect, error })
      reported = message
    }
    return false
  }

  await ask()
  if (hold.isOn)
    await start({
      ...deadlines,
      name: 'wait for orders',
      start: async () =>
        new Loop({ clock, random: Math.random, idleMs: 2_000, turn: ask, onFault: () => undefined }),
      stop: (loop) => loop.stop(),
    })
  return hold
}
