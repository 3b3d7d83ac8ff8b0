/** Laws 6 and 7 for text messages. It reads each phone as its owner would, and keeps the last claim about each lot. */

import { sumBy } from 'es-toolkit'
import type { ReceivedText } from '../../support/twilio.ts'
import type { View } from '../stories/view.ts'
import { type Episode, listClosedByTimer, parseDollars, type Scene } from './episode.ts'
import { checkOutbid } from './outbid.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

interface Claim {
  readonly text: ReceivedText
  readonly lotId: string
  readonly verb: string
  /** Present for a win. */
  readonly price: number | undefined
}

const verbs = /([Yy]ou won|outbid on|not the buyer of|nobody has won|lead again on|no longer lead on)/
const namedLot = /(?:lot \S+ \((.*?)\)|"(\w+ [a-z]+)")(?: for (\S+\d))?/g

/** Texts that state nothing about a lot. */
const otherTexts =
  /You are invited|Your bill is ready|could not charge your card|for collection have changed|is your (sign-in )?code|not confirmed for signing in|removed this number/

/** The records that get texts at a number. */
const listReaders = ({ people }: View, number: string): string[] =>
  Object.keys(people).filter((id) => people[id]?.textNumber === number && people[id].texts === 'on')

/** No two lots of a story ever have the same title. Returns an empty id for an unknown one. */
function findLotId({ after, before }: Episode, title: string | undefined): string {
  const named = [after, before]
    .flatMap(({ lots, purchases }) => [...lots, ...purchases])
    .find((one) => one.title === title)
  return named?.auctionId ?? named?.id ?? ''
}

function* readClaims(text: ReceivedText, episode: Episode): Generator<Claim> {
  const parts = text.body.split(verbs)
  for (let index = 1; index < parts.length; index += 2) {
    const [verb = '', lots = ''] = parts.slice(index)
    for (const [, title, single, amount] of lots.matchAll(namedLot)) {
      const price = amount === undefined ? undefined : parseDollars(amount)
      yield { text, lotId: findLotId(episode, title ?? single), verb, price }
    }
  }
}

/** Each sentence that names a lot must have a known verb, and a win must have its price. */
function recognise(text: ReceivedText, episode: Episode): Verdict {
  const rule = 'a rule recognises each text'
  const sentences = text.body.split(/\.\s/).filter((sentence) => sentence.search(namedLot) >= 0)
  if (sentences.length === 0 && otherTexts.test(text.body)) return exempt(rule, 'it names no lot')

  if (sentences.length > 0 && listReaders(episode.after, text.to).length === 0)
    return exempt(rule, 'its reader is not in this story')

  const claims = [...readClaims(text, episode)]
  const isWhole = ({ lotId, price, verb }: Claim): boolean =>
    lotId !== '' && /you won/i.test(verb) === (price !== undefined)
  const isRead =
    claims.length > 0 && claims.every(isWhole) && sentences.every((sentence) => verbs.test(sentence))
  return check(rule, isRead, `${text.to} got "${text.body}"`)
}

/** Somebody who gets no texts cannot be corrected, so the claims made to them lapse. */
function listLastClaims(episodes: readonly Episode[]): Claim[] {
  const claims = new Map<string, Claim>()
  for (const episode of episodes) {
    for (const text of episode.texts)
      for (const claim of readClaims(text, episode)) claims.set(`${text.to} ${claim.lotId}`, claim)
    for (const [key, { text }] of claims) {
      // A text names only its first five lots.
      const mayBeCovered = episode.texts.some(({ body, to }) => to === text.to && /and \d+ more/.test(body))
      if (mayBeCovered || listReaders(episode.after, text.to).length === 0) claims.delete(key)
    }
  }
  return [...claims.values()]
}

export async function* lastTextIsTrue(scene: Scene): AsyncGenerator<Verdict> {
  const { after, past } = scene
  for (const text of scene.texts) yield recognise(text, scene)

  for (const claim of listLastClaims([...past, scene])) {
    const { lotId, price, text, verb } = claim
    const ids = listReaders(after, text.to)
    const wins = after.listWins(lotId, ids)
    const total = wins.length === 0 ? undefined : sumBy(wins, (win) => win.price)
    const isBuyer = after.isBuyer(lotId, ids)
    const read = `${text.to} last read "${text.body}"`

    if (price !== undefined)
      yield check(
        'somebody who was texted that they won has won, at that price',
        price === total,
        `${read}, but ${lotId} is ${total ?? 'gone'}`,
      )
    if (price === undefined)
      yield check(
        'somebody who was texted that they have not won has not won',
        !isBuyer,
        `${read}, but bought ${lotId}`,
      )
    const rule = 'somebody who was texted that they are outbid does not lead'
    if (/outbid|no longer/.test(verb))
      yield* checkOutbid(scene, rule, {
        lotId,
        readerIds: ids,
        arrivedIn: ({ texts }) => texts.includes(text),
      })
  }
}

/** For an episode in a practice sale, during which a real lot may close by itself. */
export function* practiceTextsNobody(scene: Scene): Generator<Verdict> {
  const isUndisturbed = listClosedByTimer(scene).length === 0
  const text = scene.texts.find(({ body }) => isUndisturbed || body.includes('practice-'))
  yield check('practice sends no text', text === undefined, `${text?.to} got "${text?.body}"`)
}
