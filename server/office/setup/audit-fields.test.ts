import { expect, test } from 'vitest'
import type { Call } from '../../engine/http/route.ts'
import { meterSetup } from './audit-fields.ts'
import { readSetup, type SetupContext } from './setup-routes.ts'

test.each([
  ['/house/setup/mail', {}],
  ['/house/setup/off', { part: 'mail' }],
])('AUDIT9 %s is not credited with a colleague’s change to another part', async (path, body) => {
  const parts = { mail: { dailyQuota: 100 }, texts: { perDay: 500 }, cards: {}, backup: {} }
  const context = { config: {}, setup: { describe: () => parts } } as unknown as SetupContext
  const readChanges = await meterSetup(context)({ request: { path } } as Call, body)

  parts.texts.perDay = 900
  parts.mail.dailyQuota = 200

  expect(await readChanges?.(await readSetup(context))).toEqual([
    { fields: ['dailyQuota'], amounts: [{ name: 'dailyQuota', before: 100, after: 200 }] },
  ])
})
