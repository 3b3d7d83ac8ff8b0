/** Law 6 for interests: a subscriber hears once of each sale that matches, on each channel, and then of what has changed. */

import { isEqual, uniqBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import type { Episode, Scene } from './episode.ts'
import { hasRunningLot, isRunning, listNotices, type Notice, readTime } from './match-notices.ts'
import { readSubscriptions } from './push.ts'
import { check, type Verdict } from './verdicts.ts'

export const interestRules = {
  asked: 'a notice of matches goes only to somebody who asked and may bid',
  matches: "a notice names only lots that match its reader's interests",
  once: 'a sale is announced once on each channel',
  heard: 'a subscriber hears of a lot that begins to match',
  date: 'the last date that a subscriber was told is the date',
  place: 'the last place that a subscriber was told is the place',
  end: 'a subscriber was last told that a sale is off if, and only if, it is',
}

/** A notice waits for some seconds before it is queued, so these may be broken while the server looks quiet. */
export const awaitedRules: readonly string[] = [
  interestRules.heard,
  interestRules.date,
  interestRules.place,
  interestRules.end,
]

/** The documented size of a move from which a sale has a new date. */
const newDateMs = 3_600_000

/** A story's interests are single words, whose plurals end in "s". */
const toSingular = (word: string): string => word.toLowerCase().replace(/s$/, '')

function isMatch({ tags, title }: Json, person: Json): boolean {
  const words = [title, ...tags].join(' ').split(/\W+/).map(toSingular)
  return person?.interests.some((interest: string) => words.includes(toSingular(interest))) === true
}

function isBarred(view: View, readerId: string, saleId: string | undefined): boolean {
  const refused = (view.findSale(saleId ?? '')?.paddles ?? [])
    .filter(({ status }) => status === 'blocked' || status === 'refused')
    .map(({ bidderId }) => bidderId)
  return [...view.blockedIds, ...refused].some((id) => view.resolve(id) === view.resolve(readerId))
}

type Audience = Pick<Notice, 'channel' | 'readerId' | 'saleId'>

/** The news of an end invites nobody to bid, so it also goes to somebody who may not. */
function wantsNotices(view: View, { channel, readerId, saleId }: Audience, isOfEnd = false): boolean {
  if (view.people[readerId]?.interestNotices !== true) return false
  if (channel === 'mail' && view.findAddress(readerId, 'news') === undefined) return false
  return isOfEnd || !isBarred(view, readerId, saleId)
}

const isSameAudience = (view: View, one: Audience, other: Audience): boolean =>
  one.channel === other.channel &&
  one.saleId === other.saleId &&
  view.resolve(one.readerId) === view.resolve(other.readerId)

/** A notice that an earlier move caused may have been written before this one. */
function* checkArrivals(scene: Scene): Generator<Verdict> {
  const { after, before, cast, past } = scene
  const earlier = past.flatMap(listNotices)
  // Stories share a server, and the previous story's last move may have left a notice waiting.
  const isOfStory = ({ readerId }: Notice): boolean =>
    readerId in after.people || readerId.includes(`.${cast.serial}@`)

  for (const notice of listNotices(scene).filter(isOfStory)) {
    const { label, lots, readerId, says } = notice
    const isWanted = [before, after].some((view) => wantsNotices(view, notice, says === 'end'))
    yield check(interestRules.asked, isWanted, `${label} has arrived`)

    for (const name of lots) {
      const isNamedMatch = (view: View): boolean =>
        view.lots.some((lot) => [lot.id, lot.title].includes(name) && isMatch(lot, view.people[readerId]))
      yield check(interestRules.matches, [before, after].some(isNamedMatch), `${label} names ${name}`)
    }

    const first = earlier.find((one) => isSameAudience(after, one, notice))
    if (says === 'matches') yield check(interestRules.once, !first, `${label} follows ${first?.label}`)
    earlier.push(notice)
  }
}

async function listChannels(scene: Scene, readerId: string): Promise<string[]> {
  const { push } = scene.stage.deployment.services
  const urls = await readSubscriptions(scene, readerId)
  return ['mail', ...urls.flatMap((url) => push.findBrowser(url) ?? [])]
}

/** Single items and the independent seller's lots share one notice a day, and no story lasts that long. */
function findAnnouncedSale({ after, cast }: Scene, lot: Json): string | undefined {
  const [saleId = ''] = lot.id.split(':')
  const sellerId = after.announced[saleId]?.sellerId
  return sellerId === undefined || sellerId === cast.findId('sol') ? undefined : saleId
}

async function* checkNews(scene: Scene): AsyncGenerator<Verdict> {
  const { after, before, past } = scene
  const notices = [...past, scene].flatMap(listNotices)
  const readers = uniqBy(Object.values(after.people).filter(Boolean), ({ id }) => id)
  const listWords = (lot: Json): unknown => [lot?.title, lot?.tags]
  const changed = after.lots.filter(
    (lot) => isRunning(lot) && !isEqual(listWords(lot), listWords(before.findLot(lot.id))),
  )

  for (const lot of changed) {
    const saleId = findAnnouncedSale(scene, lot)
    if (after.announced[saleId ?? '']?.draft) continue

    for (const { id: readerId } of readers.filter((person) => isMatch(lot, person))) {
      // A second browser gets no notice of a sale that the first has shown.
      const told = notices.filter((one) => one.saleId === saleId && after.resolve(one.readerId) === readerId)
      for (const channel of await listChannels(scene, readerId)) {
        const audience = { channel, readerId, saleId }
        if (![before, after].every((view) => wantsNotices(view, audience))) continue
        const isTold = told.some((one) => (one.channel === 'mail') === (channel === 'mail'))
        yield check(interestRules.heard, isTold, `${readerId} has not heard of ${lot.id} by ${channel}`)
      }
    }
  }
}

const closeLabel = 'Bidding closes|The first lots close'
const openingLabel = 'The sale starts|Bidding opens'

function isTrueTime(notice: Notice, label: string, atMs: number | undefined): boolean {
  const toldMs = readTime(notice, label, atMs ?? Date.now())
  if (Math.max(toldMs ?? 0, atMs ?? 0) <= Date.now()) return true
  return toldMs !== undefined && atMs !== undefined && Math.abs(toldMs - atMs) < newDateMs
}

/** Mail puts invisible marks around right-to-left text, and push shortens a long one. */
const toShown = (place = ''): string => place.replace(/[\s\p{C}]/gu, '').slice(0, 30)

const isCalledOff = ({ acts }: Episode, saleId: string): boolean =>
  acts.some(({ body, name, path }) => name === 'closeSale' && body.withdraw && path.includes(saleId))

function* checkLastWord(scene: Scene, last: Notice, saleId: string): Generator<Verdict> {
  const { after, before } = scene
  const { label, says, text } = last
  const isOn = hasRunningLot(after, saleId)
  if (says === 'end') return yield check(interestRules.end, !isOn, `${label}, and ${saleId} runs`)

  if (!isOn) {
    const toldMs = readTime(last, closeLabel, Date.now()) ?? readTime(last, openingLabel, Date.now())
    const isEarly = toldMs === undefined ? isCalledOff(scene, saleId) : toldMs > Date.now() + newDateMs
    if (isEarly && hasRunningLot(before, saleId))
      yield check(interestRules.end, false, `the last word is ${label}, and ${saleId} has ended`)
    return
  }

  const { closesAt, opensAt, place } = after.announced[saleId] ?? {}
  const close = closesAt && new Date(closesAt).toISOString()
  const opening = opensAt && new Date(opensAt).toISOString()
  yield check(
    interestRules.date,
    isTrueTime(last, closeLabel, closesAt) && isTrueTime(last, openingLabel, opensAt),
    `${label} says: ${text}\nThe sale opens ${opening} and closes ${close}`,
  )
  const toldPlace = /^Place: (.*)$/m.exec(text)?.[1]
  yield check(
    interestRules.place,
    toShown(toldPlace) === toShown(place),
    `${label} says ${toldPlace}, and it is ${place}`,
  )
}

function hasSaleChanged({ after, before }: Episode, saleId: string): boolean {
  const [was = {}, now = {}] = [before, after].map(({ announced }) => announced[saleId])
  const hasMoved = ['opensAt', 'closesAt'].some((name) => Math.abs(now[name] - was[name]) >= newDateMs)
  return hasMoved || now.place !== was.place || hasRunningLot(before, saleId) !== hasRunningLot(after, saleId)
}

/** A correction is due if the reader has wanted notices ever since the sale last changed. */
async function* checkLastWords(scene: Scene): AsyncGenerator<Verdict> {
  const { after, past } = scene
  const episodes = [...past, scene]
  const notices = episodes.flatMap((episode, at) =>
    listNotices(episode).map((notice) => ({ ...notice, since: episodes.slice(at) })),
  )

  for (const notice of notices) {
    const { channel, readerId, saleId, since } = notice
    if (saleId === undefined || notice !== notices.findLast((one) => isSameAudience(after, one, notice)))
      continue
    const changedAt = since.findLastIndex((episode) => hasSaleChanged(episode, saleId))
    const isOver = !hasRunningLot(after, saleId)
    const isListening = since
      .slice(Math.max(0, changedAt))
      .every((one) => wantsNotices(one.after, notice, isOver))
    if (isListening && (await listChannels(scene, readerId)).includes(channel))
      yield* checkLastWord(scene, notice, saleId)
  }
}

export async function* noticesAreTrue(scene: Scene): AsyncGenerator<Verdict> {
  yield* checkArrivals(scene)
  yield* checkNews(scene)
  yield* checkLastWords(scene)
}
