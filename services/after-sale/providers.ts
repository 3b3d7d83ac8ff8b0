/** Tells who carried out each step of an order, and who will carry out the rest. */
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { OrderProvider, SaleOrderBody } from '../../protocol/office/after-sale.ts'
import { findAwaitedMark, type OrderStepName, orderSteps } from '../../protocol/office/order-marks.ts'
import { allDone } from './after-sale.ts'
import type { Facts } from './schema/events.ts'

export type StepProviders = { readonly [Step in OrderStepName]?: OrderProvider }

const records = {
  payment: { fact: 'paymentProvider', state: 'taking', result: 'paymentId' },
  packing: { fact: 'packingProvider', state: 'preparing', result: 'stockPlace' },
  delivery: { fact: 'deliveryProvider', state: 'delivering', result: 'trackingNumber' },
} as const

/** Releases up to 0.3.0 recorded no provider, but the simulation can be recognised by the ids that it invents. */
export function readProviders(orderId: string, facts: Facts): StepProviders {
  const providers: { [Step in OrderStepName]?: OrderProvider } = {}
  for (const step of orderSteps) {
    const { fact, result, state } = records[step]
    if (facts[fact] !== undefined) providers[step] = facts[fact]
    else if (facts[result] !== undefined) {
      const invented = allDone({ key: '', orderId, state, facts })
      if (invented.answer === 'done' && invented.facts[result] === facts[result])
        providers[step] = 'simulated'
    }
  }
  return providers
}

export const includesSimulation = (providers: StepProviders): boolean =>
  Object.values(providers).includes('simulated')

/** Adds the providers of the steps to come, and the flags that follow from all of them. */
export function addProviders(order: SaleOrderBody, usual: StepProviders): SaleOrderBody {
  const current: StepProviders = order.commandId === undefined ? usual : { ...usual, payment: 'staff' }
  const awaited = findAwaitedMark(order)
  const toCome = awaited?.canFail === true ? orderSteps.slice(orderSteps.indexOf(awaited.step)) : []
  const providers = { ...order.providers }
  for (const step of toCome) if (current[step] !== undefined) providers[step] = current[step]
  return {
    ...order,
    providers,
    ...(includesSimulation(providers) && { simulated: true }),
    ...(awaited !== undefined && current[awaited.step] === 'staff' && { waitsForStaff: true }),
  }
}

const refreshMs = 5_000
const firstAnswerMs = 1_000

/** Remembers each service's provider, so that orders can be read while a service is down or slow. */
export function watchProviders(
  ask: (step: OrderStepName) => Promise<OrderProvider | undefined>,
  clock: Clock,
): () => Promise<StepProviders> {
  const known: { [Step in OrderStepName]?: OrderProvider } = {}
  let askedMs = Number.NEGATIVE_INFINITY
  let first: Promise<unknown> | undefined
  const refresh = (): Promise<unknown> =>
    Promise.allSettled(
      orderSteps.map(async (step) => {
        const provider = await ask(step)
        if (provider !== undefined) known[step] = provider
      }),
    )
  return async () => {
    if (clock.monotonicMs() >= askedMs + refreshMs) {
      askedMs = clock.monotonicMs()
      const refreshed = refresh()
      first ??= Promise.race([refreshed, sleep(clock, firstAnswerMs)])
    }
    await first
    return known
  }
}
