/** Invoices to people who are erased before and after the switch to `named_acts`, for tests and for a recorded history. */

import type { SubjectId } from '../../../protocol/ids.ts'
import type { Command } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { InvoiceRoom } from './invoices.ts'
import { saleId } from './room.ts'

export const listDetails = (id: string) => ({
  name: id.toUpperCase(),
  email: `${id}@example.org`,
  phone: '+14155550199',
  postalAddress: '77 Mill Street',
})

/** It starts with the feature `named_acts` off. */
export class ErasureRoom extends InvoiceRoom {
  constructor() {
    super()
    const { group } = this.state
    group.features = group.features.filter((feature) => feature !== featureNumbers.named_acts)
  }

  switchOn(): void {
    const { settings } = this.state.house
    this.ask({ type: 'configure_house', settings, features: [featureNumbers.named_acts] })
  }

  bill(payerId: string): void {
    this.issue([], { payers: [{ payerId, recipient: listDetails(payerId) }] })
  }

  erase(buyerId: string): void {
    this.ask({ type: 'note_erased', buyerId: buyerId as SubjectId, isErased: true })
  }

  giveJobs(jobs: readonly string[]): void {
    const sender = { ...this.by('sam'), operator: false }
    this.ask({ type: 'set_sale_staff', ...sender, saleId, staffId: 'cat', jobs } as Command)
  }
}

/** Ann is erased before the switch, Bob after it, and Cy before he is invoiced. Dee stays. */
export function playErasedRecipients(): ErasureRoom {
  const room = new ErasureRoom()
  for (const [at, bidder] of ['ann', 'bob', 'cy', 'dee'].entries()) room.sell(String(at + 1), bidder)
  for (const bidder of ['ann', 'bob', 'dee']) room.bill(bidder)

  room.erase('ann')
  room.switchOn()
  room.erase('bob')
  room.erase('cy')
  room.bill('cy')
  room.giveJobs(['manager', 'clerk', 'cashier', 'door', 'cataloguer'])
  return room
}
