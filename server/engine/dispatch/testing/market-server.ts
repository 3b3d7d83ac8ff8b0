/** The server of the marketplace's access table. It has a platform fee, so `seller` is an independent seller. */
import { AccessServer, type Caller, type Sent } from './access-server.ts'
import { lotTerms, Scene } from './scene.ts'

export const stages = ['unsold', 'sold', 'paid'] as const
export type Stage = (typeof stages)[number]

export class MarketServer extends AccessServer {
  /** The one after-sale order. */
  order: object = {}
  /** Under a fee, only the seller has statements. */
  outsideConsignorId = ''
  #sellerCount = 0

  /** Registration is closed, as the guide says. Otherwise anybody could create a person, without a token. */
  override async start(): Promise<void> {
    await super.start({ registrationOpen: false })
    this.outsideConsignorId = this.consignorId
    await this.arrange('operator', '/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
    for (const caller of ['buyer', 'rival', 'outsider'] as const)
      await this.arrange(caller, '/buyers', { name: caller })
  }

  /** An operator enters the records that the seller may not. */
  override arrange(caller: Caller, path: string, body?: object): Promise<Sent['body']> {
    const arranged = super.arrange(caller, path, body)
    return caller === 'seller' ? arranged.catch(() => super.arrange('operator', path, body)) : arranged
  }

  /** Each scene has a new seller, whose share of the deployment is unused. */
  openScene(stage: Stage, isReverse = false): Scene {
    this.sellerId = `seller-${++this.#sellerCount}`
    this.forgetTokens('seller', 'namesake')
    return new Scene(this, {
      hasBid: true,
      prepareSale: (saleId) => this.#advanceSale(saleId, stage),
      ...(isReverse && { prepareReverse: (auctionId: string) => this.#advanceReverse(auctionId, stage) }),
    })
  }

  protected override listVouched(): readonly Caller[] {
    return []
  }

  protected override describeOrder(): object {
    return { ...super.describeOrder(), ...this.order }
  }

  /** Sells one lot to the rival, and has it paid, as far as the stage goes. */
  async #advanceSale(saleId: string, stage: Stage): Promise<void> {
    if (stage === 'unsold') return
    const { id: auctionId } = await this.arrange('seller', `/sales/${saleId}/lots`, { ...lotTerms, lot: '7' })
    await this.arrange('rival', '/bids', { auctionId, amount: 1_000 })
    await this.arrange('seller', `/auctions/${auctionId}/close`, {})
    if (stage === 'sold') return
    await this.arrange('seller', `/sales/${saleId}/invoices`, {})
    await this.arrange('operator', `/sales/${saleId}/payments`, {
      bidderId: 'rival',
      amount: 1_000,
      method: 'cash',
    })
  }

  async #advanceReverse(auctionId: string, stage: Stage): Promise<void> {
    if (stage === 'unsold') return
    await this.arrange('seller', `/auctions/${auctionId}/close`, {})
    if (stage === 'sold') return
    const [{ id }] = (await this.arrange('operator', `/auctions/${auctionId}/invoices`))['invoices'] as [
      { id: string },
    ]
    await this.arrange('operator', `/invoices/${id}/payments`, { amount: 1_000, method: 'transfer' })
  }
}
