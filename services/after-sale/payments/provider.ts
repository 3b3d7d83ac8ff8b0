/** The interface between the payments service and whoever moves money, and its implementation for the generic providers. */
import type { OrderProvider } from '../../../protocol/office/after-sale.ts'
import type { Attempt, Card, Keyed, OrderAccounting, RefundOutcome } from '../books/books.ts'
import type { Party, Reply, Request } from '../kit/party.ts'
import type { Order } from '../schema/events.ts'

export interface ChargeOutcome {
  /**
   * `pending`: the provider has the request and has not decided. `unknown`: it may not even have the request.
   * `in_doubt`: it responded with an error that leaves the outcome open.
   */
  readonly status: 'paid' | 'pending' | 'unknown' | 'in_doubt' | 'declined' | 'needs_buyer' | 'no_card'
  readonly reference?: string | undefined
  readonly reason?: string | undefined
  /** Default: what was asked for. */
  readonly amount?: number
  readonly livemode?: boolean
}

export interface Transfer extends Partial<Keyed> {
  readonly amount: number
}

export interface PaymentProvider {
  readonly name: Exclude<OrderProvider, 'staff'>
  /** Only Stripe has these. A card problem is then not final, and a refund can be partial. */
  readonly cards?: {
    /** Prefers the paddle's card, unless it was saved in Stripe's other mode. */
    findCard(order: Order, saved?: Card): Promise<Card | undefined>
    /** Finds what this attempt has created. Without one, it finds a charge that the books know nothing of. */
    findCharge(request: Request, attempt?: Attempt): Promise<ChargeOutcome | undefined>
    readAmount(reference: string): Promise<number | undefined>
    /** Reports what a restore has forgotten. Resolves to false while a bank has not decided a payment that may be for this order. */
    searchAfterRestore(order: Order, timeline: string, books: OrderAccounting): Promise<boolean>
  }
  charge(request: Request, charge: Transfer & { readonly card?: Card | undefined }): Promise<ChargeOutcome>
  /** Resolves with undefined if the outcome is unknown. */
  refund(request: Request, refund: Transfer): Promise<RefundOutcome | undefined>
}

/** Stops a process that resumes from a pause from acting on an old decision, which another process may have reversed. */
export function fenceProvider(provider: PaymentProvider, isHeld: () => boolean): PaymentProvider {
  return {
    ...provider,
    charge: async (request, charge) => (isHeld() ? provider.charge(request, charge) : { status: 'unknown' }),
    refund: async (request, refund) => (isHeld() ? provider.refund(request, refund) : undefined),
  }
}

/** A generic provider recognises a repeat by the order's own key, so the keys of the books are not used. */
export function wrapParty(name: 'http' | 'simulated', party: Party): PaymentProvider {
  const ask = async ({ facts, key, orderId, state }: Request, total: number): Promise<Reply | undefined> => {
    const { earlierOrderIds: _, ...order } = facts.order as Order
    const { paymentId, reason } = facts
    const given = state === 'taking' ? {} : { ...(paymentId && { paymentId }), ...(reason && { reason }) }
    return (await party.ask([{ key, orderId, state, facts: { order: { ...order, total }, ...given } }]))[0]
  }
  return {
    name,
    async charge(request, { amount }) {
      const reply = await ask(request, amount)
      if (reply?.answer === 'done') return { status: 'paid', reference: reply.facts.paymentId || undefined }
      return reply?.answer === 'refused'
        ? { status: 'declined', reason: reply.reason }
        : { status: 'unknown' }
    },
    async refund(request, { amount }) {
      const reply = await ask(request, amount)
      if (reply?.answer === 'done')
        return { status: 'succeeded', amount, reference: reply.facts.refundId || undefined }
      return reply?.answer === 'refused' ? { status: 'failed', amount, reason: reply.reason } : undefined
    },
  }
}
