/** Sets up a sale with invoices and saved cards over HTTP, for the tests of card payments. */
import type { InvoiceBody } from '../../../protocol/office/billing/invoices.ts'
import { until } from '../until.ts'
import { type Json, testCards } from './account.ts'
import type { FakeStripe } from './fake-stripe.ts'

/** A POST if there is a body. Default token: the operator's. */
export type Ask = (path: string, body?: object, token?: string) => Promise<{ status: number; body: Json }>

export interface Buyer {
  readonly id: string
  readonly token: string
}

export async function openCardSale(ask: Ask, fake: FakeStripe, terms: object = {}) {
  const must = async (...request: Parameters<Ask>): Promise<Json> => {
    const { body, status } = await ask(...request)
    if (status >= 300) throw new Error(`${request[0]}: ${JSON.stringify(body)}`)
    return body
  }
  const { id } = await must('/sales', { title: 'Gala', ...terms })
  const path = `/sales/${id}`
  let lots = 0
  const read = async (invoice: { id: string }) => (await must(`/invoices/${invoice.id}`)) as InvoiceBody
  const sale = {
    id: id as string,
    path,
    must,
    read,
    async enter(): Promise<Buyer> {
      const buyer = (await must('/buyers', { name: 'Ann Lee' })) as Buyer
      await must(`${path}/paddle`, {}, buyer.token)
      return buyer
    },
    async saveCard({ token }: Buyer, number: string = testCards.works): Promise<Json> {
      fake.submitPage((await must(`${path}/card-setup`, {}, token))['url'], number)
      return await must(`${path}/card-check`, {}, token)
    },
    /** Returns the id of a new lot on which the buyer leads. */
    async bid({ token }: Buyer, amount = 5_000): Promise<string> {
      const lot = { lot: String(++lots), title: 'Basket', openingBid: amount, durationMs: 3_600_000 }
      const { id: auctionId } = await must(`${path}/lots`, lot)
      await must('/bids', { auctionId, amount }, token)
      return auctionId
    },
    async issue(buyer: Buyer): Promise<InvoiceBody> {
      return (await must(`${path}/invoices`, { bidderId: buyer.id }))['invoices'].at(-1)
    },
    /** A new buyer wins a lot and gets an invoice. */
    async sell({ amount, card }: { amount?: number; card?: string } = {}) {
      const buyer = await sale.enter()
      if (card !== undefined) await sale.saveCard(buyer, card)
      await must(`/auctions/${await sale.bid(buyer, amount)}/close`, {})
      return { ...(await sale.issue(buyer)), buyer }
    },
    async checkOut(invoice: { id: string; buyer: Buyer }): Promise<string> {
      return (await must(`/invoices/${invoice.id}/card-checkout`, {}, invoice.buyer.token))['url']
    },
    untilInvoice: (invoice: { id: string }, holds: (invoice: InvoiceBody) => boolean) =>
      until(String(holds), async () => holds(await read(invoice))),
    chargesOf: (invoice: { id: string }): Json[] =>
      fake.charges.filter(({ metadata }) => metadata.invoice_id === invoice.id),
  }
  return sale
}
