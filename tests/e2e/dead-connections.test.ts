/** Every client's open connections die without a word, behind HTTP/1.1 and HTTP/2. proxies.test.ts does this with real proxies. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setDefaultCACertificates } from 'node:tls'
import { afterAll, beforeAll, describe, test } from 'vitest'
import { TestAuthority } from '../../lib/wire/testing/tls.ts'
import { clientTable } from '../support/client-table.ts'
import { checkDeadConnections } from '../support/dead-connections.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { openTlsFront } from '../support/tls-front.ts'

const folder = temporaryFolder()
const caFile = join(folder, 'ca.pem')
const { ca, cert, key } = new TestAuthority('front').issue({ hosts: ['localhost'], addresses: ['127.0.0.1'] })
let house: House

beforeAll(async () => {
  writeFileSync(caFile, ca)
  setDefaultCACertificates([ca])
  house = await startHouse({ dataDir: join(folder, 'data') })
})
afterAll(async () => {
  await house.stop()
  removeFolder(folder)
})

describe.each(['HTTP/1.1', 'HTTP/2'])(
  'CLIENT82 behind %s, a bid counts once and a cancel-all arrives',
  (protocol) => {
    for (const row of clientTable)
      test.runIf(row.isHere).concurrent(row.name, async ({ onTestFinished }) => {
        // A browser takes a socket over HTTP/2 if it is offered one, so the guide's proxies do not (PROXY6).
        const offers = { offersHttp2: protocol === 'HTTP/2', carriesSocketsOverHttp2: !row.isBrowser }
        const front = await openTlsFront(house.url, { cert, key, ...offers })
        onTestFinished(front.close)

        await checkDeadConnections(row, house, front.url, caFile)
      })
  },
)
