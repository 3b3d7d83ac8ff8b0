/** A sale with consignors whose codes and terms change, for tests and for a recorded history. */

import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command, Reply } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { knownFeatures } from '../core/features.ts'
import type { Purchase } from '../office/billing/book.ts'
import { consignorReads } from '../office/billing/consignors/reads.ts'
import type { Consignor } from '../office/billing/consignors/register.ts'
import { consignor } from './consignors.ts'
import { InvoiceRoom } from './invoices.ts'
import { lot, saleId } from './room.ts'
import { Sale } from './sale.ts'

export const flatRate = (percent: number) => ({ bands: [{ from: 0, basisPoints: percent * 100 }] })

export class ConsignedRoom extends InvoiceRoom {
  /** Enters a consignor, or changes one. */
  setConsignor(id: string, change: Partial<Consignor> = {}): Reply {
    const known = this.state.consignors.get(id as SubjectId)
    const version = (known?.version ?? 0) + 1
    const { leftLotIds: _, ...kept }: Partial<Consignor> = known ?? {}
    return this.ask({ type: 'set_consignor', consignor: consignor(id, { ...kept, ...change, version }) })
  }

  /** Adds an open lot, whose private field `consignor` has this text. */
  consign(number: string, text: string): void {
    this.lot(number, { openingBid: 100_000 })
    this.editPrivate(number, [['consignor', text]])
  }

  editPrivate(number: string, fields: readonly (readonly [string, string])[]): Reply {
    const sender = { ...this.by('sam'), operator: false }
    return this.ask({
      type: 'edit_auction',
      ...sender,
      auctionId: lot(number),
      patch: {},
      private: fields,
    } as Command)
  }

  /** Sells a lot that `consign` has added, at its opening bid. */
  hammer(number: string, bidder = 'ann'): Purchase {
    this.enter(bidder)
    this.accept(bidder, 100_000, 'max', lot(number))
    this.manage('close_auction', 'sam', lot(number))
    return this.book().purchases.at(-1) as Purchase
  }

  correct({ id: purchaseId }: Purchase, change: object): Purchase {
    const reply = this.onBook('correct_purchase', { purchaseId, reason: 'A slip', ...change })
    if (!reply.ok) throw new Error(reply.code)
    return this.book().purchases.at(-1) as Purchase
  }

  statement(id: string) {
    const args = { bookId: saleId, consignorId: id as SubjectId, after: 0 }
    return consignorReads.consignorAccounts.run([this.group.source], args).accounts[0]
  }

  /** Switches this release's new rules off, as before an upgrade. */
  dropKeptResults(): this {
    this.state.group.features = knownFeatures.filter((one) => one < featureNumbers.kept_results)
    return this
  }

  switchOnKeptResults(): void {
    this.switchOnFeature('kept_results')
  }

  switchOnFeature(name: keyof typeof featureNumbers): void {
    const { settings } = this.state.house
    this.ask({ type: 'configure_house', settings, features: [featureNumbers[name]] })
  }
}

/** Uses every rule and field of the feature `kept_results`, which is switched on in the middle of a sale. */
export function playKeptResults(): EntryTuple[] {
  const upgrade = new Sale()
  const features = Array.from({ length: featureNumbers.delivered_notices }, (_, at) => at + 1)
  upgrade.ask({ type: 'configure_house', settings: upgrade.state.house.settings, features })

  const room = new ConsignedRoom()
  room.setConsignor('mary', { code: 'MB' })
  for (const number of ['1', '2', '3']) room.consign(number, 'MB')
  const first = room.hammer('1')
  room.setConsignor('mary', { terms: flatRate(20) })
  room.hammer('2')
  const corrected = room.correct(first, { price: 99_000 })

  room.switchOnKeptResults()
  room.correct(corrected, { price: 98_000 })
  room.setConsignor('mary', { code: 'MBR' })
  room.setConsignor('mark', { code: 'MB' })
  room.hammer('3')
  room.ask({ type: 'link_consignors', bookId: saleId, reprice: 'mary' as SubjectId })
  room.clerk('reopen_lot', '1')
  room.clerk('reopen_lot', '1', { override: ['corrected'] })
  room.ask({
    type: 'receive_lot',
    saleId,
    sender: { ...room.by('sam'), operator: false },
    moveId: 'move-1',
    from: 'winter:9',
    serverId: 's1',
    terms: room.state.auctions.get(first.auctionId)?.terms.asRequested(),
    private: [['consignor', 'MB']],
    consignorId: 'mary',
  } as unknown as Command)
  room.hammer('9')
  return [...upgrade.entries, ...room.entries]
}

/** Texts that earlier releases left behind are repaired. Then two codes are swapped, and some lots do not follow. */
export function playConsignorTexts(): EntryTuple[] {
  const upgrade = new Sale()
  const features = Array.from({ length: featureNumbers.site_backends }, (_, at) => at + 1)
  upgrade.ask({ type: 'configure_house', settings: upgrade.state.house.settings, features })

  const room = new ConsignedRoom()
  room.setConsignor('mary', { code: 'MB' })
  for (const number of ['1', '2', '3']) room.consign(number, 'MB')
  room.hammer('1')
  room.setConsignor('mary', { code: 'MBR' })
  room.setConsignor('mark', { code: 'MB', terms: flatRate(20) })
  room.consign('4', 'MB')

  room.switchOnFeature('counted_book')
  room.hammer('2')
  room.setConsignor('mary', { code: 'M1', leftLotIds: [lot('2'), lot('3')] as AuctionId[] })
  room.setConsignor('mark', { code: 'MBR' })
  room.ask({ type: 'link_consignors', bookId: saleId })
  room.hammer('3')
  room.hammer('4')
  return [...upgrade.entries, ...room.entries]
}
