/** The defaults of the terms that limit one guest, and the donation that covers a card fee. This file does not import zod. */
import { type Amount, digitsOf } from '../money.ts'

/**
 * Currencies by the power of ten that is nearest to their units per US dollar. Any other counts as 1.
 * The state machine's results depend on this table, so a change needs a numbered feature.
 */
const unitsPerDollar: readonly (readonly [number, string])[] = [
  [
    10,
    'AED BOB BRL BWP CNY CZK DKK ERN GHS GTQ HKD HNL ILS LSL LYD MAD MDL MOP MVR MXN MYR NAD NOK PEN PGK PLN QAR RON SAR SBD SCR SEK SLE SZL TJS TMT TTD ZAR ZMW ZWG',
  ],
  [
    100,
    'AFN ALL BDT BTN CUP CVE DJF DOP DZD EGP ETB GMD GYD HTG INR ISK JMD JPY KES KGS LKR LRD MKD MRU MUR MZN NIO NPR PHP PKR RSD RUB SRD THB TRY TWD UAH UYU VES VUV XPF YER',
  ],
  [1_000, 'AMD AOA ARS BIF CDF CLP CRC HUF IQD KMF KRW KZT MMK MWK NGN RWF SDG SOS TZS XAF XOF'],
  [10_000, 'COP GNF IDR KHR LAK MGA MNT PYG SSP SYP UGX UZS VND'],
  [100_000, 'IRR LBP'],
]

/** Roughly one US dollar, in minor units. */
const estimateDollar = (currency: string): Amount =>
  (unitsPerDollar.find(([, codes]) => codes.includes(currency))?.[0] ?? 1) * 10 ** digitsOf(currency)

/** The most that a guest pledges in all, or bids on one lot, without the staff's consent. */
export const findPlausibleAmount = (sale: {
  readonly currency: string
  readonly plausibleAmount?: Amount
}): Amount => sale.plausibleAmount ?? 10_000 * estimateDollar(sale.currency)

/** The highest value of `selfPaddlesFrom`, which leaves enough numbers above it. */
export const selfPaddlesFromMax = 100_000
/** The text that tells guests where to collect their lots. */
export const collectionLengthMax = 500
/** The card fee that a guest may cover, in basis points. */
export const cardFeeBasisPointsMax = 1_000

export interface CardFee {
  readonly basisPoints: number
  readonly fixed: Amount
}

export const findCardFee = (sale: { readonly currency: string; readonly cardFee?: CardFee }): CardFee =>
  sale.cardFee ?? { basisPoints: 290, fixed: Math.floor((3 * estimateDollar(sale.currency)) / 10) }

/** The donation that leaves `owed` after the provider has taken its fee from the whole payment. Rounded half up. */
export function computeFeeCover(owed: Amount, { basisPoints, fixed }: CardFee): Amount {
  return fixed + Math.round(((owed + fixed) * basisPoints) / (10_000 - basisPoints))
}

/** Identifies that donation among a guest's lines. */
export const feeCoverDescription = 'Donation to cover the card fee'
