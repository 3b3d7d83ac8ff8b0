/** The state of one checkout desk: the search, the buyer being served, and where the keyboard focus belongs. */
import { batch, signal } from '@preact/signals'
import type { CheckoutBody, CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import type { TakenPayment } from './take-payment.ts'

interface Served {
  readonly buyer: CheckoutBuyerBody
  readonly currency: string
  /** Counts the buyers served, so that each one gets empty forms. */
  readonly visit: number
  readonly payment?: TakenPayment | undefined
}

const sumCharges = ({ invoices, uninvoiced }: CheckoutBuyerBody): number =>
  invoices.reduce((sum, { credited, total }) => sum + total - credited, uninvoiced.total)

export class CheckoutQueue {
  readonly query = signal('')
  /** Present while the cashier has to choose between several people. */
  readonly matches = signal<CheckoutBody | undefined>(undefined)
  readonly served = signal<Served | undefined>(undefined)
  /** A new object each time, so that the same target can be asked for twice. */
  readonly focus = signal<{ readonly on: 'search' | 'matches' | 'payment' }>({ on: 'search' })
  readonly #http: HouseHttp
  readonly #saleId: string
  #visits = 0
  #isAmountHeld = false

  constructor(http: HouseHttp, saleId: string) {
    this.#http = http
    this.#saleId = saleId
  }

  async search(): Promise<void> {
    const text = this.query.value.trim()
    if (text === '') return
    const found = await apiOf(this.#http).searchCheckout({ id: this.#saleId, query: { q: text } })
    const [first] = found.buyers
    if (first !== undefined && (found.buyers.length === 1 || String(first.paddle) === text))
      return this.#serve(first, found.currency)
    batch(() => {
      this.served.value = undefined
      this.matches.value = first && found
      this.focus.value = { on: first ? 'matches' : 'search' }
    })
    if (first === undefined) throw new InputError(t`Nobody in this sale matches.`)
  }

  /** Serves a buyer from a list. The list may be out of date, so the buyer is read again. */
  async choose(bidderId: string): Promise<void> {
    const { buyer, currency } = await this.#read(bidderId)
    this.#serve(buyer, currency)
  }

  async retake(bidderId: string): Promise<CheckoutBuyerBody> {
    const { buyer } = await this.#read(bidderId)
    // "Payment recorded" must not stay on the screen after that payment is undone.
    const isStale = this.served.value?.buyer.balance !== buyer.balance
    this.#update(bidderId, { buyer, ...(isStale && { payment: undefined }) })
    return buyer
  }

  /**
   * Takes over a live bill with the same balance, or with a return or an allowance. A payment or a higher total only causes a
   * warning, because this cashier may already be holding the amount on the screen.
   */
  follow(buyer: CheckoutBuyerBody): void {
    const shown = this.served.value?.buyer
    if (shown === undefined) return
    if (!this.#isAmountHeld && sumCharges(buyer) < sumCharges(shown))
      this.#update(buyer.bidderId, { buyer, payment: undefined })
    else if (buyer.balance === shown.balance) this.#update(buyer.bidderId, { buyer })
  }

  /** Call when the cashier fills in the payment. Not even a lower total then replaces what was typed. */
  holdAmount(): void {
    this.#isAmountHeld = true
  }

  /** After a full payment the focus returns to the search, while the change and the receipt stay in view. */
  showPayment(bidderId: string, payment: TakenPayment): void {
    this.#isAmountHeld = false
    if (this.#update(bidderId, { payment }))
      this.focus.value = { on: payment.left > 0 ? 'payment' : 'search' }
  }

  clear(): void {
    this.#show(undefined)
  }

  #serve(buyer: CheckoutBuyerBody, currency: string): void {
    this.#show({ buyer, currency, visit: ++this.#visits })
  }

  #show(served: Served | undefined): void {
    this.#isAmountHeld = false
    batch(() => {
      this.served.value = served
      this.matches.value = undefined
      this.query.value = ''
      this.focus.value = { on: served ? 'payment' : 'search' }
    })
  }

  async #read(bidderId: string): Promise<Pick<Served, 'buyer' | 'currency'>> {
    const { buyers, currency } = await apiOf(this.#http).searchCheckout({
      id: this.#saleId,
      query: { bidderId },
    })
    if (buyers[0] === undefined) throw new InputError(t`Nobody in this sale matches.`)
    return { buyer: buyers[0], currency }
  }

  /** Ignores a response that arrives after the cashier has moved on to another buyer. */
  #update(bidderId: string, changes: Partial<Served>): boolean {
    if (this.served.value?.buyer.bidderId !== bidderId) return false
    this.served.value = { ...this.served.value, ...changes }
    return true
  }
}
