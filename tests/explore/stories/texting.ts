/** The guests' side of text messages and push. */
import { until } from '../../support/until.ts'
import type { Json } from '../steps.ts'
import { guests, type Key } from './cast.ts'
import type { Play, Stage } from './stage.ts'

/** Staff enter each guest's number again, which lets them record the consent without verifying the account. */
export async function agreeToTexts(stage: Stage): Promise<void> {
  const { cast, deployment } = stage
  for (const guest of guests) {
    const path = `/buyers/${cast.findId(guest)}`
    await stage.send('olga', 'PATCH', path, { phone: '' })
    const { body } = await stage.send('olga', 'PATCH', path, {
      phone: cast.listSecrets(guest).phone,
      texts: true,
    })
    if (body.texts !== 'on') throw deployment.explain('no texts', JSON.stringify(body))
  }
}

const wrongPrefix = '+1303'
const answerToCodeRequest =
  /is your sign-in code|not confirmed for signing in|clave de acceso|confirmado para entrar/
const pushedKinds = ['OUTBID', 'WON_AUCTION', 'REOPENED_AUCTION', 'CANCELED_AUCTION']

export const isMistyped = (person: Json): boolean => person?.textNumber?.startsWith(wrongPrefix) === true

/** Asks for a code at a number that a record has. Resolves with the account, if the number signs in to exactly one. */
async function signInAt(stage: Stage, phone: string): Promise<Json> {
  const listAnswers = () =>
    stage.deployment.services.twilio.texts.filter(
      ({ body, to }) => to === phone && answerToCodeRequest.test(body),
    )
  const earlier = listAnswers().length
  // A number gets at most five codes in an hour.
  if (earlier >= 4 || !(await stage.act(undefined, 'startTextSignIn', '/sign-in/text/start', { phone })))
    return undefined

  await until('a known number gets a code or advice', () => listAnswers().length > earlier)
  const code = /\d{8}/.exec(listAnswers().at(-1)?.body ?? '')?.[0]
  return code && (await stage.send(undefined, 'POST', '/sign-in/text/check', { phone, code })).body.account
}

export const phonePlays = {
  /** The number stays wrong during the following moves, until somebody changes it. */
  async mistypeNumber(stage, { guest, seed }) {
    const { cast } = stage
    const phone = `${wrongPrefix}${5_000_000 + cast.serial * 1_000 + (seed % 1_000)}`
    await stage.act('olga', 'changeBuyer', `/buyers/${cast.findId(guest)}`, { phone, texts: true })
  },

  /** The owner of a mistyped number asks for a code. If that lets them in, they turn on push. */
  async tryWrongNumber(stage, { guest, seed }, view) {
    const person = view.people[view.resolve(stage.cast.findId(guest))]
    const account = isMistyped(person) && (await signInAt(stage, person.textNumber))
    if (!account) return

    const device: Key = { kind: 'device', secret: account.token, subject: account.id, holder: guest }
    const url = stage.deployment.services.push.addressFor(`${account.id}.${seed}`)
    await stage.send(device, 'POST', `/buyers/${account.id}/endpoints/stranger`, { url, kinds: pushedKinds })
    stage.note(undefined, 'strangerSignsIn', `/buyers/${account.id}`, {
      device,
      phone: person.textNumber,
      url,
    })
  },

  /** Olga uses the guest's page, and her colleagues try at the door. */
  async correctNumber(stage, { guest, staff }, view) {
    const { cast } = stage
    const bidderId = view.resolve(cast.findId(guest))
    if (!isMistyped(view.people[bidderId])) return

    const change = { phone: cast.listSecrets(guest).phone, texts: true }
    if (staff === 'olga') await stage.act(staff, 'changeBuyer', `/buyers/${bidderId}`, change)
    else
      await stage.act(staff, 'checkIn', `/sales/${cast.findId('gala')}/arrivals`, {
        bidderId,
        again: true,
        ...change,
      })
  },

  async signInByText(stage, { guest }, view) {
    const { cast } = stage
    const { phone } = cast.listSecrets(guest)
    const account =
      view.people[view.resolve(cast.findId(guest))]?.textNumber === phone && (await signInAt(stage, phone))
    if (!account) return

    cast.keys.push({ kind: 'device', secret: account.token, holder: guest, subject: account.id })
    stage.note(undefined, 'signInByText', '/sign-in/text/check', { phone })
  },

  /** The guest hears that they are outbid, and staff then strike out the other bid. */
  async regainLead(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    if (lot === undefined) return
    await stage.act(move.guest, 'placeBid', '/bids', {
      auctionId: lot.id,
      amount: lot.askingBid,
      multiplier: lot.multiplier,
    })
    await stage.act(move.other, 'placeBid', '/bids', {
      auctionId: lot.id,
      amount: lot.askingBid + 9_000,
      multiplier: lot.multiplier,
    })
    await stage.deployment.drain()

    const removal = { bidderId: stage.cast.findId(move.other), reason: 'A slip' }
    await stage.act('olga', 'removeBids', `/auctions/${lot.id}/remove-bids`, removal)
  },

  /** Each time in another browser. */
  async turnOnPush(stage, { guest, seed }) {
    const id = stage.cast.findId(guest)
    const url = stage.deployment.services.push.addressFor(`${id}.${seed}`)
    await stage.act(guest, 'setEndpoint', `/buyers/${id}/endpoints/push-${seed}`, { url, kinds: pushedKinds })
  },
} satisfies Record<string, Play>
