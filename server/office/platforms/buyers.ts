/** Finds or adds the buyers of a platform's results. Unlike a guest, a buyer is never taken for someone who only has the same name. */

import type { SaleId } from '../../../protocol/ids.ts'
import type { GuestResult } from '../../../protocol/office/guests.ts'
import type { PlatformResult } from '../../../protocol/office/platform-results.ts'
import { checkGuest, foldWords, orderedNameKey, phoneDigits } from '../../../protocol/office/same-guest.ts'
import type { Enrolment } from '../directory/enrolment.ts'
import type { RefuseEdit } from '../directory/guest-updates.ts'

type Buyer = PlatformResult['buyer']

/** Leaves out a phone number or a postal address that cannot be stored, because the sale matters more. */
function keepUsable(given: Buyer): { readonly buyer: Buyer; readonly remarks: readonly string[] } {
  const checked = checkGuest(given)
  if (checked.ok) return { buyer: checked.guest, remarks: [] }
  const { fault, field } = checked
  if (field !== 'phone' && field !== 'postalAddress') return { buyer: given, remarks: [] }
  const { [field]: _, ...rest } = given
  const { buyer, remarks } = keepUsable(rest)
  return { buyer, remarks: [`${field} ${fault}, and is left out`, ...remarks] }
}

/** Equal for the rows of one buyer. Without an e-mail address or a phone number, it holds only within the sale. */
function markBuyer(
  { email, name, phone, postalAddress = '' }: Buyer,
  number: string,
  saleId: SaleId,
): string {
  const proof =
    email ?? (phone === undefined ? [saleId, number, foldWords(postalAddress)] : phoneDigits(phone))
  return JSON.stringify([orderedNameKey(name), proof])
}

/** Returns a function that gives the buyer of each of these rows. */
export async function enrolBuyers(
  enrolment: Enrolment,
  saleId: SaleId,
  rows: readonly PlatformResult[],
  options: { readonly dryRun: boolean; readonly refuseEdit: RefuseEdit },
): Promise<(row: PlatformResult) => GuestResult> {
  function describe(row: PlatformResult) {
    const { buyer, remarks } = keepUsable(row.buyer)
    return { buyer, remarks, mark: markBuyer(buyer, row.buyerNumber ?? '', saleId) }
  }
  const buyers = new Map<string, Buyer>()
  for (const { buyer, mark } of rows.map(describe)) buyers.set(mark, { ...buyer, ...buyers.get(mark) })
  const marks = [...buyers.keys()]
  const found = await enrolment.importGuests([...buyers.values()], { ...options, update: false, marks })
  return (row) => {
    const { mark, remarks } = describe(row)
    const result = found[marks.indexOf(mark)] as GuestResult
    return remarks.length === 0
      ? result
      : { ...result, detail: [result.detail ?? [], ...remarks].flat().join('; ') }
  }
}
