/** Moves that take no request, or several. */

import { until } from '../../support/until.ts'
import type { Json } from '../steps.ts'
import { consignorPlays, reopeningPlays } from './afterthought-deeds.ts'
import { biddingPlays } from './bidding-deeds.ts'
import { bookPlays } from './book-deeds.ts'
import { interestPlays } from './interest-deeds.ts'
import { limitPlays } from './limit-deeds.ts'
import { moneyPlays } from './money-deeds.ts'
import type { Deed } from './moves.ts'
import { offerPlays } from './offer-deeds.ts'
import { orderPlays } from './order-deeds.ts'
import { staffPlays } from './staff-deeds.ts'
import type { Play } from './stage.ts'
import { phonePlays } from './texting.ts'

const mailedCode = /^\d{6,8}$/m
/** An address that is closed gets advice instead of a code. */
const answerToCodeRequest = /^\d{6,8}$|not confirmed for signing in|no está confirmada para iniciar/m

const plays: Readonly<Record<Deed, Play>> = {
  ...biddingPlays,
  ...bookPlays,
  ...limitPlays,
  ...consignorPlays,
  ...interestPlays,
  ...moneyPlays,
  ...offerPlays,
  ...orderPlays,
  ...phonePlays,
  ...reopeningPlays,
  ...staffPlays,

  /** The observer opens them. */
  openMailedLinks: async (stage) => stage.note(undefined, 'openMailedLinks', '(every mailbox)'),

  /** Two guests held each other's paddles, so all that staff entered for them changes hands. */
  async mixUpPaddles(stage, { guest, other, sale }, view) {
    const saleId = stage.cast.findId(sale)
    const paddle = view.findPaddle(saleId, stage.cast.findId(guest))?.paddle
    const withPaddle = view.findPaddle(saleId, stage.cast.findId(other))?.paddle
    const path = `/sales/${saleId}/paddles/swap`
    const preview = async (move: readonly string[]): Promise<Json> =>
      (await stage.send('olga', 'POST', path, { paddle, withPaddle, move, dryRun: true })).body
    const { entries = [] } = await preview([])
    const move = entries.filter(({ obstacle }: Json) => !obstacle).map(({ id }: Json) => id)
    await stage.act('olga', 'swapPaddles', path, { paddle, withPaddle, move }, await preview(move))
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
    if (messages.filter(({ text, to }) => to === email && answerToCodeRequest.test(text)).length >= 4) return
    const from = messages.length
    if ((await stage.send(guest, 'POST', '/sign-in/email/start', { email })).status >= 400) return
    const findAnswer = () => messages.slice(from).find(({ text }) => answerToCodeRequest.test(text))
    await until('a sign-in code or advice', () => findAnswer() !== undefined)
    const [code] = mailedCode.exec(findAnswer()?.text ?? '') ?? []
    if (code === undefined) return

    const body = { email, code, signOutOthers: seed % 2 === 0 }
    const { account, choices, proof } =
      (await stage.act(guest, 'checkEmailCode', '/sign-in/email/check', body)) ?? {}
    const chosen = choices?.find(({ id }: Json) => id === view.resolve(cast.findId(guest)))
    const signedIn =
      account ??
      (chosen && (await stage.act(guest, 'chooseAccount', '/sign-in/email/choose', { proof, id: chosen.id })))
    if (signedIn)
      cast.keys.push({ kind: 'device', secret: signedIn.token, holder: guest, subject: signedIn.id })
  },
}

/** Plays a deed or a single operation. */
export const playMove: Play = (stage, move, view) =>
  Object.hasOwn(plays, move.name) ? plays[move.name as Deed](stage, move, view) : stage.operate(move, view)
