/** Creates a silent auction with a goal, whose lots have 70 words of description and a full-size photo. */
import { randomBytes, randomInt } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { chunk } from 'es-toolkit'
import sharp from 'sharp'
import { type AuctionId, type AuctionView, type HouseHttp, isEnded } from '../../clients/core/index.ts'
import { iteratePages } from '../../lib/runtime/read-pages.ts'
import type { SaleId } from '../../protocol/ids.ts'

/** The defaults admit 2,500 guests from one address. */
export const roomLimits = {
  MARTILLO_REGISTRATIONS_BURST: '100000',
  MARTILLO_REGISTRATIONS_OF_ALL_BURST: '100000',
}

/** More than a phone has near its screen, so that its cache does not help. */
const photoCountDefault = 24
const words = readFileSync(new URL('../../LICENSE', import.meta.url), 'utf8').match(/[a-z]{3,}/g) ?? []
const writeText = (length: number): string =>
  Array.from({ length }, () => words[randomInt(words.length)]).join(' ')

/** Enlarged noise, which has detail everywhere. */
const createPhoto = (): Promise<Buffer> =>
  sharp(randomBytes(64 * 48 * 3), { raw: { width: 64, height: 48, channels: 3 } })
    .resize(1_600)
    .jpeg({ quality: 92 })
    .toBuffer()

/** Creates auctions that close every two seconds, beside the sale. Returns a count of those that have closed, and of moved closes. */
export async function createClosingAuctions(
  http: HouseHttp,
  spanMs: number,
): Promise<() => Promise<{ readonly ended: number; readonly moved: number }>> {
  const ids: AuctionId[] = []
  for (let durationMs = 2_000; durationMs <= spanMs; durationMs += 2_000)
    ids.push((await http.createAuction({ title: 'A clock', openingBid: 5_000, durationMs })).id)

  return async () => {
    const views = await Promise.all(ids.map((id) => http.auction(id)))
    const count = (holds: (view: AuctionView) => boolean): number => views.filter(holds).length
    return { ended: count(isEnded), moved: count(({ extensions }) => extensions > 0) }
  }
}

export async function createGala(
  http: HouseHttp,
  lotCount: number,
  photoCount = photoCountDefault,
): Promise<SaleId> {
  const { id } = await http.send<{ id: SaleId }>('POST', '/sales', {
    title: 'Gala',
    mode: 'silent',
    closesAt: Date.now() + 7_200_000,
  })
  await http.send('PATCH', `/sales/${id}/giving`, { goal: 100_000_000 })
  const photos = await Promise.all(
    Array.from({ length: photoCount }, async () =>
      http.uploadPicture(new Uint8Array(await createPhoto()), 'image/jpeg'),
    ),
  )
  const lots = Array.from({ length: lotCount }, (_, at) => ({
    lot: String(at + 1),
    title: writeText(5),
    openingBid: 5_000,
    item: { description: writeText(70), images: [photos[at % photoCount]] },
  }))
  for (const batch of chunk(lots, 50)) await http.send('POST', `/sales/${id}/lots/batch`, { lots: batch })
  return id
}

export async function readLots(http: HouseHttp, saleId: SaleId): Promise<readonly AuctionView[]> {
  const lots: AuctionView[] = []
  const pages = iteratePages((after?: string) => http.lots(saleId, { limit: 500, ...(after && { after }) }))
  for await (const page of pages) lots.push(...page.lots)
  return lots
}
