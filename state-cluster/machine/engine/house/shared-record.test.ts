import { expect, it } from 'vitest'
import { Sale } from '../../testing/sale.ts'

const done = { ok: true, type: 'done' }

it('HOUSE10: the record is replaced only from its current version, a repeat is harmless, and it outlasts a restart', () => {
  const one = new Sale()
  const write = (expected: number, sealed: string) =>
    one.ask({ type: 'write_shared_record', expected, sealed })

  expect(write(0, 'first')).toEqual(done)
  expect(write(0, 'first')).toEqual(done)
  expect(write(0, 'rival')).toMatchObject({ ok: false, code: 'state_changed' })
  expect(write(2, 'early')).toMatchObject({ ok: false, code: 'state_changed' })
  expect(write(1, 'second')).toEqual(done)

  expect(one.restart().state.sharedRecord).toMatchObject({ version: 2, sealed: 'second' })
})
