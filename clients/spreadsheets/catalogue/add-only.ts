/** Imports into a deployment whose `catalogue` feature is off. Lots are added one at a time, and existing ones cannot change. */
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { lotOfId, placeOfLot } from '../../../protocol/sales/lots.ts'
import type { HouseHttp } from '../../core/http/http.ts'
import type { ImportPlan, PlannedLot, Progress } from './compare-lots.ts'
import type { Photo } from './photos.ts'
import type { Problem } from './problems.ts'
import { readLotViews } from './sale-lots.ts'

const upgrade = 'the deployment enables it with `martillo house configure --upgrade`'

/** The public view has no reserve, related accounts or times as they were given, so those cannot be compared. */
const comparable = /^(title|tags|openingBid|buyNow|lotFee|item\..*)$/

/** `taken` has the numbers of the sale's lots, withdrawn ones included. */
export function planAdditions<File extends Photo>(
  plan: ImportPlan<File>,
  taken: ReadonlySet<string>,
): ImportPlan<File> {
  const lots = plan.lots.map((lot): PlannedLot<File> => {
    const { private: _texts, ...terms } = lot.terms
    if (!taken.has(lot.lot)) return { ...lot, terms }
    const isStaffView = lot.stored?.version !== undefined
    const differences = lot.differences.filter(({ field }) =>
      isStaffView ? !field.startsWith('private.') : comparable.test(field),
    )
    if (lot.stored !== undefined && differences.length === 0)
      return { ...lot, outcome: 'unchanged', differences }
    return {
      ...lot,
      outcome: 'refused',
      differences,
      code: 'feature_off',
      detail: `lots cannot be edited until ${upgrade}`,
    }
  })
  const notices: Problem[] = plan.lots.some(({ terms }) => terms.private !== undefined)
    ? [
        {
          code: 'private_unsupported',
          message: `private columns are left out: lots have no private fields until ${upgrade}`,
        },
      ]
    : []
  return { ...plan, lots, notices: [...plan.notices, ...notices], isAddOnly: true }
}

/** Each new lot closes after the lot before it in the catalogue. */
export async function addOneByOne<File extends Photo>(
  http: HouseHttp,
  { lots, request, sale }: ImportPlan<File>,
  onProgress: ((progress: Progress) => void) | undefined,
): Promise<readonly PlannedLot<File>[]> {
  const {
    durationMs = 3_600_000,
    everyMs = sale.closesEveryMs ?? 0,
    opensAt,
    softClose,
  } = request.defaults ?? {}
  const added = lots.filter(({ outcome }) => outcome === 'added')
  const earlier = (await readLotViews(http, sale.id)).filter(
    ({ status }) => status === 'open' || status === 'scheduled',
  )
  const startsAt = opensAt ?? Date.now()
  let nextMs = durationMs
  let passed = 0
  for (const [done, { lot, terms }] of added.entries()) {
    onProgress?.({ step: 'lots', done, total: added.length })
    for (let view = earlier[passed]; view !== undefined; view = earlier[++passed]) {
      if (placeOfLot(lotOfId(view.id)?.number ?? '') > placeOfLot(lot)) break
      nextMs = Math.max(nextMs, view.closesAt + everyMs - startsAt)
    }
    const times = {
      durationMs: nextMs,
      ...(opensAt !== undefined && { opensAt }),
      ...(softClose && { softClose }),
    }
    await http.createLot(sale.id, {
      ...times,
      currency: sale.currency,
      ...terms,
    } as HttpRequestOf<'createLot'>)
    nextMs += everyMs
  }
  return lots
}
