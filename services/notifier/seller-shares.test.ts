import { memoryUsage } from 'node:process'
import { expect, test } from 'vitest'
import type { MailDraft } from '../../lib/mail/layout.ts'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { MailNotice } from '../../protocol/office/mail.ts'
import { SellerShares } from './seller-shares.ts'

const buildNotice = (sellerId: string, fields: object): MailNotice =>
  ({ kind: 'INVOICE', recipient: 'ann', about: 'invoice', seller: { id: sellerId }, ...fields }) as MailNotice

/** Tries a hundred messages, and returns how many were allowed. */
function countSent(shares: SellerShares, build: (at: number) => MailNotice, dailyLimit?: number): number {
  let sent = 0
  for (let at = 0; at < 100; at++) {
    if (shares.explainRefusal(build(at), dailyLimit) !== undefined) continue
    shares.noteSent(build(at), dailyLimit)
    sent += 1
  }
  return sent
}

test('SHARE3 a seller gets a quarter of the daily limit, and has it again a day later', () => {
  const clock = new ManualClock()
  const shares = new SellerShares(clock)
  const toMany = (sellerId: string) => (at: number) => buildNotice(sellerId, { recipient: `buyer-${at}` })

  expect([countSent(shares, toMany('mal'), 100), countSent(shares, toMany('sue'), 100)]).toEqual([25, 25])
  expect(countSent(shares, () => buildNotice('', { seller: undefined }), 100)).toBe(100)
  clock.advance(86_400_001)
  expect(countSent(shares, toMany('mal'), 100)).toBe(25)
})

test("SHARE3 a seller's messages to one person are limited, and news of that person's own bids is not", () => {
  const shares = new SellerShares(new ManualClock())
  expect(countSent(shares, () => buildNotice('mal', {}))).toBe(3)
  expect(countSent(shares, (at) => buildNotice('sue', { about: `invoice-${at}` }))).toBe(30)
  expect(countSent(shares, () => buildNotice('mal', { kind: 'OUTBID' }))).toBe(100)
})

test('SHARE3 the reminders of many watched lots leave room for the invoice, and each is repeated three times at most', () => {
  const shares = new SellerShares(new ManualClock())
  const remind = (about: string) => buildNotice('mal', { kind: 'LOT_COMING_UP', about })

  expect(countSent(shares, (at) => remind(`lot-${at}`))).toBe(100)
  expect(countSent(shares, () => remind('another lot'))).toBe(3)
  expect(countSent(shares, () => buildNotice('mal', {}))).toBe(3)
})

test('SHARE3 a correction is no repeat, and counts only among the thirty', () => {
  const shares = new SellerShares(new ManualClock())
  const notice = buildNotice('mal', {})
  function trySending(amount: string, at: number): boolean {
    const draft: MailDraft = {
      language: 'en',
      subject: '',
      blocks: [{ amounts: [{ label: `Lot ${at}`, amount }] }],
    }
    if (shares.explainRefusal(notice, undefined, draft) !== undefined) return false
    shares.noteSent(notice, undefined, draft)
    return true
  }

  expect(['$9', '$9', '$9', '$9'].map(trySending)).toEqual([true, true, true, false])
  expect(['$7', '$9'].map(trySending)).toEqual([true, true])
  expect(countSent(shares, () => buildNotice('mal', { kind: 'WIN_REPRICED' }))).toBe(25)
})

test('SHARE3 at the limit, the latest new date waits, and other mail is dropped and recorded', async () => {
  const clock = new ManualClock()
  const shares = new SellerShares(clock)
  const fates: string[] = []
  const source = { noteFate: async (_: MailNotice, fate: string) => void fates.push(fate) }
  const enforce = async (notice: MailNotice) => {
    const result = await shares.enforce(source, { notice, channel: 'mail', dailyLimit: undefined })
    return result?.ok === false ? result.failure : 'sent'
  }
  const move = (atMs: number) => buildNotice('mal', { kind: 'SALE_RESCHEDULED', atMs })
  expect(countSent(shares, move)).toBe(30)

  expect([await enforce(move(101)), await enforce(move(102))]).toEqual(['held', 'held'])
  expect([await enforce(move(101)), await enforce(move(102))]).toEqual(['obsolete', 'held'])
  expect(await enforce(buildNotice('mal', { isByOperator: true }))).toBe('sent')
  expect([await enforce(buildNotice('mal', {})), fates]).toEqual(['obsolete', ['seller_limit']])

  clock.advance(86_400_001)
  expect(await enforce(move(102))).toBe('sent')
})

test('SHARE3 only 2,500 corrections wait, and a further one is dropped and recorded', async () => {
  const clock = new ManualClock()
  const shares = new SellerShares(clock)
  const fates: string[] = []
  const source = { noteFate: async (_: MailNotice, fate: string) => void fates.push(fate) }
  const correct = (lot: number) => buildNotice('mal', { kind: 'LOT_CORRECTED', about: `lot-${lot}`, atMs: 1 })
  const isHeld = async (lot: number) => {
    const result = await shares.enforce(source, { notice: correct(lot), channel: 'mail', dailyLimit: 4 })
    return result?.ok === false && result.failure === 'held'
  }
  expect(countSent(shares, correct, 4)).toBe(1)

  for (let lot = 1; lot <= 2_500; lot++) await isHeld(lot)
  expect([await isHeld(2_501), await isHeld(1), fates]).toEqual([false, true, ['seller_limit']])

  // Those that no longer come back leave their room to others.
  clock.advance(600_000)
  expect(await isHeld(2_502)).toBe(true)
})

test('SHARE3 a second new date waits for each reader of the first, and a flood of them is limited', async () => {
  const shares = new SellerShares(new ManualClock())
  const source = { noteFate: async () => {} }
  const move = (reader: number, atMs: number) =>
    buildNotice('mal', { kind: 'SALE_RESCHEDULED', recipient: `buyer-${reader}`, atMs })
  async function countHeld(atMs: number): Promise<number> {
    let held = 0
    for (let reader = 1; reader <= 1_500; reader++) {
      const notice = move(reader, atMs)
      const result = await shares.enforce(source, { notice, channel: 'mail', dailyLimit: 4 })
      if (result?.ok === false && result.failure === 'held') held += 1
    }
    return held
  }
  shares.noteSent(move(0, 1), 4)

  expect([await countHeld(1), await countHeld(2)]).toEqual([1_500, 1_500])
  // Each comes back, in either order, and only the latest stays.
  expect([await countHeld(2), await countHeld(1)]).toEqual([1_500, 0])
  expect([await countHeld(3), await countHeld(4), await countHeld(5)]).toEqual([1_500, 1_500, 0])
})

test('a notifier that has sent nothing keeps no memory for its counts', () => {
  const before = memoryUsage().arrayBuffers
  const shares = new SellerShares(new ManualClock())

  expect(memoryUsage().arrayBuffers - before).toBeLessThan(100_000)
  expect(countSent(shares, () => buildNotice('mal', {}))).toBe(3)
})
