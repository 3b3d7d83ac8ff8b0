/**
 * Orders after a sale, asked for again as long as somebody looks at them.
 *
 * No event of a session tells of them: their services are no part of an auction.
 * Invariant: one question is under way at a time, none while the page is hidden, and none after `leave`. The longer nothing
 * changes, the rarer it is asked. A house that runs without orders is asked once.
 */
import type { SaleOrderBody } from '../../../protocol/after-sale.ts'
import { type HouseHttp, ProblemError } from '../../core/index.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'

const quickMs = 1_000
const slowMs = 15_000
/** A pause is this part of the time in which nothing changed. */
const pausePart = 10

const housesWithout = new WeakSet<HouseHttp>()

export interface OrderListener {
  /** Called with the first answer, and whenever it differs from the last one. */
  readonly changed: (orders: readonly SaleOrderBody[]) => void
  /** There is none: the house runs without orders, or does not show this one. */
  readonly absent?: () => void
  /** It cannot be answered now, and is asked again. */
  readonly failed?: (sentence: string) => void
}

/** Those of a list. Returns how to stop. */
export function followOrders(
  { http }: LotApp,
  query: Parameters<HouseHttp['saleOrders']>[0],
  listener: OrderListener,
): () => void {
  if (housesWithout.has(http)) {
    listener.absent?.()
    return () => undefined
  }
  const absent = (): void => {
    housesWithout.add(http)
    listener.absent?.()
  }
  return follow(async () => (await http.saleOrders(query)).orders, { ...listener, absent })
}

/** One by its id. Returns how to stop. */
export function followOrder({ http }: LotApp, id: string, listener: OrderListener): () => void {
  return follow(async () => [await http.saleOrder(id)], listener)
}

function follow(ask: () => Promise<readonly SaleOrderBody[]>, listener: OrderListener): () => void {
  const ending = new AbortController()
  const { signal } = ending
  let drawn = ''
  let changedMs = performance.now()
  let timer = 0
  let isAsking = false

  async function look(): Promise<void> {
    window.clearTimeout(timer)
    if (isAsking || document.hidden) return
    isAsking = true
    try {
      const orders = await ask()
      if (signal.aborted) return
      const state = JSON.stringify(orders)
      if (state !== drawn) {
        drawn = state
        changedMs = performance.now()
        listener.changed(orders)
      }
    } catch (error) {
      const sentence = sentenceFor(error)
      if (signal.aborted) return
      if (error instanceof ProblemError && error.problem.code === 'not_found') {
        stop()
        return listener.absent?.()
      }
      // What is shown stays.
      if (drawn === '') listener.failed?.(sentence)
    } finally {
      isAsking = false
    }
    const pauseMs = (performance.now() - changedMs) / pausePart
    timer = window.setTimeout(() => void look(), Math.min(slowMs, Math.max(quickMs, pauseMs)))
  }

  function stop(): void {
    ending.abort()
    window.clearTimeout(timer)
  }

  document.addEventListener('visibilitychange', () => void look(), { signal })
  void look()
  return stop
}
