/** Chooses the paper for an organisation that has not chosen one, from the place of the sale. */
import type { Look } from '../../../../lib/pdf/index.ts'
import { isId, type SaleId } from '../../../../protocol/ids.ts'
import { isTimeZone } from '../../../../protocol/values/local-time.ts'
import { type Cluster, reads } from '../../../../state-cluster/index.ts'
import { findHomeId } from '../../../engine/auth/link-scope.ts'

/** The countries that use US Letter. */
const letterRegions = ['BZ', 'CA', 'CL', 'CO', 'CR', 'GT', 'MX', 'NI', 'PA', 'PH', 'PR', 'SV', 'US', 'VE']

function listZones(region: string): readonly string[] {
  return new Intl.Locale('und', { region }).getTimeZones() ?? []
}

export function findLocalPaper(timeZone: string): Look['paperSize'] {
  if (!isTimeZone(timeZone)) return 'a4'
  // A zone can have several names, such as `US/Central`.
  const canonical = new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone
  return letterRegions.flatMap(listZones).includes(canonical) ? 'letter' : 'a4'
}

/** `about` is the id of the document's sale or record. A document outside a sale follows the organisation's zone. */
export async function readLocalPaper(
  cluster: Cluster,
  about: string,
  organisationZone = 'UTC',
): Promise<Look['paperSize']> {
  const saleId = findHomeId(about) as SaleId
  const sale = isId(saleId) ? await cluster.read(reads.sale, { saleId }) : undefined
  const saleZone = sale?.terms.timeZone ?? 'UTC'
  // UTC says nothing about the place.
  return findLocalPaper(saleZone === 'UTC' ? organisationZone : saleZone)
}
