/**
 * Takes a waiting entry one step towards the server: a picture, a free number, or the lot itself.
 *
 * Any step may be repeated, by another tab or after a reload. The server remembers an idempotency key only for minutes, so a
 * lot counts once through its number: it keeps the number of its attempt until another lot is known to have it.
 */
import { detailsOf, type LotImage } from '../../../../../protocol/auctions/lot-details.ts'
import type { HttpRequestOf } from '../../../../../protocol/http/http-bodies.ts'
import type { RequestId } from '../../../../../protocol/ids.ts'
import type { CatalogueEntry } from '../../../../../protocol/sales/catalogue-answers.ts'
import { lotIdOf } from '../../../../../protocol/sales/lots.ts'
import { apiOf } from '../../../../core/api/index.ts'
import { type HouseHttp, newId, ProblemError } from '../../../../core/index.ts'
import type { App } from '../../../base/app.ts'
import { InputError, messageOf } from '../../../base/errors.ts'
import { t } from '../../../base/text.ts'
import { FieldError } from '../../../base/ui/form.tsx'
import { loadTerms } from '../../../staff/catalogue.ts'
import { isSame } from '../../../staff/edits.ts'
import { isOutcomeUnknown } from '../../../staff/failures.ts'
import { planGroup } from '../closes-with.tsx'
import { describeTakenNumber, findFreeNumber, readLotChanges } from '../lot-values.ts'
import { addMark, hasMark, needsMark, removeMark } from './marks.ts'
import { PictureReadError, uploadKept } from './pictures.ts'
import {
  type Attempt,
  isUnsent,
  releasePictures,
  replaceEntry,
  type Unsent,
  type UnsentLot,
  type UnsentPictures,
  unsentEntries,
} from './store.ts'

/** Whether the same step may succeed later. */
export function isTemporary(error: unknown): boolean {
  if (isOutcomeUnknown(error) || error instanceof PictureReadError) return true
  if (!(error instanceof ProblemError)) return false
  const { code, status } = error.problem
  return [401, 408, 429].includes(status) || ['outcome_unknown', 'duplicate_request_differs'].includes(code)
}

/** Throws the error again unless it is final. */
function describeRefusal(error: unknown): string {
  if (isTemporary(error)) throw error
  return error instanceof FieldError ? error.message : messageOf(error)
}

const refuse = (entry: Unsent, error: unknown): Promise<boolean> =>
  replaceEntry(entry, { ...entry, state: 'refused', note: describeRefusal(error) })

/** Rejects if the step must be tried again later. */
export async function deliver(app: App, entry: Unsent): Promise<void> {
  const picture = entry.images.find(isUnsent)
  try {
    if (picture !== undefined) await sendPicture(app.http, entry, picture)
    else if (entry.kind === 'lot') await sendLot(app, entry)
    else await attachPictures(app.http, entry)
  } catch (error) {
    await refuse(entry, error)
  }
}

async function sendPicture(http: HouseHttp, entry: Unsent, picture: LotImage): Promise<void> {
  const uploaded = await uploadKept(http, picture)
  const images = entry.images.map((one) => (one === picture ? uploaded : one))
  if (await replaceEntry(entry, { ...entry, images })) await releasePictures([picture])
}

const listAddresses = (images: readonly LotImage[] = []): string[] => images.map(({ url }) => url)

/** Whether the lot was edited so much that it may once have been the entry. */
function mayBeCorrected(lot: CatalogueEntry, { title }: UnsentLot, { afterVersion }: Attempt): boolean {
  const edits = lot.version - afterVersion - 1
  // A colleague's lot without pictures has had one edit, which removed its mark.
  const isColleagues = edits === 1 && lot.title !== title && !detailsOf(lot.item).images?.length
  return edits > 0 && !isColleagues
}

/** Finds the lot that an attempt without a response has created. Throws if only a person can tell. */
function findCreated(
  entry: UnsentLot,
  attempt: Attempt,
  lots: readonly CatalogueEntry[],
): string | undefined {
  if (needsMark(entry)) return lots.find((lot) => hasMark(lot, attempt))?.lot

  const { images, request, title } = entry
  const hasPictures = ({ item }: CatalogueEntry): boolean =>
    isSame(listAddresses(detailsOf(item).images), listAddresses(images))
  const isAlike = (lot: CatalogueEntry): boolean =>
    lot.title === title && lot.openingBid === request?.openingBid && hasPictures(lot)

  const holder = lots.find(({ lot, version }) => lot === attempt.number && version > attempt.afterVersion)
  if (holder !== undefined && (isAlike(holder) || mayBeCorrected(holder, entry, attempt))) {
    // A colleague may have corrected the lot since. Its pictures still identify it.
    const hasConsignor = holder.private?.['consignor'] === request?.private?.['consignor']
    if (images.length > 0 ? hasPictures(holder) : isAlike(holder) && hasConsignor) return holder.lot
    throw askToCompare(holder)
  }

  const renumbered = lots.find((lot) => lot.lot !== attempt.number && lot.version > 1 && isAlike(lot))
  if (renumbered !== undefined) throw askToCompare(renumbered)
  return undefined
}

const askToCompare = ({ lot, title }: CatalogueEntry): InputError =>
  new InputError(
    t`This may have arrived as lot ${lot}, “${title}”. If so, discard it here. Otherwise edit it and save it again.`,
  )

function chooseNumber(entry: UnsentLot, lots: readonly CatalogueEntry[]): Omit<Attempt, 'key'> {
  const { isNumberTyped, saleId, taken = [] } = entry
  const number = entry.attempt?.number ?? entry.lot
  const holder = lots.find(({ lot }) => lot === number)
  const isFree = holder === undefined || (isNumberTyped && holder.status === 'cancelled')
  if (isFree && !taken.includes(number)) return { number, afterVersion: holder?.version ?? 0 }
  if (isNumberTyped) throw new InputError(describeTakenNumber(number))

  // The other lots on this device keep their numbers, which may be on their labels already.
  const waiting = unsentEntries.value.filter((one) => one.kind === 'lot' && one.saleId === saleId)
  const numbers = [...lots, ...waiting].map(({ lot }) => lot)
  return { number: findFreeNumber(number, [...numbers, ...taken]), afterVersion: 0 }
}

/** Reads the lots that the entry must be compared with. On a first attempt under an unused number, there are none. */
async function readRivals(http: HouseHttp, entry: UnsentLot): Promise<readonly CatalogueEntry[]> {
  const { attempt, lot, saleId, taken } = entry
  if (attempt === undefined && taken === undefined) {
    const isUnused = await apiOf(http)
      .showTerms({ id: lotIdOf(saleId, lot) })
      .then(
        () => false,
        (error: unknown) => error instanceof ProblemError && error.problem.code === 'auction_not_found',
      )
    if (isUnused) return []
  }
  return (await loadTerms(http, saleId)).flatMap((page) => page.lots)
}

async function sendLot(app: App, seen: UnsentLot): Promise<void> {
  const lots = await readRivals(app.http, seen)
  const created = seen.attempt && findCreated(seen, seen.attempt, lots)
  if (created !== undefined) return await finishLot(app.http, seen, created)

  const chosen = chooseNumber(seen, lots)
  const earlier = seen.attempt?.number === chosen.number ? seen.attempt : undefined
  const attempt = earlier ?? { ...chosen, key: newId() as RequestId }
  if (earlier === undefined && !(await replaceEntry(seen, { ...seen, attempt }))) return
  const entry = unsentEntries.value.find(({ id }) => id === seen.id)
  if (entry?.kind !== 'lot' || entry.state !== 'waiting' || entry.attempt?.key !== attempt.key) return

  try {
    const request = await buildRequest(app, entry, attempt.number)
    if (app.session.state.name === 'closed') return
    await apiOf(app.http).createLot({
      id: entry.saleId,
      body: needsMark(entry) ? addMark(request, attempt) : request,
      idempotencyKey: attempt.key,
    })
  } catch (error) {
    // The server would have recognised a new attempt by its key. An earlier one stays, to be compared with that lot.
    const isTaken = error instanceof ProblemError && error.problem.code === 'auction_exists'
    const outcome = isTaken
      ? { taken: [...(entry.taken ?? []), attempt.number], attempt: earlier }
      : { state: 'refused' as const, note: describeRefusal(error), attempt: undefined }
    await replaceEntry(entry, { ...entry, ...outcome })
    return
  }
  await finishLot(app.http, entry, attempt.number)
}

async function buildRequest(
  { http, session }: App,
  { closesAt, currency, images, request, saleId, values }: UnsentLot,
  number: string,
): Promise<HttpRequestOf<'createLot'>> {
  const group = await planGroup(http, { saleId, number }, values.closingGroup)
  const complete = {
    ...request,
    ...group.terms,
    // The server refuses the lot if its sale has changed currency meanwhile.
    ...(currency !== undefined && { currency }),
    ...(images.length > 0 && { item: { ...(request?.item as object), images } as unknown }),
    lot: number,
  } as HttpRequestOf<'createLot'>
  if (closesAt === undefined) return complete

  const { opensAt = 0 } = await http.sale(saleId)
  const durationMs = Math.round(closesAt - Math.max(opensAt, session.serverNowMs()))
  if (durationMs <= 0) throw new InputError(t`Its closing time has passed. Choose a later one.`)
  return { ...complete, durationMs }
}

/** The lot exists, so nothing here may leave it to be edited and sent again. */
async function finishLot(http: HouseHttp, entry: UnsentLot, number: string): Promise<void> {
  const groupFault = await planGroup(http, { saleId: entry.saleId, number }, entry.values.closingGroup)
    .then((group) => group.joinOthers())
    .catch((error: unknown) => `${t`The lot was added, but check “Closes with”.`} ${describeRefusal(error)}`)
  const renumbering = number !== entry.lot && t`Number ${entry.lot} was taken, so this is now lot ${number}.`

  const note = [renumbering, groupFault].filter(Boolean).join(' ')
  await replaceEntry(entry, note === '' ? undefined : { ...entry, lot: number, state: 'sent', note })

  // The mark must outlast the attempt, which finds the lot by it. A mark that stays is only a field that staff can delete.
  if (needsMark(entry)) await removeMark(http, lotIdOf(entry.saleId, number)).catch(() => undefined)
}

async function attachPictures(http: HouseHttp, entry: UnsentPictures): Promise<void> {
  const { auctionId, before, reason } = entry
  const terms = await apiOf(http).showTerms({ id: auctionId })
  const current = detailsOf(terms.item).images ?? []

  // The pictures that a colleague has added or removed meanwhile stay so.
  const kept = entry.images.filter(({ url }) => !before.includes(url) || listAddresses(current).includes(url))
  const known = [...before, ...listAddresses(kept)]
  const images = [...kept, ...current.filter(({ url }) => !known.includes(url))]

  if (isSame(listAddresses(images), listAddresses(current))) {
    await replaceEntry(entry, undefined)
  } else if (terms.title === entry.title) {
    const why = reason ?? (terms.hasBids ? t`New pictures` : undefined)
    const patch = { ...readLotChanges(terms, { images }), version: terms.version }
    await http.editAuction(auctionId, { ...patch, ...(why && { reason: why }) })
    await replaceEntry(entry, undefined)
  } else {
    // A draft's number can pass to another lot.
    const note = t`These pictures were taken for “${entry.title}”. If this is the same lot, try again.`
    await replaceEntry(entry, { ...entry, title: terms.title, state: 'refused', note })
  }
}
