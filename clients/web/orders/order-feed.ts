/**
 * Polls after-sale orders while they are on screen, because their services send no events to the session.
 *
 * One request is in flight at a time, and none while the page is hidden. Polling slows down while nothing
 * changes. A deployment without after-sale services is asked only once.
 */
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { type HouseHttp, ProblemError } from '../../core/index.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'

const quickMs = 1_000
const slowMs = 15_000
/** The polling interval is the time since the last change divided by this number. */
const pausePart = 10

const housesWithout = new WeakSet<HouseHttp>()

export interface OrderListener {
  /** Called with the first response, and with each response that differs from the previous one. */
  readonly changed: (orders: readonly SaleOrderBody[]) => void
  /** Called if the deployment has no after-sale services, or does not show this order to the reader. */
  readonly absent?: () => void
  /** Called after a temporary failure. Polling continues. */
  readonly failed?: (sentence: string) => void
}

/** Polls a list of orders. Returns a function that stops polling. */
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

/** Polls one order. Returns a function that stops polling. */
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
      // A failure does not replace orders that are already shown.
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
