import { expect, test } from 'vitest'
import { notificationHandlers } from './notification-routes.ts'

const letter = { id: 'a', kind: 'OUTBID', recipient: 'ann', reason: 'status 500', atMs: 1 }

test.each([
  [1, false],
  [29, true],
  [undefined, true],
])('OFFICE4 with one dead letter listed and a count of %s, `more` is %s', async (queued, more) => {
  const { listDeadLetters } = notificationHandlers({
    pushKey: undefined,
    countQueuedLetters: async () => queued,
    async *visitDeadLetters() {
      yield { letter, became: 'kept' }
    },
  })

  const { body } = await listDeadLetters()
  expect(JSON.parse(String(body))).toMatchObject({ letters: [{ id: 'a' }], more })
})
