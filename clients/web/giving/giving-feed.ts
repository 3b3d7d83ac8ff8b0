/** What a sale asks for, what it has raised, and the guest's own pledges. The server pushes the changes. */
import { signal } from '@preact/signals'
import type { GivingBody, PledgeBody } from '../../../protocol/office/billing/giving.ts'
import { getGiving, listDonations, listItemOrders } from '../../core/billing/giving.ts'
import { type LotApp, sentenceFor } from '../base/app.ts'
import { onOwnChange, Rereading } from '../base/rereading.ts'
import { type Share, share } from '../base/shared.ts'

class GivingFeed {
  readonly giving = signal<GivingBody | null>(null)
  /** Known only if the sale has a goal. */
  readonly raised = signal<number | undefined>(undefined)
  readonly pledges = signal<readonly PledgeBody[]>([])
  readonly #app: LotApp
  readonly #saleId: string
  readonly #reading = new Rereading(() => this.#readPledges())
  readonly #stopGiving: () => void
  #stopRaised: (() => void) | undefined
  #stopPledges: (() => void) | undefined
  #stopInvoices: (() => void) | undefined
  #hasLeft = false

  constructor(app: LotApp, saleId: string) {
    this.#app = app
    this.#saleId = saleId
    this.#stopGiving = app.session.listen('giving', saleId, (giving) => this.#learn(giving))
  }

  /** Shows the guest's own pledge without waiting for the next push. */
  readonly reload = async (): Promise<void> => {
    this.#reading.request()
    await getGiving(this.#app.http, this.#saleId).then((giving) => this.#learn(giving), sentenceFor)
  }

  leave(): void {
    this.#hasLeft = true
    this.#reading.stop()
    for (const stop of [this.#stopGiving, this.#stopRaised, this.#stopPledges, this.#stopInvoices]) stop?.()
  }

  #learn(giving: GivingBody | null): void {
    const { identity, session } = this.#app
    this.giving.value = giving
    if (giving?.goal !== undefined)
      this.#stopRaised ??= session.listen('raised', this.#saleId, (progress) => {
        this.raised.value = progress?.raised
      })
    const isAsking = giving !== null && (giving.donations || giving.appeals.length + giving.items.length > 0)
    if (!isAsking || !identity?.roles.includes('bidder') || this.#stopPledges !== undefined) return
    this.#stopPledges = onOwnChange(session, 'holdings', identity.id, this.#reading.request)
    this.#reading.request()
  }

  async #readPledges(): Promise<void> {
    const { http, identity, session } = this.#app
    if (identity === undefined) return
    const own = { bidderId: identity.id }
    const [{ donations }, items] = await Promise.all([
      listDonations(http, this.#saleId, own),
      this.giving.peek()?.items.length ? listItemOrders(http, this.#saleId, own) : undefined,
    ])
    this.pledges.value = [...donations, ...(items?.orders ?? [])].filter(
      ({ status }) => status !== 'cancelled',
    )
    // Each pledge links to its invoice, and `holdings` does not report new invoices.
    if (this.pledges.peek().length > 0 && !this.#hasLeft)
      this.#stopInvoices ??= session.listen('account', identity.id, this.#reading.request)
  }
}

export const shareGiving = (app: LotApp, saleId: string): Share<GivingFeed> =>
  share(app.session, `giving/${saleId}`, () => new GivingFeed(app, saleId))
