/** Laws 6 and 7 for text messages. It reads each phone as its owner would, and keeps the last claim about each lot. */
import { sumBy } from 'es-toolkit'
import type { ReceivedText } from '../../support/twilio.ts'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import {
  type Breach,
  type Episode,
  endsWithOwnRaise,
  listClosedByTimer,
  parseDollars,
  type Scene,
} from './episode.ts'

interface Claim {
  readonly text: ReceivedText
  readonly lotId: string
  readonly verb: string
  /** Present for a win. */
  readonly price: number | undefined
  /** The episode in which the text arrived, counted from 0. */
  readonly at: number
}

const verbs = /([Yy]ou won|outbid on|not the buyer of|nobody has won|lead again on|no longer lead on)/
const namedLot = /(?:lot (\S+) \((.*?)\)|"(.*?)")(?: for (\S+\d))?/g

/** The records that get texts at a number. */
const listReaders = ({ people }: View, number: string): string[] =>
  Object.keys(people).filter((id) => people[id]?.textNumber === number && people[id].texts === 'on')

/** A text names a lot by its number and the start of its title. Its link, or else the move, tells the sales apart. */
function findLots(
  { acts, after, saleId }: Episode,
  { body, to }: ReceivedText,
  number: string | undefined,
  title: string,
): string[] {
  const ids = [...after.lots, ...after.purchases]
    .filter((one: Json) => one.title?.startsWith(title.replace(/\.\.\.$/, '')))
    .map((one: Json): string => one.auctionId ?? one.id)
    .filter((id) => id.split(':')[1] === number)
  const linked = /\/(?:auction|pay)\/([\w-]+)/.exec(body)?.[1]

  // A merge announces wins in any of the person's sales, whichever sale the move names.
  const isMerge = acts.some(({ name }) => name === 'mergePeople')
  const won = ids.filter((id) => after.listWins(id, listReaders(after, to)).length > 0)
  if (isMerge && linked === undefined && body.includes('You won') && won.length > 0) return [...new Set(won)]

  // A move may pick a record of another sale than its own.
  const actedIn = after.sales.find(({ id }) => acts.at(-1)?.path.includes(id))?.id ?? saleId
  const inSale = ids.filter((id) => id.startsWith(linked ?? actedIn))
  return [...new Set(linked !== undefined || inSale.length > 0 ? inSale : ids)]
}

function readText(claims: Map<string, Claim>, text: ReceivedText, episode: Episode, at: number): void {
  const parts = text.body.split(verbs)
  for (let index = 1; index < parts.length; index += 2) {
    const [verb = '', lots = ''] = parts.slice(index)
    for (const [, number, title, single, amount] of lots.matchAll(namedLot)) {
      const lotIds = findLots(episode, text, number, title ?? single ?? '')
      const price = amount === undefined ? undefined : parseDollars(amount)
      for (const lotId of lotIds) {
        if (lotIds.length > 1) claims.delete(`${text.to} ${lotId}`)
        else claims.set(`${text.to} ${lotId}`, { text, lotId, verb, price, at })
      }
    }
  }
}

/** Somebody who gets no texts cannot be corrected, so the claims made to them lapse. */
function listLastClaims(episodes: readonly Episode[]): Claim[] {
  const claims = new Map<string, Claim>()
  for (const [at, episode] of episodes.entries()) {
    for (const text of episode.texts) readText(claims, text, episode, at)
    for (const [key, { text }] of claims) {
      // A text names only its first five lots.
      const mayBeCovered = episode.texts.some(({ body, to }) => to === text.to && /and \d+ more/.test(body))
      if (mayBeCovered || listReaders(episode.after, text.to).length === 0) claims.delete(key)
    }
  }
  return [...claims.values()]
}

/** Only a bidder's own device shows their standing. A person who bids again needs no text about it. */
async function leadsUntold(scene: Scene, { at, lotId }: Claim, ids: readonly string[]): Promise<boolean> {
  const { after, cast, past, stage } = scene
  const acts = [...past, scene].slice(at).map((episode) => episode.acts)
  const laterActs = acts.slice(1).flat()
  if (laterActs.length === 0 || laterActs.some(({ name }) => /^(place|enter|execute).*Bid$/.test(name)))
    return false
  if (endsWithOwnRaise(scene, past[at] ?? scene, ids)) return false

  const device = cast.keys.findLast(({ kind, subject }) => kind === 'device' && ids.includes(subject))
  if (device === undefined || after.findLot(lotId)?.status !== 'open') return false
  return (await stage.send(device, 'GET', `/auctions/${lotId}`)).body.you?.status === 'winning'
}

/** The wins of a section are announced when its last lot has ended. */
function waitsForSection(view: View, lotId: string): boolean {
  const section = view.findLot(lotId)?.section
  const others = view.findSale(lotId.split(':')[0] ?? '')?.lots ?? []
  return (
    section !== undefined &&
    others.some((lot: Json) => lot.section === section && !/sold|passed|cancelled/.test(lot.status))
  )
}

export async function* lastTextIsTrue(scene: Scene): AsyncGenerator<Breach> {
  const { after, past } = scene
  for (const claim of listLastClaims([...past, scene])) {
    const { lotId, price, text, verb } = claim
    const ids = listReaders(after, text.to)
    const wins = after.listWins(lotId, ids)
    const total = wins.length === 0 ? undefined : sumBy(wins, (win) => win.price)
    const isBuyer = after.isBuyer(lotId, ids)
    const read = `${text.to} last read "${text.body}"`

    if (price !== undefined && price !== total)
      yield [
        'somebody who was texted that they won has won, at that price',
        `${read}, but ${lotId} is ${total ?? 'gone'}`,
      ]
    if (price === undefined && isBuyer && !waitsForSection(after, lotId))
      yield ['somebody who was texted that they have not won has not won', `${read}, but bought ${lotId}`]
    if (/outbid|no longer/.test(verb) && (await leadsUntold(scene, claim, ids)))
      yield ['somebody who was texted that they are outbid does not lead', `${read}, but leads ${lotId}`]
  }
}

/** For an episode in a practice sale, during which a real lot may close by itself. */
export function* practiceTextsNobody(scene: Scene): Generator<Breach> {
  const isUndisturbed = listClosedByTimer(scene).length === 0
  for (const { body, to } of scene.texts)
    if (isUndisturbed || body.includes('practice-')) yield ['practice sends no text', `${to} got "${body}"`]
}
