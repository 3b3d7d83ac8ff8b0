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
  details: Details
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
  const numbered = given.map((row, at) => ({ at, details: readDetails(row), row }))

  for (const namesakes of Object.values(
    groupBy(numbered, ({ details }) => `name ${orderedNameKey(details.name)}`),
  )) {
    // Rows with more details go first, so that a bare name is compared with every buyer who has it.
    namesakes.sort((one, other) => Object.keys(other.details).length - Object.keys(one.details).length)
    const buyers: Buyer[] = []
    const placed = namesakes.map(({ at, details, row }) => {
      const possible = buyers.filter((buyer) => compare(buyer.details, details) !== false)
      const proven = possible.find((buyer) => compare(buyer.details, details) === true)
      if (proven === undefined && possible.length > 1) {
        unclear.add(at)
        return { at, row, buyer: { details } }
      }

      const buyer = proven ?? possible[0] ?? { details }
      if (!buyers.includes(buyer)) buyers.push(buyer)
      buyer.details = { ...details, ...buyer.details }
      return { at, row, buyer }
    })

    for (const { at, buyer, row } of placed) {
      const { buyerNumber, ...details } = buyer.details
      rows[at] = { ...row, buyer: details, ...(buyerNumber !== undefined && { buyerNumber }) }
    }
  }
  return { rows, unclear }
}
