import { expect, test } from 'vitest'
import { systemClock } from '../../../../lib/runtime/clock.ts'
import { accountsFormats } from '../../../../protocol/office/billing/accounts.ts'
import { ExportPace } from '../../../engine/limits/export-pace.ts'
import { enterDeposit } from './entries.ts'
import { accountsWriters } from './formats.ts'
import { AccountsReader } from './reader.ts'

test.each(accountsFormats)(
  'a large export as %s gives way to other work after at most 500 entries',
  async (format) => {
    const deposit = {
      time: 0,
      what: 'received',
      sale: 's',
      auction: undefined,
      bidder: 'ann',
      currency: 'USD',
      amount: 1,
      reference: 'r',
    }
    const visits = { total: 0, sinceTurn: 0, most: 0 }
    const entries = Array.from({ length: 2_000 }, (_, at) => {
      const { postings, ...entry } = enterDeposit('s', at, deposit)
      return {
        ...entry,
        get postings() {
          visits.total++
          visits.most = Math.max(visits.most, ++visits.sinceTurn)
          return postings
        },
      }
    })
    let turn = setImmediate(function noteTurn() {
      visits.sinceTurn = 0
      turn = setImmediate(noteTurn)
    })
    const reader = new AccountsReader(undefined as never, new ExportPace(systemClock))
    await reader.collect(accountsWriters[format]({ title: '', timeZone: 'UTC', entries, names: new Map() }))
    clearImmediate(turn)
    expect(visits.total).toBeGreaterThanOrEqual(entries.length)
    expect(visits.most).toBeLessThanOrEqual(500)
  },
)
