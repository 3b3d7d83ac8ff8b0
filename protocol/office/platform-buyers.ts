/**
 * Decides which rows of a platform's results have one buyer. A platform often gives a buyer's address in only some rows.
 *
 * The office applies this to a whole file, and the server to each request.
 */
import { groupBy } from 'es-toolkit'
import type { PlatformResult } from './platform-results.ts'
import { foldWords, isSamePhone, orderedNameKey } from './same-guest.ts'

type Details = PlatformResult['buyer'] & { readonly buyerNumber?: string }
type Detail = Exclude<keyof Details, 'name'>

/** The surest evidence comes first. One person may have two postal addresses, but rarely two e-mail addresses on one platform. */
const comparisons: readonly (readonly [Detail, (one: string, other: string) => boolean])[] = [
  ['email', (one, other) => one.toLowerCase() === other.toLowerCase()],
  ['phone', isSamePhone],
  ['buyerNumber', (one, other) => one === other],
  ['postalAddress', (one, other) => foldWords(one) === foldWords(other)],
]

/** Whether two namesakes are one buyer, by the surest detail that both have. `undefined` if they have none in common. */
function compare(one: Details, other: Details): boolean | undefined {
  for (const [field, isSame] of comparisons) {
    const own = one[field]
    const theirs = other[field]
    if (own !== undefined && theirs !== undefined) return isSame(own.trim(), theirs.trim())
  }
  return undefined
}

function readDetails({ buyer, buyerNumber }: PlatformResult): Details {
  const given = Object.entries({ ...buyer, buyerNumber }).filter(([, text]) => (text ?? '').trim() !== '')
  return { ...Object.fromEntries(given), name: buyer.name }
}

interface Buyer {
  readonly details: Details
  /** The indexes of the buyer's rows. */
  readonly rows: readonly number[]
}

const join = (one: Buyer, other: Buyer): Buyer => ({
  details: { ...other.details, ...one.details },
  rows: [...one.rows, ...other.rows],
})

/** Joins the namesakes that share a detail. The others are joined only if nothing shows that the name has several buyers. */
function findBuyers(namesakes: readonly Buyer[]): readonly Buyer[] {
  const buyers: Buyer[] = []
  for (const next of namesakes) {
    const at = buyers.findIndex(({ details }) => compare(details, next.details) === true)
    if (at === -1) buyers.push(next)
    else buyers[at] = join(buyers[at] as Buyer, next)
  }

  const areSeveral = buyers.some((one) =>
    buyers.some((other) => compare(one.details, other.details) === false),
  )
  return areSeveral ? buyers : [buyers.reduce(join)]
}

export interface CompletedRows<Row> {
  /** In the given order. The rows of one buyer have the same details. */
  readonly rows: Row[]
  /** The indexes of the rows that fit several buyers of their name. They keep only their own details. */
  readonly unclear: ReadonlySet<number>
}

export function completeBuyers<Row extends PlatformResult>(given: readonly Row[]): CompletedRows<Row> {
  const rows = [...given]
  const unclear = new Set<number>()
  const single = given.map((row, at): Buyer => ({ details: readDetails(row), rows: [at] }))

  for (const namesakes of Object.values(
    groupBy(single, ({ details }) => `name ${orderedNameKey(details.name)}`),
  )) {
    const buyers = findBuyers(namesakes)
    for (const buyer of buyers) {
      const { buyerNumber, ...details } = buyer.details
      const fitting = buyers.filter(
        (other) => other !== buyer && compare(buyer.details, other.details) === undefined,
      )
      for (const at of buyer.rows) {
        rows[at] = {
          ...(given[at] as Row),
          buyer: details,
          ...(buyerNumber !== undefined && { buyerNumber }),
        }
        if (fitting.length > 1) unclear.add(at)
      }
    }
  }
  return { rows, unclear }
}
