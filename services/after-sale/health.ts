/** Each service measures itself, and a server collects the results. Source: docs/internals/spec.md HEALTH7. */
import type { Clock } from '../../lib/runtime/clock.ts'
import { withDeadline } from '../../lib/runtime/services.ts'
import type { OrderServiceHealth } from '../../protocol/operating/readiness.ts'
import { type ConsumerName, consumerNames } from './after-sale.ts'
import type { Service } from './kit/service.ts'
import { countLateChanges } from './orders/waits.ts'
import type { Reporting } from './reporting/reporting.ts'

type OwnHealth = Omit<OrderServiceHealth, 'service'>

/** `martillo doctor` waits 5 s for all of the server's checks. */
const responseWaitMs = 3_000

/** Rejects if the service's database is down. */
export async function measureService(service: Service | Reporting, isOrders: boolean): Promise<OwnHealth> {
  // Reporting holds no lock and parks nothing.
  if (!('isWriter' in service)) {
    await service.reader.rows('select 1')
    return { parked: 0 }
  }

  // A migration locks the tables, so they cannot be read either.
  if (service.isMigrating) return { problem: 'its database is being migrated' }
  const [row] = await service.reader.rows<{ readonly parked: number }>(
    'select count(*)::int as parked from orders where parked is not null',
  )
  const parked = (row?.parked ?? 0) + (isOrders ? await countLateChanges(service.reader) : 0)
  const { callProblem, writeProblem: problem } = service
  if (problem !== undefined) return { parked, problem }
  return callProblem === undefined ? { parked } : { parked, callProblem }
}

/** Never rejects. `ask` resolves with undefined for a service that the deployment does not have. */
export async function collectHealth(
  ask: (service: ConsumerName) => Promise<OwnHealth | undefined>,
  clock: Clock,
): Promise<OrderServiceHealth[]> {
  async function examine(service: ConsumerName): Promise<OrderServiceHealth[]> {
    try {
      const own = await withDeadline({
        work: ask(service),
        deadlineMs: responseWaitMs,
        what: 'the check',
        clock,
      })
      if (own !== undefined) return [{ service, ...own }]

      const isOptional = service === 'reporting'
      return isOptional ? [] : [{ service, problem: 'it is not in MARTILLO_AFTER_SALE_SERVICES' }]
    } catch (error) {
      return [{ service, problem: (error as Error).message }]
    }
  }

  return (await Promise.all(consumerNames.map(examine))).flat()
}
