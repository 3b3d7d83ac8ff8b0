/**
 * A consignor's statement as the ledger commits to it, and the file that proves it.
 *
 * Settlement records SHA-256(salt, statement) for each consignor. The file discloses the salt and the statement, and adds
 * the ledger entries of that commitment and of each lot's purchase, without their secrets. It therefore shows nothing about
 * buyers or other consignors. The encoding of a commitment must never change.
 *
 * Source: docs/guides/ledger.md; docs/internals/spec.md CONSIGN6, CONSIGN7.
 */
import { isAmount } from '../money.ts'
import { sha256 } from '../values/sha256.ts'
import { type Policy, type SignedCheckpoint, verifyCheckpoint } from './checkpoint.ts'
import { type Entry, type OpenedEntry, verifyEntry } from './entry.ts'
import { fromJson, invalid, isTexts, type Primitives, utf8 } from './primitives.ts'

const statementFormat = 'martillo.statement.v1'

/** Amounts are in minor units. Payouts are left out, because they follow the settlement. */
export interface CommittedStatement {
  readonly saleId: string
  readonly consignorId: string
  readonly currency: string
  /** One for each live purchase. */
  readonly lots: readonly {
    readonly auctionId: string
    readonly purchaseId: string
    readonly price: number
    readonly commission: number
  }[]
  readonly expenses: readonly { readonly description: string; readonly amount: number }[]
  /** Prices less commission and expenses. */
  readonly due: number
}

export interface StatementProof {
  readonly statement: CommittedStatement
  readonly salt: string
  readonly checkpoint: string
  readonly settlement: Entry
  /** The purchases, in the order of `statement.lots`. */
  readonly sales: readonly Entry[]
}

export interface VerifiedStatement extends CommittedStatement {
  readonly settledAt: number
  /** How each lot was sold, such as `hammer` or `correction`, in the order of `lots`. */
  readonly via: readonly string[]
}

/** The tax on commission and expenses is committed as one last expense, which every verifier can add up. */
export function listCommittedExpenses(
  expenses: CommittedStatement['expenses'],
  tax: number,
): CommittedStatement['expenses'] {
  const listed = expenses.map(({ amount, description }) => ({ description, amount }))
  return tax === 0 ? listed : [...listed, { description: 'Tax on commission and expenses', amount: tax }]
}

/** Returns 64 hexadecimal digits. */
export function commitToStatement(salt: string, statement: CommittedStatement): string {
  const { consignorId, currency, due, expenses, lots, saleId } = statement
  const sold = lots.map(({ auctionId, commission, price, purchaseId }) => [
    auctionId,
    purchaseId,
    price,
    commission,
  ])
  const costs = expenses.map(({ amount, description }) => [description, amount])
  return sha256(
    utf8(JSON.stringify([statementFormat, salt, saleId, consignorId, currency, sold, costs, due])),
  )
}

/** The file is ASCII, so that a terminal or a mail program with another encoding cannot change it. */
export function formatStatementProof(proof: StatementProof): string {
  const text = JSON.stringify({ format: statementFormat, ...proof }, undefined, 1)
  return `${text.replace(/[^\n -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)}\n`
}

export const isStatementProof = (text: string): boolean => /"format"\s*:\s*"martillo\.statement\./.test(text)

type Checks = Readonly<Record<string, (value: unknown) => boolean>>

const isText = (value: unknown): boolean => typeof value === 'string'
const isListOf = (isItem: (value: unknown) => boolean) => (value: unknown) =>
  Array.isArray(value) && value.every(isItem)
/** An extra field is refused, because a reader could take it for a proven one. */
const hasOnly = (checks: Checks) => (value: unknown) =>
  Object.keys(Object(value)).length === Object.keys(checks).length &&
  Object.entries(checks).every(([name, check]) => check(Object(value)[name]))

const isEntry = hasOnly({ index: isAmount, leaf: isText, secrets: isTexts, proof: isTexts })
const isProof = hasOnly({
  format: (value) => value === statementFormat,
  statement: hasOnly({
    saleId: isText,
    consignorId: isText,
    currency: isText,
    lots: isListOf(hasOnly({ auctionId: isText, purchaseId: isText, price: isAmount, commission: isAmount })),
    expenses: isListOf(hasOnly({ description: isText, amount: isAmount })),
    due: Number.isSafeInteger,
  }),
  salt: isText,
  checkpoint: isText,
  settlement: isEntry,
  sales: isListOf(isEntry),
})

/** Rejects with `ProofError` unless the statement is the recorded one, and each price is that of its lot's purchase. */
export async function verifyStatement(
  crypto: Primitives,
  policy: Policy,
  text: string,
): Promise<{ readonly head: SignedCheckpoint; readonly statement: VerifiedStatement }> {
  const given = fromJson(text, 'the statement')
  if (!isProof(given)) invalid('the statement has a missing, extra or malformed field')
  const { checkpoint, salt, sales, settlement, statement } = given as StatementProof
  const head = await verifyCheckpoint(crypto, policy, checkpoint)
  const settled = verifyEntry(crypto.sha256, head, settlement)
  if (settled.event.type !== 'statement_settled') invalid(`leaf ${settlement.index} is not a settlement`)
  const purchases = sales.map((entry) => verifyEntry(crypto.sha256, head, entry))
  checkPrices(statement, purchases, settled)
  if (settled.event['commitment'] !== commitToStatement(salt, statement))
    invalid('the statement or its salt is not the one that was recorded at settlement')
  const net = statement.lots.reduce((sum, lot) => sum + BigInt(lot.price - lot.commission), 0n)
  if (statement.expenses.reduce((rest, { amount }) => rest - BigInt(amount), net) !== BigInt(statement.due))
    invalid('the amount due is not the prices less commission and expenses')
  const via = purchases.map(({ event }) => String(event['via']))
  return {
    head,
    statement: { ...statement, settledAt: settled.event.atMs, via },
  }
}

function checkPrices(
  { currency, lots }: CommittedStatement,
  purchases: readonly OpenedEntry[],
  settled: OpenedEntry,
): void {
  if (purchases.length !== lots.length)
    invalid(
      `the number of lots (${lots.length}) differs from the number of proven sales (${purchases.length})`,
    )
  for (const [at, { auctionId, price, purchaseId }] of lots.entries()) {
    const { event, position } = purchases[at] as OpenedEntry
    const isOfLot =
      event.type === 'purchase_recorded' && event['id'] === purchaseId && event['auctionId'] === auctionId
    if (!isOfLot || position > settled.position)
      invalid(`the proof given for lot ${at + 1} is not of its sale`)
    if (event['price'] !== price || event['currency'] !== currency)
      invalid(
        `${auctionId} was sold for ${event['price']} minor units of ${event['currency']}, not for the price in the statement`,
      )
  }
}
