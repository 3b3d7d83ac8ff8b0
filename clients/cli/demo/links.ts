/** Leads from the demo's text to the parts of the product that its sales do not show. */
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import { demoBookId } from '../../../protocol/sales/demo.ts'
import { type HouseHttp, ProblemError } from '../../core/index.ts'
import { type Io, printLine } from '../io.ts'
import { refusable } from './bidders.ts'

const pollMs = 2_000

/** Resolves once a lot has an order, or the demo has ended. */
export async function printOtherLinks(
  operator: HouseHttp,
  { isDemoHouse, url }: { readonly url: string; readonly isDemoHouse: boolean },
  io: Io,
  signal: AbortSignal,
): Promise<void> {
  const invitation = isDemoHouse ? '. Register, and trade with play money' : ''
  printLine(
    io,
    `Two traders buy and sell silver in an order book${invitation}:\n  ${url}/#/book/${demoBookId}`,
  )
  printLine(
    io,
    `Sign in to the office, and download a report of today's sales or trades:\n  ${url}/#/reports`,
  )

  const readLatest = () => operator.saleOrders({ limit: 1 })
  const hasOrders = await readLatest().then(
    () => true,
    (error: unknown) => !(error instanceof ProblemError && error.problem.code === 'not_found'),
  )
  if (!hasOrders) {
    printLine(io, 'To follow sold lots through payment and delivery, start the server with --after-sale.')
    return
  }

  // The list of orders is empty until a lot is sold, so its link waits too.
  printLine(io, 'Each sold lot gets an after-sale order. A link follows when the first lot is sold.')
  while (!signal.aborted) {
    const order = (await refusable(readLatest()))?.orders[0]
    if (order !== undefined) {
      printLine(
        io,
        `A lot is sold. Sign in to the office, and follow its order:\n  ${url}/#/order/${order.id}`,
      )
      printLine(io, `The office lists all orders:\n  ${url}/#/office/orders`)
      return
    }
    await sleep(systemClock, pollMs, signal)
  }
}
