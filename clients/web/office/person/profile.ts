/** Reads one person for their page. */
import type { CheckoutBuyerBody } from '../../../../protocol/office/billing/invoices.ts'
import type { PersonInSale, PersonOverviewBody } from '../../../../protocol/office/person-overview.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { ifMissing } from '../../base/buyer-panels.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { type Live, useLive } from '../../base/ui/use-live.ts'

/** The person's part in the sale on screen. */
export interface Attendance extends PersonInSale {
  readonly sale: SaleBody
  /** The current bill first. A link can leave a second one, which was paid before. */
  readonly bills: readonly CheckoutBuyerBody[]
}

export interface Profile extends Omit<PersonOverviewBody, 'sale' | 'name'> {
  readonly name: string
  readonly attendance: Attendance | undefined
}

async function readAttendance(http: HouseHttp, inSale: PersonInSale): Promise<Attendance> {
  const [sale, checkouts] = await Promise.all([
    http.sale(inSale.id),
    Promise.all(
      inSale.payerIds.map((payerId) =>
        apiOf(http).searchCheckout({ id: inSale.id, query: { bidderId: payerId } }),
      ),
    ),
  ])
  return { ...inSale, sale, bills: checkouts.flatMap(({ buyers }) => buyers) }
}

async function readProfile(http: HouseHttp, id: string, saleId: string | undefined): Promise<Profile> {
  const found = await apiOf(http).showPerson({ id, query: { saleId } }).catch(ifMissing)
  if (found === undefined) throw new InputError(t`This person is not in any of your sales.`)

  const { name, sale, ...overview } = found
  return {
    ...overview,
    name: name ?? (sale?.paddle?.isErased ? t`Details erased` : overview.id),
    attendance: sale && (await readAttendance(http, sale)),
  }
}

/** Without `saleId`, the server chooses the person's latest sale. */
export function useProfile(personId: string, saleId: string | undefined): Live<Profile> {
  return useLive((http) => readProfile(http, personId, saleId), [personId, saleId])
}
