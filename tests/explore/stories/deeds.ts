/** Moves that take no request, or several. */
import { until } from '../../support/until.ts'
import type { Json } from '../steps.ts'
import { sendFrame } from './cast.ts'
import type { Deed, Move } from './moves.ts'
import type { Stage } from './stage.ts'
import type { View } from './view.ts'

type Play = (stage: Stage, move: Move, view: View) => Promise<void>

const mailedCode = /^\d{6,8}$/m

async function bid(stage: Stage, { guest }: Move, lot: Json, raise = 0): Promise<boolean> {
  const device = stage.cast.listDevices(guest).at(-1)
  if (device === undefined || lot === undefined) return false
  const body = { auctionId: lot.id, amount: lot.askingBid + raise }
  const requestId = `${lot.id.split(':')[1]}-${lot.seq}-${raise}-${lot.id.slice(0, 20)}`
  const reply = await sendFrame(device, stage.deployment.url, { type: 'place_bid', ...body, requestId })
  if (reply?.type !== 'bid_accepted') return false
  stage.note(guest, 'placeBid', '(socket) place_bid', body)
  return true
}

/** The guest's latest card payment that has money left. */
function findCharge({ cast, deployment }: Stage, { guest }: Move): Json {
  const { stripe } = deployment.services
  return stripe.charges.findLast(
    ({ amount, id, metadata }) =>
      metadata.buyer_id === cast.findId(guest) &&
      stripe.refunded(id) < amount &&
      !stripe.all('dispute').some(({ payment_intent }) => payment_intent === id),
  )
}

export const plays: Readonly<Record<Deed, Play>> = {
  async bidOnSocket(stage, move, view) {
    const values = stage.drawValues(move, view)
    const lot = values.findOpenLot()
    if (values.random.chance(0.6)) await bid(stage, { ...move, guest: move.other }, lot)
    await bid(stage, move, lot, 3_000)
  },

  async win(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    if (await bid(stage, move, lot, 9_000))
      await stage.act('olga', 'closeAuction', `/auctions/${lot.id}/close`, {})
  },

  /** On a busy machine the lot can close before the bid. The next one then stays open for longer. */
  async winByTimer(stage, move, view) {
    const saleId = stage.cast.findId(move.sale)
    const read = async ({ id }: Json): Promise<Json> => (await stage.deployment.read(`/auctions/${id}`)).body
    for (let durationMs = 400; view.findPaddle(saleId, stage.cast.findId(move.guest)); durationMs *= 4) {
      const terms = {
        lot: String(durationMs * 10 + (move.seed % 1_000)),
        title: 'Timed',
        openingBid: 10_000,
        durationMs,
      }
      const lot = await stage.act('olga', 'createLot', `/sales/${saleId}/lots`, terms)
      if (lot === undefined) return
      const hasBid = await bid(stage, move, lot)
      const { closesAt, status } = await read(lot)
      // The sale's own terms may have set a later close.
      if (closesAt - lot.opensAt > durationMs || status === 'paused' || status === 'scheduled') return
      await until('the timer', async () => (await read(lot)).status !== 'open')
      if (hasBid || status === 'open') return
    }
  },

  rehearse: (stage, move, view) =>
    stage.operate({ ...move, name: 'copySale', fixed: { practice: true, lots: 'all', guests: true } }, view),

  async useKey(stage, { guest }) {
    const unused = stage.cast.keys.filter(({ kind }) => kind !== 'device')
    const key = unused.findLast(({ holder }) => holder === guest) ?? unused.at(-1)
    if (key !== undefined) await stage.redeem(key)
  },

  async signInByMail(stage, { guest, seed }, view) {
    const { cast, deployment } = stage
    const { messages } = deployment.services.mail
    const email = view.people[cast.findId(guest)]?.email
    if (!email?.startsWith(`${guest}.`)) return
    // An address gets at most five codes in an hour.
    if (messages.filter(({ text, to }) => to === email && mailedCode.test(text)).length >= 4) return
    const from = messages.length
    if ((await stage.send(undefined, 'POST', '/sign-in/email/start', { email })).status >= 400) return
    const findCode = () => messages.slice(from).flatMap(({ text }) => mailedCode.exec(text) ?? [])[0]
    await until('a sign-in code', () => findCode() !== undefined)
    const body = { email, code: findCode(), signOutOthers: seed % 2 === 0 }
    const { account, choices, proof } =
      (await stage.act(guest, 'checkEmailCode', '/sign-in/email/check', body)) ?? {}
    const chosen = choices?.find(({ id }: Json) => id === view.resolve(cast.findId(guest)))
    const signedIn =
      account ??
      (chosen && (await stage.act(guest, 'chooseAccount', '/sign-in/email/choose', { proof, id: chosen.id })))
    if (signedIn)
      cast.keys.push({ kind: 'device', secret: signedIn.token, holder: guest, subject: signedIn.id })
  },

  async refundAtStripe(stage, move) {
    const { stripe } = stage.deployment.services
    const charge = findCharge(stage, move)
    if (charge === undefined) return
    const amount = Math.ceil((charge.amount - stripe.refunded(charge.id)) / (1 + (move.seed % 2)))
    stripe.refund({ payment_intent: charge.id, amount })
    stage.note(undefined, 'refundAtStripe', `Stripe's dashboard refunds ${move.guest}`, { amount })
  },

  async loseDispute(stage, move) {
    const { stripe } = stage.deployment.services
    const charge = findCharge(stage, move)
    if (charge === undefined || stripe.refunded(charge.id) > 0) return
    stripe.closeDispute(stripe.dispute(charge.id)['id'], 'lost')
    stage.note(undefined, 'loseDispute', `The bank takes back the payment of ${move.guest}`, {
      amount: charge.amount,
    })
  },
}
