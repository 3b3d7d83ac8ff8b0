/** Takes every operation that names a person from the table of operations, so that a new one is checked without being listed. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { AccessServer } from './testing/access-server.ts'
import { type Row, rows } from './testing/requests.ts'
import { Scene } from './testing/scene.ts'

const server = new AccessServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

const nobody = 'nobody@example.org'

const personInPath =
  /\/(?:buyers|customers|people|staff|consignors|sellers)\/:\w+|\/:(?:subject|consignorId)\b/
const personInBody = ['bidderId', 'buyerId', 'consignorId', 'duplicateId', 'recipientId', 'subject']

/** These give something to an id, or take it away. A token needs no record, so they work for any id. */
const takingAnyId: readonly string[] = [
  'admitBidder',
  'blockBidder',
  'issueToken',
  'revokeTokens',
  'saveSeller',
  'setSaleStaff',
]

/** The place of the person in the path, or else their field in the body. */
function findPerson({ body, path, personFields = [] }: Operation): number | string | undefined {
  const inPath = personInPath.exec(path)
  if (inPath !== null) return path.slice(0, inPath.index + inPath[0].length).split('/').length - 1
  // The `subject` of a letter is its title.
  if (body === undefined || body === 'setLetter') return undefined
  return [...personFields, ...personInBody].find((field) => field in httpBodies[body].shape)
}

async function nameNobody(row: Row, scene: Scene, place: number | string) {
  const { body, path } = await row.build(scene)
  if (typeof place === 'string') return { path, body: { ...body, [place]: nobody } }

  const [route = '', query] = path.split('?')
  return { path: `${route.split('/').with(place, nobody).join('/')}?${query}`, body }
}

test('NAMED2 no operation reports an effect on a name that matches nobody, or stores that name', {
  timeout: 120_000,
}, async () => {
  const succeeded: string[] = []
  let tried = 0

  for (const row of rows.filter(({ label }) => label in operations)) {
    const { label, operation } = row
    const place = findPerson(operation)
    if (place === undefined) continue

    // Each has its own name, because an earlier operation may have made one known.
    const { body, path } = await nameNobody(row, new Scene(server), place)
    const name = `${label.toLowerCase()}.${nobody}`
    server.cluster.applied.length = 0
    const sent = await server.send(
      'operator',
      operation.method,
      path.replace(nobody, name),
      body && JSON.parse(JSON.stringify(body).replace(nobody, name)),
    )
    tried += 1

    expect.soft(sent.status, label).toBeLessThan(500)
    expect.soft(sent.body, label).not.toHaveProperty('matched')
    const isAudited = server.cluster.applied.some(
      (one) => one.type === 'note_act' && JSON.stringify(one).includes(name),
    )
    const isPreview = operation.method === 'GET' || Object(body).dryRun === true
    if (isAudited || (sent.status < 300 && !isPreview)) succeeded.push(label)
  }

  expect(tried).toBeGreaterThan(60)
  expect(succeeded.sort()).toEqual(takingAnyId.toSorted())
})
