/**
 * The load generator process. It reports its own CPU time and sending delay, so that a benchmark can tell
 * when the generator was the bottleneck.
 */
import type { Fault } from '../child.ts'
import { Bidders } from './bidders.ts'
import { Crowd } from './crowd.ts'
import { MarketMakers } from './market-makers.ts'
import type { Order } from './orders.ts'
import { Saleroom } from './saleroom.ts'
import { beginStrangers } from './strangers.ts'
import { Traders } from './traders.ts'
import { Watcher } from './watcher.ts'

const bidders = new Bidders()
const crowd = new Crowd()
const traders = new Traders()
const marketMakers = new MarketMakers()
const saleroom = new Saleroom()
let watcher: Watcher | undefined

async function follow(order: Order): Promise<object> {
  switch (order.order) {
    case 'connect':
      await bidders.connect(order)
      return {}
    case 'watch':
      watcher = await Watcher.open(order)
      return {}
    case 'bid':
      return await bidders.bid(order, watcher)
    case 'ends':
      if (watcher === undefined) throw new Error('nobody watches')
      return await watcher.ends(order.count)
    case 'traders':
      await traders.connect(order)
      return {}
    case 'trade':
      return await traders.trade(order)
    case 'clear':
      await traders.clear()
      return {}
    case 'quote':
      await marketMakers.quote(order)
      return {}
    case 'cancel':
      return await marketMakers.cancel()
    case 'strangers':
      await beginStrangers(order)
      return {}
    case 'seat':
      await saleroom.seat(order)
      return {}
    case 'lose':
      return await saleroom.lose(order)
    case 'gather':
      await crowd.gather(order)
      return {}
    case 'probe':
      crowd.probe(order.watchers)
      return {}
    case 'settle':
      return await crowd.settle()
    case 'count':
      return crowd.count()
  }
}

process.on('message', (order: Order) => {
  follow(order).then(
    (report) => process.send?.(report),
    (error: Error) => process.send?.({ fault: error.message } satisfies Fault),
  )
})
process.on('disconnect', () => process.exit(0))
process.send?.({})
