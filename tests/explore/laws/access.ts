/** Laws 8 and 9: who may see whose record, and for how long. */

import { setTimeout } from 'node:timers/promises'
import { listDifferences } from '../differences.ts'
import {
  type Guest,
  guests,
  isGuest,
  isOperator,
  type Key,
  type Name,
  sendFrame,
  toHuman,
} from '../stories/cast.ts'
import type { Act } from '../stories/stage.ts'
import { isMistyped } from '../stories/texting.ts'
import type { View } from '../stories/view.ts'
import { type Episode, isLive, listNew, type Scene } from './episode.ts'
import { readSubscriptions } from './push.ts'
import { check, type Verdict } from './verdicts.ts'

/** The pairs of guests who are merged or share a paddle in a real sale, in both orders. */
function listJoined({ cast }: Scene, view: View): [Guest, Guest, string][] {
  return view.realSales.flatMap(({ id }) =>
    guests.flatMap((one) =>
      guests
        .filter(
          (other) =>
            toHuman(one) !== toHuman(other) && view.shareBill(id, cast.findId(one), cast.findId(other)),
        )
        .map((other): [Guest, Guest, string] => [one, other, id]),
    ),
  )
}

/** Who has been given whose details at some time. Unlinking cannot make anybody forget. */
export class Acquaintance {
  #known = new Set(['sol ann', 'sol cy'])

  update(scene: Scene): Set<string> {
    const { acts, after, cast } = scene
    const known = new Set(this.#known)
    for (const [one, other] of listJoined(scene, after)) known.add(`${toHuman(one)} ${toHuman(other)}`)
    // A seller meets a guest who joins their sale, or whom an operator adds to it.
    const own = after.sales.filter(({ id }) => cast.findName(id) !== 'gala' && cast.findName(id) !== 'spring')
    if (acts.every(({ actor }) => actor !== 'sol'))
      for (const guest of guests)
        if (
          own.some(
            ({ id }) =>
              after.findPaddle(id, cast.findId(guest)) && !scene.before.findPaddle(id, cast.findId(guest)),
          )
        )
          known.add(`sol ${toHuman(guest)}`)
    for (const pair of known)
      for (const next of known)
        if (next.startsWith(`${pair.split(' ')[1]} `))
          known.add(`${pair.split(' ')[0]} ${next.split(' ')[1]}`)
    return known
  }

  remember(scene: Scene): void {
    this.#known = this.update(scene)
  }
}

async function holdsMoneyRight({ stage }: Scene, actor: Name, saleId: string): Promise<boolean> {
  return (
    isOperator(actor) ||
    (await stage.send(actor, 'GET', `/sales/${saleId}`)).body.permissions?.includes('money.read')
  )
}

/** Everything that a device reads about its own account, or the seller about their sale. */
async function readOwn({ after, cast, saleId, stage }: Scene, key: Key): Promise<string> {
  const market = cast.findId('market')
  const paths = isGuest(key.holder)
    ? [`/buyers/${key.subject}`, `/buyers/${key.subject}/invoices`, `/sales/${saleId}/paddle`]
    : [
        '/people',
        `/sales/${market}/invoices`,
        `/sales/${market}/purchases`,
        ...Object.keys(after.people).map((id) => `/buyers/${id}`),
      ]
  return JSON.stringify(await Promise.all(paths.map((path) => stage.send(key, 'GET', path))))
}

export async function* recordHasOnePerson(scene: Scene): AsyncGenerator<Verdict> {
  const { acquaintance, acts, after, before, cast, mail } = scene
  const [{ actor, name } = {} as Partial<Act>] = acts
  const earlier = listJoined(scene, before).map(String)
  for (const [owner, other, saleId] of listJoined(scene, after).filter(
    (pair) => !earlier.includes(String(pair)),
  )) {
    if (actor === undefined || isGuest(actor) || before.findSale(saleId) === undefined) continue
    // A name on the guest list, with nothing bought, is still the organisers' own record.
    if (!before.purchases.some(({ bidderId }) => bidderId === cast.findId(owner))) continue
    // A merge that only moves purchases closes one paddle, whose holder gets no access to the other's bill.
    const pair = [owner, other].map((guest) => after.resolve(cast.findId(guest)))
    if (pair[0] !== pair[1] && !pair.every((id) => after.isApproved(saleId, id))) continue
    yield check(
      'only staff with the right to money join two people',
      await holdsMoneyRight(scene, actor, saleId),
      `${actor} gave ${other} the bill of ${owner}`,
    )
    const addresses = [before, after].map((view) => view.findAddress(cast.findId(owner), 'news'))
    if (addresses.every(Boolean))
      yield check(
        `people are told of ${name}`,
        mail.some(({ to }) => addresses.includes(to)),
        `${other} now shares the bill of ${owner}, who got no message`,
      )
  }

  const describe = ({ people, sales }: View) => [
    people,
    sales.map(({ invoices, paddles }) => [
      paddles.map(({ bidderId, card, paddle }) => [bidderId, card, paddle]),
      invoices.length,
    ]),
  ]
  if (listDifferences(describe(before), describe(after)).next().done && actor !== 'sol') return
  const known = acquaintance.update(scene)
  for (const viewer of [...guests, 'sol'] as const) {
    const device = cast.listDevices(viewer).at(-1)
    const seen =
      (device ? await readOwn(scene, device) : '') +
      JSON.stringify(acts.filter((act) => act.actor === viewer))
    for (const owner of guests) {
      const { card, phone, postalAddress } = cast.listSecrets(owner)
      const leaked = [phone, postalAddress, `"last4":"${card.slice(-4)}"`].find((secret) =>
        seen.includes(secret),
      )
      if (toHuman(owner) !== toHuman(viewer) && !known.has(`${toHuman(viewer)} ${toHuman(owner)}`))
        yield check(
          `${isGuest(viewer) ? 'a guest' : 'a seller'} sees no details of a stranger`,
          leaked === undefined,
          `${viewer} reads ${leaked} of ${owner}`,
        )
    }
  }
}

/** An erasure waits for a bid that can still win, so that staff can bill the winner. */
export function* winnerHasName({ acts, after, before, saleId }: Scene): Generator<Verdict> {
  if (!acts.some(({ name }) => name === 'removeBuyer')) return
  for (const { auctionId, payerId } of listNew(before.purchases, after.purchases).filter(isLive)) {
    const buyer = after.findSale(saleId)?.buyers.find(({ bidderId }) => bidderId === payerId)
    if (buyer?.balance > 0 && before.people[payerId] !== undefined)
      yield check(
        'a winner who owes money has a name',
        buyer.name !== undefined,
        `${payerId} won ${auctionId}, and staff see no name`,
      )
  }
}

/** The keys that an act must end. */
function listEnded({ after, cast, keys, past }: Scene, { body, device, name, path, response }: Act): Key[] {
  const id = body.subject ?? decodeURIComponent(path.split('/')[2] ?? '')
  const isHeld = ({ subject }: Key, by = id): boolean => after.resolve(subject) === after.resolve(by)
  const isSetUp = ({ setUpBy }: Key): boolean => setUpBy !== undefined && cast.findId(setUpBy) === id
  // Removing somebody who is no longer on the staff does nothing.
  if (
    name === 'removeStaff' &&
    past.some(({ acts }) => acts.some((act) => act.name === name && act.path === path))
  )
    return []
  if (name === 'revokeTokens' || name === 'removeStaff')
    return keys.filter((key) => isHeld(key) || isSetUp(key))
  if (name === 'revokeGuestLinks')
    return keys.filter((key) => isSetUp(key) && !isOperator(key.setUpBy as Name))
  if (name === 'signOutStaff') return keys.filter((key) => isHeld(key))
  if (name === 'endOtherSessions') return keys.filter((key) => isHeld(key, device?.subject))
  if (body.signOutOthers && response.account)
    return keys.filter((key) => key.kind === 'device' && isHeld(key, response.account.id))
  return []
}

async function letsIn({ stage }: Scene, key: Key): Promise<boolean> {
  if (key.kind !== 'device') {
    const [path, field] =
      key.kind === 'code' ? ['/sign-in/redeem', 'code'] : ['/sign-in/invitation', 'invitation']
    return (await stage.send(undefined, 'POST', path, { [field]: key.secret })).status < 400
  }
  if ((await stage.send(key, 'GET', `/buyers/${key.subject}`)).status !== 401) return true
  if (key.socket === undefined) return false
  // The server has a second in which to close the socket. Each reply shows that it has had another turn to do so.
  for (let turn = 0; turn < 100; turn++, await setTimeout(50))
    if ((await sendFrame(key, stage.deployment.url, { type: 'sync_time', t0: 0 })) === undefined) return false
  return true
}

/** Trying a code uses it up, so the first result is kept. */
const survivors = new WeakSet<Key>()

export async function* accessEnds(scene: Scene): AsyncGenerator<Verdict> {
  for (const act of scene.acts)
    for (const key of listEnded(scene, act)) {
      const hasSurvived = survivors.has(key) || (await letsIn(scene, key))
      if (hasSurvived && key.kind !== 'device') survivors.add(key)
      const isSetUp =
        key.setUpBy !== undefined &&
        JSON.stringify([decodeURIComponent(act.path), act.body]).includes(scene.cast.findId(key.setUpBy))
      const rule = `${act.name} ends each ${key.kind} that the person ${isSetUp ? 'set up' : 'held'}`
      yield check(
        rule,
        !hasSurvived,
        `a ${key.kind} of ${key.holder}${key.setUpBy ? ` from ${key.setUpBy}` : ''} still lets them in`,
      )
    }
}

/** People throw away what has been ended. */
export function forgetEndedKeys(scene: Scene): void {
  const { acts, cast } = scene
  const ended = acts.flatMap((act) => listEnded(scene, act))
  for (const { socket } of ended) socket?.terminate()
  cast.keys = cast.keys.filter((key) => !ended.includes(key))
}

/** Somebody who has signed in through a mistyped number. `url` is their push subscription. */
interface Stranger {
  readonly device: Key
  readonly phone: string
  readonly url: string
}

const listStrangers = ({ acts }: Episode): Stranger[] =>
  acts.filter(({ name }) => name === 'strangerSignsIn').map(({ body }) => body)

/** The strangers whose number staff have just taken off its record, by whichever operation. */
function listCorrected({ acts, after, before, past }: Scene): Stranger[] {
  if (acts.some(({ actor }) => actor === undefined || isGuest(actor))) return []
  return past.flatMap(listStrangers).filter(({ device, phone }) => {
    const earlier = before.people[before.resolve(device.subject)]
    const now = after.people[after.resolve(device.subject)]
    return earlier?.textNumber === phone && now?.name !== undefined && now.textNumber !== phone
  })
}

export async function* wrongNumberStaysOut(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, before, cast, past, texts } = scene
  const proven = past.flatMap(listStrangers).map(({ phone }) => phone)
  const attempts = acts.filter(
    ({ body, name }) => name === 'startTextSignIn' && isMistyped({ textNumber: body.phone }),
  )
  for (const { phone } of attempts.map(({ body }) => body)) {
    const owner = Object.values(before.people).find((one) => one?.textNumber === phone)
    if (owner?.emailStatus === 'verified' && !proven.includes(phone))
      yield check(
        'a mistyped number opens no account whose owner has signed in',
        listStrangers(scene).length === 0,
        `a stranger is ${owner.id}`,
      )
  }

  const actor = acts[0]?.actor
  if (actor === undefined || isOperator(actor)) return
  for (const { phone } of listCorrected(scene))
    yield check(
      'only staff with the right to money replace a proven number, and it is told',
      (await holdsMoneyRight(scene, actor, cast.findId('gala'))) && texts.some(({ to }) => to === phone),
      `${actor} replaced ${phone}`,
    )
}

export async function* correctionEndsAccess(scene: Scene): AsyncGenerator<Verdict> {
  for (const { device, url } of listCorrected(scene)) {
    yield check(
      'correcting a number ends its sign-ins',
      !(await letsIn(scene, device)),
      `a stranger is still ${device.holder}`,
    )
    yield check(
      'correcting a number ends its push',
      !(await readSubscriptions(scene, device.subject)).includes(url),
      `a stranger still gets the news of ${device.holder}`,
    )
  }
}
