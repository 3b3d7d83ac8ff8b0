/**
 * Meters measure the amounts that a staff act changes, for its audit event. An operation names its meter in `amounts`.
 *
 * Source: docs/internals/spec.md PERMIT9.
 */
import type { SaleId, SubjectId } from '../../../protocol/ids.ts'
import { compareSettings } from '../../../protocol/ledger/setting-changes.ts'
import type { HistoryEntry } from '../../../protocol/office/sale-staff.ts'
import type { AmountsKind, Effects } from '../../../protocol/operations/effects.ts'
import { reads, type SaleView } from '../../../state-cluster/engine.ts'
import type { Call } from '../http/route.ts'
import type { Fields } from './fields.ts'
import { idOf } from './guards.ts'

export type Figures = Readonly<Record<string, number>>

/** What an act did in one sale. Each part becomes one audit event. */
export interface ActPart {
  /** Default: the sale that the operation declares. */
  readonly home?: string
  readonly amounts: NonNullable<HistoryEntry['amounts']>
  /** The settings that changed. */
  readonly fields?: readonly string[]
}

/** Runs after the handler has succeeded. */
export type Reading = (response: Fields) => Promise<readonly ActPart[]>

/** Runs before the handler. Resolves with `undefined` if this request cannot change an amount. */
export type Meter = (call: Call, body: Fields) => Promise<Reading | undefined>

/** Runs around every staff act in a sale, whatever the operation declares. Resolves with what reads the act's changes. */
export type OwedMeter = (
  call: Call,
  homeId: string,
  effects: Effects,
) => Promise<(() => Promise<ActPart['amounts']>) | undefined>

export type Meters = Readonly<Record<AmountsKind, Meter>>

/** A missing figure counts as zero, except for a limit, whose absence means that there is none. */
export function listChanges(before: Figures, after: Figures): ActPart['amounts'] {
  return Object.keys({ ...before, ...after }).flatMap((name) => {
    const none = name === 'limit' ? undefined : 0
    const from = before[name] ?? none
    const to = after[name] ?? none
    return from === to || to === undefined
      ? []
      : [{ name, ...(from !== undefined && { before: from }), after: to }]
  })
}

/** A meter that measures the same figures before and after the handler. Only the second time has a response. */
export const compare =
  (measure: (call: Call, body: Fields, response?: Fields) => Promise<Figures>) =>
  async (call: Call, body: Fields): Promise<Reading> => {
    const before = await measure(call, body)
    return async (response) => [{ amounts: listChanges(before, await measure(call, body, response)) }]
  }

/** A meter that reads the same settings before and after the handler. Only the second time has a response. */
export const watchSettings =
  (read: (call: Call, body: Fields, response?: Fields) => Promise<object>) =>
  async (call: Call, body: Fields): Promise<Reading> => {
    const before = await read(call, body)
    return async (response) => [compareSettings(before, await read(call, body, response))]
  }

type Bands = readonly { readonly from: number; readonly basisPoints: number }[]

/** For example: `premiumRate`, `premiumFrom2`, `premiumRate2`. */
export const measureBands = (name: string, bands: Bands): Figures =>
  Object.fromEntries(
    bands.flatMap(({ basisPoints, from }, at) =>
      at === 0
        ? [[`${name}Rate`, basisPoints]]
        : [
            [`${name}From${at + 1}`, from],
            [`${name}Rate${at + 1}`, basisPoints],
          ],
    ),
  )

/** For example: `classTaxRate1` for the first charge class. */
const measureClasses = (classes: NonNullable<SaleView['terms']['charges']['classes']>): Figures =>
  Object.fromEntries(
    classes.flatMap((one, at) => [
      [`classTaxRate${at + 1}`, one.hammerTaxBasisPoints],
      [`classPremiumTaxRate${at + 1}`, one.premiumTaxBasisPoints],
      [`classCommissionTaxRate${at + 1}`, one.commissionTaxBasisPoints],
    ]),
  )

const measureCharges = (charges: SaleView['terms']['charges']): Figures => ({
  ...measureBands('premium', charges.premium),
  taxRate: charges.taxBasisPoints,
  fee: charges.feePerLot,
  commissionTaxRate: charges.commissionTaxBasisPoints ?? 0,
  ...measureClasses(charges.classes ?? []),
})

/** The numbers of the charges have their own names, and the size of a picture is no setting. So both are compared as texts. */
const listSaleSettings = ({ charges, coverPicture, ...others }: SaleView['terms']): object => ({
  ...others,
  charges: JSON.stringify(charges),
  coverPicture: JSON.stringify(coverPicture),
})

export const engineMeters = {
  async charges(call): Promise<Reading> {
    const readTerms = async () =>
      (await call.cluster.read(reads.sale, { saleId: idOf(call) as SaleId }))?.terms
    const before = await readTerms()

    return async () => {
      const after = await readTerms()
      if (before === undefined || after === undefined) return []

      const { amounts, fields } = compareSettings(listSaleSettings(before), listSaleSettings(after))
      const charges = listChanges(measureCharges(before.charges), measureCharges(after.charges))
      return [{ fields, amounts: [...charges, ...amounts] }]
    }
  },
  paddle: compare(async (call, body) => {
    const paddle = { saleId: idOf(call) as SaleId, bidderId: body['bidderId'] as SubjectId }
    const { deposit = 0, limit } = (await call.cluster.read(reads.paddle, paddle)) ?? {}
    return { deposit, ...(limit !== undefined && { limit }) }
  }),
} satisfies Partial<Meters>
