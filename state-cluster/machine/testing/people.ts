/**
 * Random commands about people. They are separate from streams.ts, so that the seeds of recorded histories
 * keep their entries. Few ids, addresses and codes are used, so that commands collide.
 */
import { Random } from '../../../lib/runtime/random.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { Command } from '../core/domain.ts'

const ids = ['ann', 'bob', 'eve', 'zoe', 'ida', 'max'] as SubjectId[]
const addresses = ['ann@example.org', 'bob@example.org', 'eve@example.org']
const seller = 'sam' as SubjectId

export class PeopleStream {
  private readonly random: Random
  private made = 0

  constructor(seed: number) {
    this.random = new Random(seed)
  }

  next(nowMs: number): Command {
    const { random } = this
    const buyerId = random.pick(ids)
    const email = random.pick(addresses)
    const codeHash = `hash-${random.below(2)}`
    const attemptId = `attempt-${this.made++}`
    const roll = random.below(22)
    if (roll === 20) {
      const mail = { serverId: 's1' as ServerId, kind: 'INVITATION', buyerId } as const
      const request = { subject: seller, requestId: `mail-${this.made % 6}` as RequestId }
      return this.made % 2 === 0
        ? { type: 'queue_mail', ...mail }
        : { type: 'request_mail', ...request, ...mail }
    }
    if (roll === 21) return { type: 'note_mail', buyerId }
    if (roll < 4) return this.registration(buyerId)
    if (roll < 7)
      return {
        type: 'change_buyer',
        buyerId,
        ...this.contact(),
        ...(random.chance(0.2) && { vouchFor: email }),
        ...(random.chance(0.2) && { mailOptOut: random.chance(0.5) }),
        ...(random.chance(0.2) && { onlyIfAddedBy: seller }),
        ...(random.chance(0.2) && { tokenIssuedAtMs: nowMs - random.below(3_600_000) }),
      }
    if (roll < 10) return { type: 'set_sign_in_code', email, codeHash }
    if (roll < 13)
      return {
        type: 'try_sign_in_code',
        email,
        codeHash,
        attemptId,
        nowMs,
        ...(random.chance(0.6) && { callerId: buyerId }),
      }
    if (roll < 16)
      return {
        type: 'watch_lot',
        buyerId,
        auctionId: `a${random.below(4)}` as AuctionId,
        isWatching: random.chance(0.7),
      }
    if (roll < 18)
      return { type: 'remove_buyer', buyerId, ...(random.chance(0.2) && { retainsDetails: true }) }
    return {
      type: random.pick(['keep_buyer', 'note_bidder', 'finish_erasure', 'finish_erasure'] as const),
      buyerId,
    }
  }

  /** Like `next`, mixed with the commands of the feature `one_account`. */
  nextWithMerges(nowMs: number): Command {
    const { random } = this
    if (random.chance(0.7)) return this.next(nowMs)
    const buyerId = random.pick(ids)
    const email = random.pick(addresses)
    const flag = random.chance(0.5)
    const attemptId = `attempt-${this.made++}`
    return random.pick<Command>([
      { type: 'prove_address', email, codeHash: 'hash-0', attemptId, callerId: buyerId },
      { type: 'claim_record', buyerId, email, nowMs, attemptId, hasToken: flag },
      {
        type: 'claim_record',
        buyerId,
        email,
        nowMs,
        attemptId,
        hasToken: flag,
        endsTokens: true,
        invitedAtMs: nowMs,
      },
      { type: 'merge_records', fromId: buyerId, intoId: random.pick(ids), prefersFrom: flag },
      { type: 'note_erased', buyerId, isErased: flag },
      { type: 'note_bounce', buyerId, hasBounced: flag },
    ])
  }

  /** Like `nextWithMerges`, mixed with the commands of the feature `text_messages`. */
  nextWithTexts(nowMs: number): Command {
    const { random } = this
    if (random.chance(0.5)) return this.nextWithMerges(nowMs)
    const buyerId = random.pick(ids)
    const number = random.pick(['+12025550100', '+12025550101'])
    const flag = random.chance(0.5)
    const attemptId = `attempt-${this.made++}`
    const code = { numberHash: `hash of ${number}`, codeHash: `hash-${random.below(2)}` }
    const share = random.pick(['alerts', 'codes', 'newCodes'] as const)
    const cause = random.pick(['stopped', 'number', 'unregistered'] as const)
    const wins = [{ auctionId: `a${random.below(4)}` as AuctionId, price: 100 }]
    return random.pick<Command>([
      { type: 'allow_texts', buyerId, number, status: flag ? 'verified' : 'alerts_only' },
      { type: 'allow_texts', buyerId, number, status: 'vouched', by: seller },
      { type: 'end_texts', buyerId, reason: random.pick(['own_choice', 'by_staff', 'mistake'] as const) },
      { type: 'note_stop', number, isStopped: flag },
      { type: 'set_text_code', ...code },
      { type: 'use_text_code', ...code, attemptId },
      { type: 'claim_by_number', buyerId, number, stored: '555 0100', nowMs, attemptId, hasToken: flag },
      { type: 'reserve_text', buyerId, number, share, shareLimit: 4, numberLimit: 2 },
      { type: 'note_text', number, isLate: flag },
      { type: 'note_text', buyerId, number, cause, isLate: flag, refunds: share },
      { type: 'note_texted', buyerId, history: { bidding: {}, wins, winSentAtMs: nowMs } },
    ])
  }

  /** Like `nextWithTexts`, mixed with the commands and fields of the feature `right_phone`. */
  nextWithReports(nowMs: number): Command {
    const { random } = this
    if (random.chance(0.6)) return this.nextWithTexts(nowMs)
    const buyerId = random.pick(ids)
    const number = '+12025550100'
    const textId = `SM${random.below(4)}`
    const auctionId = `a${random.below(4)}` as AuctionId
    const history = { bidding: {}, wins: [{ auctionId, price: 100 }], winSentAtMs: nowMs }
    const sent = {
      textId,
      kind: 'result',
      about: auctionId,
      resends: random.below(5),
      lots: [auctionId],
    } as const
    return random.pick<Command>([
      { type: 'change_buyer', buyerId, phone: '555 0100', listsPhone: true },
      { type: 'allow_texts', buyerId, number, status: 'vouched', by: seller },
      { type: 'reserve_text', number, share: 'codes', shareLimit: 40, numberLimit: 2, carryMs: 30_000 },
      { type: 'note_texted', buyerId, history, sent },
      { type: 'note_text', number, textId, isLate: true, ...(random.chance(0.7) && { cause: 'expired' }) },
      { type: 'note_reply', number, text: 'Wrong number' },
      { type: 'note_push', buyerId, endpointId: 'phone', word: { auctionId, told: 'won', price: 100 } },
    ])
  }

  /** Like `nextWithReports`, mixed with the commands and fields of the feature `delivered_notices`. */
  nextWithWarnings(nowMs: number): Command {
    const { random } = this
    if (random.chance(0.7)) return this.nextWithReports(nowMs)
    const buyerId = random.pick(ids)
    const serverId = 's1' as ServerId
    const changes = [random.pick(['replaced', 'restored'] as const), 'postal', 'merged'] as const
    const warns = { serverId, changes, ...(random.chance(0.5) && { isOwn: true as const }) }
    const postalAddress = `${random.below(2)} High Street`
    return random.pick<Command>([
      { ...this.registration(buyerId), warns },
      { type: 'change_buyer', buyerId, ...this.contact(), postalAddress, warns },
      { type: 'merge_records', fromId: buyerId, intoId: random.pick(ids), prefersFrom: false, warns },
      { type: 'forget_warning', buyerId, position: random.below(8) },
      { type: 'note_bounce', buyerId, hasBounced: true, ofAddress: true },
      {
        type: 'note_messages',
        notes: [{ buyerId, message: { kind: 'INVOICE', atMs: 1, fate: 'unverified' } }],
        replaces: false,
      },
    ])
  }

  private registration(buyerId: SubjectId): Extract<Command, { type: 'register_buyer' }> {
    const byStaff = this.random.chance(0.15)
    return {
      type: 'register_buyer',
      subject: byStaff ? seller : buyerId,
      requestId: `people-${this.made}` as RequestId,
      serverId: 's1' as ServerId,
      buyerId,
      name: buyerId,
      interests: [],
      ...this.contact(),
      ...(byStaff && { byStaff }),
    }
  }

  private contact(): Pick<Extract<Command, { type: 'change_buyer' }>, 'email' | 'phone' | 'language'> {
    const { random } = this
    return {
      ...(random.chance(0.7) && { email: random.pick(['', ...addresses]) }),
      ...(random.chance(0.3) && { phone: random.pick(['', '555 0100']) }),
      ...(random.chance(0.2) && { language: 'es' }),
    }
  }
}
