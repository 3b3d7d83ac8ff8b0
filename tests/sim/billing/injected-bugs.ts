/** Bugs that are put into the production code from outside, to show that the auditor finds them. */
import { vi } from 'vitest'
import { Changes } from '../../../state-cluster/machine/core/changes.ts'
import * as commission from '../../../state-cluster/machine/office/billing/consignors/commission.ts'
import { Giving } from '../../../state-cluster/machine/office/billing/giving/giving.ts'
import * as follow from '../../../state-cluster/machine/office/billing/invoices/follow.ts'
import { Invoices } from '../../../state-cluster/machine/office/billing/invoices/invoice.ts'
import { Series } from '../../../state-cluster/machine/office/billing/invoices/series.ts'

function afterEachEvent(damage: (invoices: Invoices) => void): void {
  const { fold } = Invoices.prototype
  vi.spyOn(Invoices.prototype, 'fold').mockImplementation(function (this: Invoices, event) {
    fold.call(this, event)
    damage(this)
  })
}

interface InjectedBug {
  readonly name: string
  /** Matches the auditor's complaint. */
  readonly finding: RegExp
  inject(): void
}

export const injectedBugs: readonly InjectedBug[] = [
  {
    name: 'a voided purchase stays on its invoice',
    finding: /^invoiced lots/,
    inject: () => void vi.spyOn(follow, 'creditVoided').mockReturnValue(undefined),
  },
  {
    name: 'a repeated payment counts twice',
    finding: /'s payments by/,
    inject: () =>
      afterEachEvent(({ payments }) => Object.assign(payments.at(-1) ?? {}, { reference: undefined })),
  },
  {
    name: 'an undone payment stays on its invoice',
    finding: /^paid less refunded/,
    inject: () =>
      afterEachEvent(({ all }) => {
        for (const { undone } of all) undone.clear()
      }),
  },
  {
    name: 'a deposit pays every invoice again',
    finding: /deposit counts twice/,
    inject: () =>
      afterEachEvent(({ accounts }) => {
        for (const account of accounts) account.depositUsed = 0
      }),
  },
  {
    name: 'the commission is one cent short',
    finding: /^purchases/,
    inject() {
      const { commissionOn } = commission
      vi.spyOn(commission, 'commissionOn').mockImplementation((...facts) => {
        const right = commissionOn(...facts)
        return right && { ...right, commission: Math.max(0, right.commission - 1) }
      })
    },
  },
  {
    name: 'a cancelled pledge still counts',
    finding: /^donations and items in progress/,
    inject() {
      const { fold } = Giving.prototype
      vi.spyOn(Giving.prototype, 'fold').mockImplementation(function (this: Giving, event) {
        if (event.type !== 'invoice_line_removed' && event.type !== 'credit_note_issued')
          fold.call(this, event)
      })
    },
  },
  {
    name: 'an invoice number is skipped',
    finding: /^INV\S+ is missing/,
    inject() {
      const { touch } = Changes.prototype
      vi.spyOn(Changes.prototype, 'touch').mockImplementation(function (this: Changes, row) {
        if (row instanceof Series && row.invoices === 2) row.invoices++
        touch.call(this, row)
      })
    },
  },
]
