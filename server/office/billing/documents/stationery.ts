/** The parts that all documents share: the organisation, the language, and the formats of amounts and dates. */
import type { Sheet, Total } from '../../../../lib/pdf/index.ts'
import type { IssuerBody, RecipientBody } from '../../../../protocol/office/billing/invoices.ts'
import { formatPercent, type PremiumBand } from '../../../../protocol/sales/charges.ts'
import { createAmountFormat, createDateFormat } from '../../../../protocol/values/local-formats.ts'
import { type Language, type Words, wordsByLanguage } from './words.ts'

/** Sums are big integers, because a column can pass 2^53 even if the total with its discounts does not. */
type Amount = number | bigint

export const sum = (amounts: readonly Amount[]): bigint =>
  amounts.reduce((total: bigint, amount) => total + BigInt(amount), 0n)

export class Stationery {
  readonly language: Language
  readonly words: Words
  readonly issuer: IssuerBody
  readonly currency: string
  readonly nowMs: number
  /** Formats an amount without its currency. */
  readonly formatAmount: (amount: Amount) => string
  /** In the organisation's time zone, with the month as a word, so that nobody mistakes it for the day. */
  readonly formatDate: (atMs: number) => string
  readonly formatMoment: (atMs: number) => string

  constructor(issuer: IssuerBody, currency: string, language: Language, nowMs: number) {
    const { timeZone = 'UTC' } = issuer
    this.language = language
    this.words = wordsByLanguage[language]
    this.issuer = issuer
    this.currency = currency
    this.nowMs = nowMs
    this.formatAmount = createAmountFormat(currency, language, 'decimal')
    // English puts the month first only in the Americas. UTC says nothing about the place.
    const locale =
      language === 'en' && !/^(America|US|Canada)\/|Honolulu|UTC/.test(timeZone) ? 'en-GB' : language
    this.formatDate = createDateFormat(timeZone, locale, { dateStyle: 'medium' })
    this.formatMoment = createDateFormat(timeZone, locale, { dateStyle: 'medium', timeStyle: 'short' })
  }

  get letterhead(): Sheet['issuer'] {
    const { name = '', address, email, taxId } = this.issuer
    return { name, details: [address, email, taxId && this.words.taxId(taxId)] }
  }

  /** A person whose details are unknown or erased is named by account. */
  address(label: string, id: string, person: RecipientBody): NonNullable<Sheet['recipient']> {
    const { name, postalAddress, email, phone, taxId } = person
    const details = [postalAddress, email, phone, taxId && this.words.taxId(taxId)]
    return { label, name: name || this.words.account(id), details }
  }

  formatRate(basisPoints: number): string {
    const percent = formatPercent(basisPoints)
    return this.language === 'es' ? `${percent.replace('.', ',')}\u00a0%` : `${percent}%`
  }

  /** As `25%, 20% above 1,000.00`. */
  formatBands(bands: readonly PremiumBand[]): string {
    const texts = bands.map(({ basisPoints, from }) =>
      from === 0
        ? this.formatRate(basisPoints)
        : this.words.above(this.formatRate(basisPoints), this.formatAmount(from)),
    )
    return texts.join(', ') || this.formatRate(0)
  }

  subtotal(label: string, amount: Amount): Total {
    return { label, amount: this.formatAmount(amount) }
  }

  total(label: string, amount: Amount): Total {
    return { label, amount: `${this.formatAmount(amount)}\u00a0${this.currency}`, isStrong: true }
  }
}
