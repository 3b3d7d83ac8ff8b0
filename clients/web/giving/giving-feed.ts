/** What a sale asks for, what it has raised, and the guest's own pledges. The server pushes the changes. */

import { signal } from '@preact/signals'
import type { GivingBody, PledgeBody } from '../../../protocol/office/billing/giving.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/index.ts'
import type { LotApp } from '../base/app.ts'
import { ifMissing } from '../base/buyer-panels.ts'
import { followLive } from '../base/follow-live.ts'
import { type Share, share } from '../base/shared.ts'

const readGiving = async (http: HouseHttp, saleId: string): Promise<GivingBody | null> =>
  (await callRoute(http, 'GET /sales/:id/giving', { id: saleId }).catch(ifMissing)) ?? null

async function readPledges(
  http: HouseHttp,
  { identity }: LotApp,
  saleId: string,
): Promise<readonly PledgeBody[]> {
  const giving = await readGiving(http, saleId)
  const isAsking = giving !== null && (giving.donations || giving.appeals.length + giving.items.length > 0)
  if (!isAsking || !identity?.roles.includes('bidder')) return []

  const own = { bidderId: identity.id }
  const [{ donations }, items] = await Promise.all([
    callRoute(http, 'GET /sales/:id/donations', { id: saleId, query: own }),
    giving.items.length > 0
      ? callRoute(http, 'GET /sales/:id/item-orders', { id: saleId, query: own })
      : undefined,
  ])
  return [...donations, ...(items?.orders ?? [])].filter(({ status }) => status !== 'cancelled')
}

class GivingFeed {
  readonly giving = signal<GivingBody | null>(null)
  /** Known only if the sale has a goal. */
  readonly raised = signal<number | undefined>(undefined)
  readonly pledges = signal<readonly PledgeBody[]>([])
  readonly #ends: readonly (() => void)[]
  #stopRaised: (() => void) | undefined

  constructor(app: LotApp, saleId: string) {
    const showGiving = (giving: GivingBody | null): void => {
      this.giving.value = giving
      if (giving?.goal === undefined) return
      // The only route with this total also lists lots, which is too much to push to a whole room after each bid.
      this.#stopRaised ??= app.session.listen('raised', saleId, (progress) => {
        this.raised.value = progress?.raised
      })
    }
    const showPledges = (pledges: readonly PledgeBody[]): void => {
      this.pledges.value = pledges
    }
    this.#ends = [
      followLive(app, (http) => readGiving(http, saleId), showGiving),
      followLive(app, (http) => readPledges(http, app, saleId), showPledges),
    ]
  }

  leave(): void {
    this.#stopRaised?.()
    for (const end of this.#ends) end()
  }
}

export const shareGiving = (app: LotApp, saleId: string): Share<GivingFeed> =>
  share(app.session, `giving/${saleId}`, () => new GivingFeed(app, saleId))
