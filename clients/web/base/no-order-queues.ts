/** Takes the place of the client's order-queues.ts in the pages' build (vite.config.ts). Pages send their orders over HTTP. */
import type * as queues from '../../core/connection/order-queues.ts'

type Queues = Pick<queues.OrderQueues, keyof queues.OrderQueues>

export class OrderQueues implements Queues {
  readonly size = 0
  readonly add: Queues['add'] = () => Promise.reject(new Error('pages use `placeOrder`, not `Session.trade`'))
  readonly endProtections: Queues['endProtections'] = () => undefined
  readonly resend: Queues['resend'] = () => undefined
  readonly answered: Queues['answered'] = () => false
  readonly failed: Queues['failed'] = () => false
  readonly close: Queues['close'] = () => undefined
}
