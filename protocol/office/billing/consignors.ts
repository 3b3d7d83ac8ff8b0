/**
 * Schemas of consignors, their statements, expenses and payouts, and the settlement of a sale.
 *
 * Source: docs/reference/billing.md, "Consignors".
 */

import { z } from 'zod'
import { askedLotsMax, nameLengthMax } from '../../limits.ts'
import { amountMax } from '../../money.ts'
import { basisPointsMax, premiumBandsMax } from '../../sales/charges.ts'
import { contactFields } from '../../values/contact-fields.ts'
import {
  amount,
  auctionId,
  count,
  currency,
  instantMs,
  integer,
  line,
  list,
  saleId,
  subjectId,
  taxRate,
} from '../../values/fields.ts'
import { paymentStates } from './invoice-terms.ts'
import { dayOfMoney, writeOffRequest } from './invoices.ts'
import { otherDebts } from './other-debts.ts'

/** Characters in a consignor's code. */
export const consignorCodeLengthMax = 32
/** Characters in the description of an expense or the reference of a payout. */
export const statementTextLengthMax = 200

export const payoutMethods = ['transfer', 'cheque', 'cash', 'card'] as const
export type PayoutMethod = (typeof payoutMethods)[number]

const signedAmount = integer(-amountMax, amountMax, 'minor units')
const positiveAmount = integer(1, amountMax, 'minor units')

const band = z.strictObject(
  { from: amount, basisPoints: integer(0, basisPointsMax, 'hundredths of a percent') },
  { error: 'must be {from, basisPoints}' },
)

const commission = z.strictObject(
  {
    bands: z
      .array(band, { error: 'must be an array of {from, basisPoints}' })
      .max(premiumBandsMax, { error: `must have at most ${premiumBandsMax} bands` })
      .refine(
        (bands) => bands.every(({ from }, at) => (at === 0 ? from === 0 : from > (bands[at - 1]?.from ?? 0))),
        {
          error: 'must start at 0 and rise strictly',
        },
      )
      .readonly()
      .describe('Each rate applies to the part of the price up to the next band. One band is a flat rate'),
    minimum: amount
      .exactOptional()
      .describe('The least commission on a sold lot, but never more than its price'),
  },
  { error: 'must be {bands, minimum?}' },
)
export type Commission = z.infer<typeof commission>

export const consignorBody = z.strictObject({
  id: subjectId,
  name: z.string(),
  email: z.string().exactOptional(),
  phone: z.string().exactOptional(),
  postalAddress: z.string().exactOptional(),
  code: z
    .string()
    .exactOptional()
    .describe("A short name that a lot's `consignor` field may use instead of the name"),
  commission,
  mergedInto: subjectId
    .exactOptional()
    .describe('Only in the list: the listed consignor who is the same person, after a merge'),
})
export type ConsignorBody = z.infer<typeof consignorBody>

/** Part of the problem `consignor_has_lots`. */
export const consignedLotBody = z.strictObject({
  auctionId,
  lot: z.string().exactOptional().describe('Absent for an auction outside a sale'),
  saleTitle: z.string().describe('The title of the sale, or of an auction outside a sale'),
  text: z.string().describe("The lot's `consignor` field"),
  isSold: z.boolean(),
})
export type ConsignedLotBody = z.infer<typeof consignedLotBody>

/** 200 of GET /consignors, sorted by name. */
export const consignorsBody = z.strictObject({
  consignors: list(consignorBody),
  refusesNew: z.literal(true).exactOptional().describe("The caller's jobs do not let them add a consignor"),
})
export type ConsignorsBody = z.infer<typeof consignorsBody>

const chargedTax = z.strictObject({ basisPoints: z.number(), amount }).exactOptional()

const revision = z.strictObject({
  version: count.describe('2 for the first revision'),
  previousAt: instantMs.describe('When the previous version was settled or sent'),
  previousDue: signedAmount,
  changes: list(
    z.strictObject({
      kind: z.enum(['lot', 'expense']),
      lot: z.string().exactOptional(),
      description: z.string(),
      before: signedAmount,
      after: signedAmount,
    }),
  ).describe('What each changed lot or expense added to `due`, after commission and tax'),
})

const statementLot = z.strictObject({
  auctionId,
  lot: z.string().exactOptional(),
  title: z.string(),
  status: z.enum(['sold', 'unsold']),
  purchaseId: z.string().exactOptional().describe('A lot of several units has one row for each purchase'),
  quantity: count.exactOptional().describe('Present if `price` is for several units'),
  price: amount.describe('The hammer price, or 0 if the lot is unsold'),
  commission: amount,
  terms: commission
    .exactOptional()
    .describe('The terms under which this lot was sold, or to which it was repriced'),
  commissionByTerms: amount
    .exactOptional()
    .describe(
      'What `terms` give, if `commission` differs. A correction before release 0.13.0 could apply later terms',
    ),
  namesOther: z
    .literal(true)
    .exactOptional()
    .describe(
      "The lot's field `consignor` names somebody else, who got this code or name before release 0.13.0",
    ),
  tax: chargedTax.describe('On the commission'),
  isMarginScheme: z
    .literal(true)
    .exactOptional()
    .describe('The commission includes tax that must not be shown'),
  isPaid: z.boolean().describe('Whether the buyer has paid for it in full'),
  payment: z.enum(paymentStates).exactOptional().describe('For a sold lot: whether it is paid, or why not'),
  outcome: z
    .enum(['withdrawn', 'returned', 'carried'])
    .exactOptional()
    .describe('For an unsold lot that was withdrawn, went back to its owner, or moved to another sale'),
  isPending: z.literal(true).exactOptional().describe('For an unsold lot whose bidding has not ended'),
})
export type StatementLot = z.infer<typeof statementLot>

const recorded = { id: z.string(), by: subjectId, at: instantMs }

const expenseBody = z.strictObject({ ...recorded, description: z.string(), amount, tax: chargedTax })
export type ExpenseBody = z.infer<typeof expenseBody>

const payoutBody = z.strictObject({
  ...recorded,
  kind: z.enum(['payout', 'repayment']).describe('A repayment is money that the consignor paid back'),
  amount,
  method: z.enum([...payoutMethods, 'set_off']),
  reference: z.string(),
  paidOn: z.string().exactOptional().describe('The date that staff gave. Otherwise it is that of `at`'),
})
export type PayoutBody = z.infer<typeof payoutBody>

export const statementBody = z.strictObject({
  saleId,
  saleTitle: z.string(),
  number: z.string().exactOptional().describe('Given at the first settlement, such as ST-000001'),
  revision: revision.exactOptional().describe('Present if a different version was settled or sent before'),
  consignorId: subjectId,
  name: z.string().describe('Empty if the person was erased'),
  email: z.string().exactOptional(),
  phone: z.string().exactOptional(),
  postalAddress: z.string().exactOptional(),
  code: z.string().exactOptional(),
  currency,
  terms: commission
    .exactOptional()
    .describe('The terms that applied to the latest sold lot, or else the current ones'),
  repricing: z
    .strictObject({ terms: commission, commission: amount })
    .exactOptional()
    .describe(
      "The consignor's current terms and the total commission under them, if `repriceSaleId` would change a lot",
    ),
  lots: list(statementLot),
  expenses: list(expenseBody),
  payouts: list(payoutBody),
  sold: amount.describe('The sum of the hammer prices'),
  commission: amount,
  expenseTotal: amount,
  tax: amount.exactOptional().describe('On commission and expenses. Absent if there is none'),
  due: signedAmount.describe('sold − commission − expenseTotal − tax'),
  paidOut: signedAmount.describe('Payouts less repayments'),
  writtenOff: amount.exactOptional().describe("The consignor's debt that the house no longer expects"),
  balance: signedAmount.describe(
    'due − paidOut + writtenOff. Negative if the consignor owes money, as after a return',
  ),
  otherDebts,
  settledAt: instantMs.exactOptional().describe('When the latest commitment was written to the ledger'),
  isChanged: z
    .boolean()
    .exactOptional()
    .describe('True if the statement has changed since `settledAt`, so that the sale must be settled again'),
})
export type StatementBody = z.infer<typeof statementBody>

/** 201 of POST /sales/:id/statements/:consignorId/payouts. */
export const payoutRecordedBody = statementBody.extend({
  payout: payoutBody,
  repeated: z
    .literal(true)
    .exactOptional()
    .describe('It was recorded before, and this request added nothing'),
})
export type PayoutRecordedBody = z.infer<typeof payoutRecordedBody>

const unmatchedBody = z.strictObject({
  text: z.string().describe("The lots' `consignor` field"),
  lots: list(z.string()).describe('Lot numbers'),
  isAmbiguous: z.boolean().exactOptional().describe('True if several consignors have this name. Use a code'),
  isTooLarge: z
    .boolean()
    .exactOptional()
    .describe('True if these sales would take the statement past the largest amount'),
})
export type UnmatchedBody = z.infer<typeof unmatchedBody>

/** 200 of GET /sales/:id/statements and of POST /sales/:id/settlement. */
export const statementsBody = z.strictObject({
  statements: list(statementBody),
  unmatched: list(unmatchedBody).describe('Texts in lots that name no consignor'),
  withoutConsignor: list(z.string())
    .exactOptional()
    .describe('The numbers of sold lots that name no consignor, if other lots of the sale do'),
  openLots: count.describe('Lots that have not ended. The sale can be settled when there are none'),
})
export type StatementsBody = z.infer<typeof statementsBody>

const ledgerEntry = z.strictObject({
  index: count,
  leaf: z.string(),
  secrets: list(z.string()),
  proof: list(z.string()),
})

/** 200 of GET /sales/:id/statements/:consignorId/proof (ledger/statement.ts). */
export const statementProofBody = z.strictObject({
  format: z.string(),
  statement: z.strictObject({
    saleId,
    consignorId: subjectId,
    currency,
    lots: list(z.strictObject({ auctionId, purchaseId: z.string(), price: amount, commission: amount })),
    expenses: list(z.strictObject({ description: z.string(), amount })),
    due: signedAmount,
  }),
  salt: z.string(),
  checkpoint: z.string(),
  settlement: ledgerEntry.describe('The commitment to the salt and the statement'),
  sales: list(ledgerEntry).describe('The purchase of each lot'),
})

const name = line(nameLengthMax)
const code = z.union([z.literal(''), line(consignorCodeLengthMax)], {
  error: `must be text of at most ${consignorCodeLengthMax} characters`,
})
const text = line(statementTextLengthMax)

export const consignorBodies = {
  /** POST /consignors */
  addConsignor: z.object({ name, ...contactFields, code: code.exactOptional(), commission }),
  /** PATCH /consignors/:id */
  changeConsignor: z.object({
    name: name.exactOptional(),
    ...contactFields,
    code: code.exactOptional(),
    commission: commission.exactOptional().describe('Applies to lots that are sold from now on'),
    repriceSaleId: saleId
      .exactOptional()
      .describe('A sale in which the terms also apply to the lots already sold'),
    lotsFollow: z
      .union([z.boolean(), z.array(auctionId).max(askedLotsMax).readonly()], {
        error: `must be true, false or an array of at most ${askedLotsMax} auction ids`,
      })
      .exactOptional()
      .describe(
        'Required if lots use the code or name that changes: whether they stay with this consignor and get the new text, or the ids of those that do. The others keep their text, and their proceeds go to whomever it names',
      ),
  }),
  /** POST /sales/:id/statements/:consignorId/expenses */
  addExpense: z.object({
    description: text,
    amount: positiveAmount.describe('Before tax'),
    taxBasisPoints: taxRate.exactOptional().describe("Default: the sale's `commissionTaxBasisPoints`"),
  }),
  /** POST /sales/:id/statements/:consignorId/payouts */
  recordPayout: z.object({
    amount: positiveAmount,
    method: z.enum(payoutMethods, { error: `must be one of ${payoutMethods.join(', ')}` }),
    reference: text.exactOptional().describe('Counts once for each consignor in a sale'),
    kind: z.enum(['payout', 'repayment'], { error: 'must be "payout" or "repayment"' }).exactOptional(),
    again: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe('Counts it even if the reference was used before'),
    paidOn: dayOfMoney,
    overpay: z
      .boolean({ error: 'must be true or false' })
      .exactOptional()
      .describe(
        'Records more than is due, because the money has already left. The consignor then owes the excess',
      ),
  }),
  /** POST /sales/:id/statements/:consignorId/write-off */
  writeOffStatement: writeOffRequest,
  /** POST /sales/:id/statements/:consignorId/payouts/:payoutId/undo */
  undoPayout: z.object({ reason: text }),
} as const

export type NewConsignor = z.input<typeof consignorBodies.addConsignor>
export type ConsignorChange = z.input<typeof consignorBodies.changeConsignor>
export type NewExpense = z.input<typeof consignorBodies.addExpense>
export type NewPayout = z.input<typeof consignorBodies.recordPayout>
