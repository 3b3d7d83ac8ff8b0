import { expect, test } from 'vitest'
import { z } from 'zod'
import { checkHttpBody, type HttpBodyName, httpBodies, withoutNulls } from './http-bodies.ts'

test.each([
  ['correctPurchase', { reason: 'A slip', chargeClass: null }],
  ['correctPurchase', { reason: 'A slip', value: null }],
  ['relistAuction', { reserve: null }],
] as const)('%s keeps the null in %j', (name, body) => {
  expect(checkHttpBody(name, body)).toEqual({ ok: true, body })
})

/** In these bodies, an empty text clears a detail, and null means "absent". */
const clearedByEmptyText = /^(registerBuyer|configureHouse|addConsignor|changeConsignor|reissueInvoice)\./

test('null reaches every other field whose schema accepts it', () => {
  const dropped = Object.entries(httpBodies).flatMap(([name, schema]) =>
    Object.entries<z.ZodType>(schema instanceof z.ZodObject ? schema.shape : {})
      .filter(
        ([field, type]) =>
          type.safeParse(null).success && !(field in withoutNulls(name as HttpBodyName, { [field]: null })),
      )
      .map(([field]) => `${name}.${field}`),
  )
  expect(dropped.filter((field) => !clearedByEmptyText.test(field))).toEqual([])
})
