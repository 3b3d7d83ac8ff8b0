import * as fc from 'fast-check'
import { Packr, Unpackr } from 'msgpackr'
import { describe, expect, it } from 'vitest'
import { CodecError } from '../../lib/wire/codec.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { apply } from './apply.ts'
import { decodeCommand, decodeEntry, encodeCommand, encodeEntry, type MachineEntry } from './commands.ts'
import { InvariantError } from './core/assert.ts'
import type { Command, Reply } from './core/domain.ts'
import { decodeEvent, decodeHistory, encodeEvent, encodeHistory, keyOfEvent } from './core/events.ts'
import { streamCodes, streamKindOf } from './core/streams.ts'
import { auctionKind, bidderKind } from './engine/auctions/auction.ts'
import { epochsKind } from './engine/auctions/epochs.ts'
import { serverKind } from './engine/auctions/servers.ts'
import { termsKind } from './engine/auctions/stored-terms.ts'
import { exchange } from './engine/exchange/index.ts'
import { emptyState, rows } from './state.ts'
import { commandCodes, rejectionCodes, replyCodec } from './tables.ts'
import { accessCommands } from './testing/access.ts'
import { cardCommands } from './testing/cards.ts'
import { recordChargeClasses } from './testing/charge-classes.ts'
import { consignorCommands } from './testing/consignors.ts'
import { copyCommands } from './testing/copies.ts'
import { transferCommands } from './testing/customers.ts'
import { buildDraftCommand, draftCommandKinds } from './testing/drafts.ts'
import { givingCommands } from './testing/giving.ts'
import { guestCommands } from './testing/guests.ts'
import { playDeliveredNotices, playInterests } from './testing/interests.ts'
import { invoiceCommands } from './testing/invoices.ts'
import { letterCommands } from './testing/letters.ts'
import { recordLinks } from './testing/links.ts'
import { recordLiveSale } from './testing/live-stream.ts'
import { recordMultipliers } from './testing/multipliers.ts'
import { recordOwnRecords } from './testing/own-records.ts'
import { recordPaddleSwap } from './testing/paddle-swap.ts'
import { PeopleStream } from './testing/people.ts'
import { recordResale } from './testing/resale.ts'
import { restored } from './testing/restored.ts'
import { Sale, startMs } from './testing/sale.ts'
import { Stream } from './testing/streams.ts'
import { eveningCommands, wholeSaleCommands } from './testing/whole-sale.ts'

const packr = new Packr({ useRecords: false })
const unpackr = new Unpackr({ useRecords: false })
const throughBytes = (value: unknown): unknown => unpackr.unpack(packr.pack(value))

/** Their sale does not exist, so they emit no events. */
const draftCommands = Array.from({ length: draftCommandKinds - 1 }, (_, at) =>
  buildDraftCommand(at + 1, at, at),
)

/** Omits the commands that create the sale, so the remaining commands emit no events. */
const linkCommands = recordLinks()
  .flatMap((entry) => decodeEntry(entry).commands)
  .filter((command) => 'bookId' in command || command.type === 'save_site_webhook')
const taxCommands = [...recordChargeClasses(), ...recordMultipliers()]
  .flatMap((entry) => decodeEntry(entry).commands)
  .filter(({ type }) => type === 'set_buyer_premium' || type === 'set_standing_exemptions')

/** Entries in which every command occurs. */
function entries(count = 1_500, seed = 1) {
  const stream = new Stream(seed)
  // A stream only goes forwards in time.
  const timeline: MachineEntry = {
    version: 1,
    atMs: startMs,
    commands: [{ type: 'begin_timeline', timeline: 'b' }],
  }
  const shift: MachineEntry = { version: 1, atMs: startMs, commands: [{ type: 'shift_clock', toMs: 5 }] }
  const note: MachineEntry = {
    version: 1,
    atMs: startMs,
    commands: [
      { type: 'note_act', act: 'issue_token', object: 'bob', role: 'operator', reason: 'lost' },
      { type: 'record_lot_events', kinds: ['sold', 'outbid'] },
    ],
  }
  const request = { subject: 'bob' as SubjectId, requestId: 'r1' as RequestId, digestA: -7, digestB: 9 }
  const refusals: MachineEntry = {
    version: 1,
    atMs: startMs,
    commands: [{ type: 'refuse_command' }, { type: 'refuse_command', request }],
  }
  const trace = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`
  const marked: MachineEntry = {
    version: 1,
    atMs: startMs,
    commands: [
      { type: 'mark_trace', trace },
      {
        type: 'report_lost_bidders',
        saleId: 'spring' as never,
        serverId: 's1' as ServerId,
        bidders: 20,
        noticedMs: startMs,
      },
      { type: 'open_ledger', seed: 'seed' },
      { type: 'write_shared_record', expected: 0, sealed: 'sealed' },
      { type: 'note_own_seller', isProviderStaff: true },
      ...consignorCommands,
      ...accessCommands,
      ...invoiceCommands(),
      ...wholeSaleCommands(),
      ...copyCommands(),
      ...eveningCommands(),
      ...cardCommands(),
      ...transferCommands(),
      ...givingCommands(),
      ...guestCommands,
      ...letterCommands,
      {
        type: 'lower_maximum',
        subject: request.subject,
        requestId: request.requestId,
        auctionId: 'a1' as AuctionId,
        amount: 250,
      },
      { type: 'record_packing', bookId: 'spring', purchaseId: 'spring:p1', addressVersion: 'first' },
      {
        type: 'repeat_shipment',
        bookId: 'spring',
        purchaseId: 'spring:p1',
        orderId: 'order-1',
        by: request.subject,
      },
      ...taxCommands,
      ...linkCommands,
      ...[...playInterests(), ...playDeliveredNotices()]
        .flatMap((entry) => decodeEntry(entry).commands)
        .filter(({ type }) => type !== 'shift_clock'),
      ...[...recordOwnRecords(), ...recordPaddleSwap()].flatMap((entry) => decodeEntry(entry).commands),
      ...recordResale()
        .flatMap((entry) => decodeEntry(entry).commands)
        .filter((command) => 'bookId' in command),
      ...[...recordLiveSale(), ...recordLiveSale(true)].flatMap((entry) => decodeEntry(entry).commands),
      ...draftCommands,
    ],
  }
  const ofPeople = new PeopleStream(seed)
  const people: MachineEntry = {
    version: 1,
    atMs: startMs,
    commands: Array.from({ length: 1_000 }, () => ofPeople.nextWithWarnings(startMs)),
  }
  const incident: MachineEntry = {
    version: 1,
    atMs: 5,
    commands: [
      {
        type: 'set_aside',
        id: 'c0-7-1',
        cause: 'TypeError',
        command: 'note_act',
        digestA: 1,
        digestB: -2,
        pauses: true,
        original: [20, 'x'],
      },
      {
        type: 'resolve_incident',
        id: 'c0-7-1',
        closes: true,
        by: { subject: 'operator' as never },
        role: 'operator',
      },
    ],
  }
  return [
    incident,
    shift,
    note,
    timeline,
    refusals,
    marked,
    people,
    ...Array.from({ length: count }, () => stream.next()),
  ]
}

/** Ways to damage a tuple: a field removed, added, or of another type, at any depth. */
function damaged(value: unknown, random: () => number): unknown {
  if (!Array.isArray(value) || value.length === 0) return random() % 2 === 0 ? { not: 'plain' } : [[[]]]
  const copy = [...value]
  const at = random() % copy.length
  switch (random() % 4) {
    case 0:
      copy.splice(at, 1)
      return copy
    case 1:
      copy.push('more')
      return copy
    case 2:
      copy[at] = undefined
      return copy
    default:
      copy[at] = damaged(copy[at], random)
      return copy
  }
}

describe('entries', () => {
  it('ENTRY1: an encoded entry decodes to an equal one, also through bytes', () => {
    const seen = new Set<string>()
    for (const entry of entries()) {
      for (const command of entry.commands) seen.add(command.type)
      expect(decodeEntry(throughBytes(encodeEntry(entry)))).toEqual(
        // −0 decodes to 0; every other amount stays the same.
        { ...entry, commands: entry.commands.map((command) => normal(command)) },
      )
    }
    // Those of the exchange go the same way in its own tests.
    const others = new Set((exchange.commands ?? []).map(({ type }) => type))
    const all = Object.keys(commandCodes).filter((type) => !others.has(type))
    expect([...seen].sort()).toEqual(all.sort())
  })

  it('ENTRY1: a soft close with a limit and a house with features decode to equal ones', () => {
    const base = { subject: 's', requestId: 'r', serverId: 's1', auctionId: 'a1' }
    const terms = {
      title: 't',
      tags: ['x'],
      format: 'english',
      currency: 'EUR',
      openingBid: 5,
      durationMs: 9,
      increments: [{ from: 0, step: 1 }],
      softClose: { windowMs: 1, extensionMs: 2, limit: 3, anyBid: true },
      item: '[]',
    }
    const commands = [
      { type: 'create_auction', ...base, terms },
      {
        type: 'configure_house',
        settings: { outageExtensionMinMs: 1, outageThresholdMs: 2 },
        features: [1, 9],
      },
      {
        type: 'configure_house',
        settings: {
          outageExtensionMinMs: 1,
          outageThresholdMs: 2,
          increments: { EUR: [{ from: 0, step: 5 }], JPY: [{ from: 0, step: 9 }] },
        },
        features: [],
      },
      {
        type: 'configure_house',
        settings: { outageExtensionMinMs: 1, outageThresholdMs: 2 },
        features: [1],
        expected: '0123456789abcdef',
      },
      {
        type: 'configure_house',
        settings: {
          outageExtensionMinMs: 1,
          outageThresholdMs: 2,
          increments: { EUR: [{ from: 0, step: 5 }] },
        },
        features: [],
        expected: '0123456789abcdef',
      },
      { type: 'create_auction', ...base, terms: { ...terms, usesHouseIncrements: true } },
    ] as unknown as Command[]
    for (const command of commands)
      expect(decodeCommand(throughBytes(encodeCommand(command)))).toEqual(command)
  })

  it('ENTRY1: a damaged entry is refused as corrupt or decodes to another valid one, never in part', async () => {
    const list = entries()
    await fc.assert(
      fc.property(
        fc.nat(list.length - 1),
        fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }),
        (at, numbers) => {
          const random = () => numbers.next().value as number
          const tuple = damaged(encodeEntry(list[at] as (typeof list)[number]), random)
          try {
            const entry = decodeEntry(tuple)
            expect(decodeEntry(encodeEntry(entry))).toEqual(entry)
          } catch (error) {
            expect(error).toBeInstanceOf(CodecError)
            expect(error).toMatchObject({
              code: expect.stringMatching(/^(corrupt|newer)_data$/),
              retryable: false,
            })
          }
        },
      ),
      { numRuns: 2_000 },
    )
  })

  it('ENTRY1: any data from a disk is corrupt or decodes to a valid entry', async () => {
    await fc.assert(
      fc.property(fc.anything(), (value) => {
        for (const decode of [
          decodeEntry,
          decodeCommand,
          (value: unknown) => replyCodec.decode(value),
          decodeEvent,
        ]) {
          try {
            decode(value)
          } catch (error) {
            expect(error).toBeInstanceOf(CodecError)
          }
        }
      }),
    )
    for (const tuple of [
      [1, 5],
      [1, 5, []],
      [1, -5, []],
      ['1', 5, []],
      [1, 5, [[250]]],
      [1, 5, [[65, 'b']]],
    ]) {
      if (JSON.stringify(tuple) === '[1,5,[]]') expect(decodeEntry(tuple).commands).toEqual([])
      else expect(() => decodeEntry(tuple)).toThrow(CodecError)
    }
    expect(() => decodeCommand([65, 'bob', 'r', 'a', 5, 2])).toThrow('kind: code 2')
    expect(() => decodeCommand([65, '', 'r', 'a', 5, 1])).toThrow('subject: not an id')
  })

  it('ENTRY1: ages belong to commands that are there; each adds to the age that its request has', () => {
    const bid = [65, 'bob', 'r1', 'a1', 500, 1]
    const read = (commands: unknown[], ages: unknown) => decodeEntry([1, 5, commands, ages]).commands
    const ages = read([bid, [...bid, 30], [48, 's1'], bid], [[0, 3, 70]])
    expect(ages.map((command) => 'ageMs' in command && command.ageMs)).toEqual([70, 100, false, false])
    for (const wrong of [null, 5, [5], [[0, 2, 70]], [[0, 1]], [[0, 1, -1]], [[0, 1, 70, 1]]])
      expect(() => read([bid], wrong), JSON.stringify(wrong)).toThrow(CodecError)
    expect(() => decodeEntry([1, 5, [bid], [], []])).toThrow(CodecError)
  })

  it('ENTRY1: released codes are stable', () => {
    expect(commandCodes).toEqual({
      configure_house: 16,
      shift_clock: 17,
      revoke_tokens: 18,
      begin_timeline: 19,
      note_act: 20,
      refuse_command: 21,
      write_shared_record: 22,
      note_own_seller: 23,
      register_buyer: 32,
      remove_buyer: 33,
      note_bidder: 34,
      set_endpoint: 35,
      remove_endpoint: 36,
      change_buyer: 37,
      keep_buyer: 38,
      set_sign_in_code: 39,
      try_sign_in_code: 40,
      watch_lot: 41,
      finish_erasure: 42,
      note_push: 43,
      request_mail: 45,
      queue_mail: 46,
      note_mail: 47,
      enlist_server: 48,
      conduct: 49,
      release_server: 50,
      acknowledge_positions: 51,
      acquire_monitor_lease: 52,
      reassign: 53,
      report_lost_bidders: 62,
      create_auction: 64,
      place_bid: 65,
      buy_now: 66,
      close_auction: 67,
      cancel_auction: 68,
      pause_auction: 69,
      resume_auction: 70,
      extend_auction: 71,
      withdraw_bid: 72,
      lower_maximum: 404,
      create_sale: 112,
      edit_auction: 224,
      edit_sale: 192,
      publish_sale: 193,
      publish_lots: 194,
      delete_lot: 195,
      enter_sale: 113,
      admit_bidder: 114,
      remove_sale: 115,
      open_lot: 116,
      set_asking_bid: 117,
      place_floor_bid: 118,
      retract_bid: 119,
      announce: 120,
      reopen_lot: 121,
      block_bidder: 122,
      record_deposit: 123,
      create_market: 96,
      create_book: 97,
      change_phase: 98,
      configure_account: 99,
      move_funds: 100,
      place_order: 101,
      replace_order: 102,
      cancel_order: 103,
      cancel_orders: 104,
      open_session: 105,
      end_session: 106,
      plan_phases: 107,
      commit_bid: 128,
      reveal_bid: 129,
      mark_trace: 160,
      open_ledger: 176,
      set_consignor: 288,
      link_consignors: 289,
      add_expense: 290,
      remove_expense: 291,
      record_payout: 292,
      settle_statement: 293,
      issue_invoices: 256,
      add_invoice_line: 257,
      remove_invoice_line: 258,
      record_payment: 259,
      issue_credit_note: 260,
      record_collection: 261,
      pay_account: 262,
      refund_deposits: 267,
      undo_payment: 263,
      reissue_invoice: 264,
      note_sent: 265,
      undo_payout: 294,
      correct_purchase: 272,
      cancel_purchase: 273,
      offer_lot: 274,
      answer_offer: 275,
      withdraw_offer: 276,
      write_off_invoice: 266,
      write_off_statement: 295,
      relist_auction: 277,
      merge_paddles: 278,
      set_tax_exempt: 279,
      set_buyer_premium: 736,
      set_standing_exemptions: 737,
      correct_value: 287,
      begin_charge: 304,
      hammer_lot: 320,
      pass_lot: 321,
      enter_written_bid: 322,
      withdraw_written_bid: 323,
      enter_paper_result: 324,
      remove_bids: 400,
      remove_sale_bids: 401,
      restart_lot: 402,
      execute_written_bid: 403,
      prove_address: 512,
      claim_record: 513,
      merge_records: 514,
      note_erased: 515,
      note_bounce: 516,
      forget_warning: 517,
      note_messages: 518,
      allow_texts: 800,
      end_texts: 801,
      note_stop: 802,
      set_text_code: 803,
      use_text_code: 804,
      claim_by_number: 805,
      reserve_text: 806,
      note_text: 807,
      note_texted: 808,
      note_reply: 809,
      set_interest_notices: 864,
      note_matches: 865,
      queue_matches: 866,
      note_items_mailed: 867,
      note_news: 868,
      note_sale_change: 869,
      note_told: 870,
      record_shipment: 832,
      release_purchase: 833,
      undo_simulation: 834,
      hold_purchase: 835,
      record_packing: 836,
      repeat_shipment: 837,
      check_in: 576,
      approve_pledge: 577,
      cover_card_fee: 578,
      link_paddles: 544,
      swap_paddles: 546,
      unlink_paddle: 545,
      save_site_webhook: 560,
      record_lot_events: 561,
      record_attempt: 305,
      record_provider_payment: 306,
      begin_refund: 307,
      record_return: 308,
      save_card: 309,
      resolve_problem: 310,
      set_letter: 640,
      send_letters: 641,
      set_giving: 336,
      set_appeal: 337,
      set_sale_item: 338,
      remove_offering: 339,
      donate: 340,
      order_item: 341,
      cancel_pledge: 342,
      add_staff: 208,
      remove_staff: 209,
      add_sign_in_link: 210,
      use_sign_in_link: 211,
      set_sale_staff: 212,
      revoke_links: 213,
      announce_sale: 608,
      end_announcement: 609,
      switch_projector: 610,
      control_sale: 432,
      continue_sale_task: 433,
      begin_copy: 672,
      copy_paddles: 673,
      release_lot: 674,
      receive_lot: 675,
      recall_lot: 676,
      restore_lot: 677,
      end_practice: 678,
      hide_sale: 679,
      offer_second: 680,
      copy_guests: 681,
      discard_guests: 682,
      set_aside: 352,
      resolve_incident: 353,
      save_intent: 704,
      post_leg: 720,
      undo_leg: 721,
    })
    const bid = { subject: 'bob', requestId: 'r1', auctionId: 'a1', amount: 500, kind: 'exact' }
    expect(encodeCommand({ type: 'place_bid', ...bid } as Command)).toEqual([65, 'bob', 'r1', 'a1', 500, 1])
  })
})

describe('apply', () => {
  it('ENTRY2: an earlier stamp, an unknown version, or a stamp that is no date ends the process', () => {
    const state = emptyState()
    apply(state, { version: 1, atMs: startMs, commands: [] })
    apply(state, { version: 1, atMs: startMs, commands: [] })
    for (const [version, atMs] of [
      [1, startMs - 1],
      [2, startMs],
      [0, startMs],
      [1, startMs + 0.5],
      [1, Number.MAX_SAFE_INTEGER],
    ] as const)
      expect(() => apply(state, { version, atMs, commands: [] })).toThrow(InvariantError)
  })

  it('ENTRY2: a command that this version does not have ends the process', () => {
    const command = { type: 'dance' } as unknown as Command
    expect(() => apply(emptyState(), { version: 1, atMs: 1, commands: [command] })).toThrow(
      'the command is known',
    )
  })

  it('ENTRY3: replies come in order of the commands, events in order of happening', () => {
    const one = new Sale()
    one.enlist()
    one.auction()
    const bid = (subject: string, amount: number): Command =>
      ({ type: 'place_bid', subject, requestId: `r${amount}`, auctionId: 'a1', amount, kind: 'max' }) as never
    const { replies, events } = one.apply(bid('bob', 500), bid('eve', 5), bid('eve', 700))
    expect(replies).toMatchObject([{ ok: true, seq: 2 }, { ok: false }, { ok: true, seq: 3 }])
    expect(events.map((event) => [event.type, 'seq' in event && event.seq])).toEqual([
      ['bid_placed', 2],
      ['bid_placed', 3],
      ['outbid', 3],
    ])
  })
})

describe('events and replies', () => {
  it('ENTRY1: events decode to equal ones, each in its own kind of stream', () => {
    const expected = [
      'act_done',
      'act_filed',
      'act_indexed',
      'announced',
      'asking_bid_set',
      'auction_cancelled',
      'auction_edited',
      'auction_ended',
      'auction_extended',
      'auction_opened',
      'auction_passed',
      'auction_paused',
      'auction_resumed',
      'auction_sold',
      'bid_placed',
      'bid_retracted',
      'bid_unsealed',
      'bids_opened',
      'book_described',
      'book_joined',
      'books_changed',
      'conditions_recorded',
      'deposit_recorded',
      'leading',
      'lost',
      'lot_changed',
      'lot_edited',
      'lot_reopened',
      'lot_reported',
      'offer_made',
      'outbid',
      'purchase_recorded',
      'purchase_voided',
      'ranked',
      'reveal_due',
      'reveal_started',
      'sale_made',
      'sale_undone',
      'terms_recorded',
      'wins_gathered',
      'won',
    ]
    const seen = new Set<string>()
    /** Errors are slow, so the wrong streams are tried once for each type of event in each stream. */
    const refused = new Set<string>()
    // Some are rare: as many streams as it takes.
    for (let seed = 1; seed <= 100 && !expected.every((type) => seen.has(type)); seed++) {
      const state = emptyState()
      for (const entry of entries(500, seed)) {
        // As the log has it: −0 is 0 there.
        const { events, replies } = apply(state, decodeEntry(throughBytes(encodeEntry(entry))))
        for (const reply of replies)
          expect(replyCodec.decode(throughBytes(replyCodec.encode(reply)))).toEqual(reply)
        for (const event of events) {
          seen.add(event.type)
          expect(decodeEvent(throughBytes(encodeEvent(event)))).toEqual(event)
          const place = `${event.type} in ${streamKindOf(event)}`
          for (const [stream, kind] of Object.entries(streamCodes)) {
            const decode = () =>
              decodeHistory({ kind, key: keyOfEvent(event) }, throughBytes(encodeHistory(event)))
            if (stream === streamKindOf(event)) expect(decode()).toEqual(event)
            else if (!refused.has(place)) expect(decode).toThrow(CodecError)
          }
          refused.add(place)
        }
      }
    }
    expect([...seen].sort()).toEqual(expected)
  })

  it('ENTRY1: commands and replies of owners and monitors decode to equal ones', () => {
    const serverId = 's1' as ServerId
    const commands: Command[] = [
      { type: 'enlist_server', serverId },
      { type: 'enlist_server', serverId, webhooksOnly: true },
      { type: 'release_server', serverId, epoch: 4 },
      { type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 900 },
      { type: 'reassign', monitorId: 'm1', token: 3, serverId, epoch: 4 },
      { type: 'acknowledge_positions', serverId, epoch: 4, positions: [1, 5, 9] },
    ]
    for (const command of commands) expect(decodeCommand(encodeCommand(command))).toEqual(command)
    const replies: Reply[] = [
      { ok: true, type: 'conducted', more: true, atMs: 7 },
      { ok: true, type: 'conducted', nextDueMs: 9, more: false, atMs: 7 },
      { ok: true, type: 'lease', monitorId: 'm1', token: 2, untilMs: 77 },
      { ok: true, type: 'reassigned', auctions: 3, outboxEntries: 9, more: true },
    ]
    for (const reply of replies) expect(replyCodec.decode(replyCodec.encode(reply))).toEqual(reply)
  })

  it('ENTRY1: every rejection decodes to an equal one', () => {
    for (const code of rejectionCodes) {
      for (const facts of [{}, { askingBid: 5, seq: 2 }, { closesAt: 7 }]) {
        const reply: Reply = { ok: false, code, ...facts }
        expect(replyCodec.decode(replyCodec.encode(reply))).toEqual(reply)
      }
    }
    expect(() => replyCodec.decode([9])).toThrow('code 9')
    expect(() => replyCodec.decode([1, 999, null, null, null])).toThrow('not known')
  })
})

describe('rows', () => {
  it('HASH4: rows that do not belong together are corrupt', () => {
    const one = new Sale()
    one.enlist()
    one.auction('a1')
    one.auction('a2')
    one.accept('bob', 500)
    const all = [...rows(one.state)]
    const without = (kind: number, key?: string) =>
      all.filter((row) => row.kind !== kind || (key !== undefined && row.key !== key))
    for (const broken of [
      without(serverKind),
      without(termsKind, 'a1'),
      without(termsKind, 'a2'),
      without(auctionKind, 'a2'),
      without(bidderKind),
      [...all, { kind: bidderKind, key: 'a9/1', value: ['bob', 1, 1] }],
      [...all, { kind: bidderKind, key: 'a1/x', value: ['bob', 1, 1] }],
      [...all, { kind: bidderKind, key: 'a1/3', value: ['eve', 1, 1] }],
      [...all, { kind: bidderKind, key: 'a2/1', value: ['eve', 1, 1] }],
      [...all, { kind: bidderKind, key: 'a1/99999999999', value: ['eve', 1, 1] }],
      [...all, { kind: 250, key: '1', value: [] }],
    ])
      expect(() => restored(broken)).toThrow(CodecError)
    expect(restored(all).auctions.size).toBe(2)
  })

  it('HASH4: a row with more fields than this build knows is refused, whatever its kind', () => {
    const state = emptyState()
    for (const entry of entries(100)) apply(state, entry)
    const all = [...rows(state)].filter(({ kind }) => kind !== epochsKind)
    all.push({ kind: epochsKind, key: 'epochs', value: [3] })
    expect(() => restored(all)).not.toThrow()
    for (const kind of new Set(all.map((row) => row.kind))) {
      const at = all.findIndex((row) => row.kind === kind)
      // No field has such a value, so it is not taken for one that is absent.
      const longer = all.map((row, index) => (index === at ? { ...row, value: [...row.value, -1] } : row))
      expect(() => restored(longer), `kind ${kind}`).toThrow(CodecError)
    }
  })

  it('HASH4: a damaged row is corrupt or reads as another valid one', async () => {
    const state = emptyState()
    for (const entry of entries(100)) apply(state, entry)
    const all = [...rows(state)]
    await fc.assert(
      fc.property(
        fc.nat(all.length - 1),
        fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }),
        (at, numbers) => {
          const random = () => numbers.next().value as number
          const broken = all.map((row, index) =>
            index === at ? { ...row, value: damaged(row.value, random) as typeof row.value } : row,
          )
          try {
            restored(broken)
          } catch (error) {
            expect(error).toBeInstanceOf(CodecError)
          }
        },
      ),
      { numRuns: 500 },
    )
  })
})

function normal(command: Command): Command {
  if (command.type === 'place_bid') return { ...command, amount: command.amount + 0 }
  if (command.type !== 'create_auction') return command
  return { ...command, terms: { ...command.terms, openingBid: command.terms.openingBid + 0 } }
}
