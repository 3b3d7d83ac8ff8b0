/** With three Raft groups, staff see who bought a lot. After an erasure, nothing that the server shows or keeps on the side names them. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { AuctionId } from '../../protocol/ids.ts'
import { operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { answerFault } from '../../server/testing/answer-check.ts'
import { groupOf } from '../../state-cluster/groups.ts'
import { startMailServer } from '../support/mail-server.ts'
import {
  call,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { plainQuery } from './every-read/arguments.ts'

const pat = {
  name: 'Pat Quillfeather',
  email: 'pat.quillfeather@erased.example',
  phone: '+34611222333',
  postalAddress: '7 Zanzibar Mews\nLima',
}
const anyDetail = /quillfeather|erased\.example|34611222333|zanzibar/i

/** Every path of a GET operation, with each id. */
function listPaths(operation: Operation, ids: readonly string[]): string[] {
  const values: Readonly<Record<string, readonly string[]>> = {
    id: ids,
    group: ['0', '1', '2'],
    ...operation.parts,
  }
  const query = plainQuery(operation)
  if (query.has('to')) query.set('to', String(Date.now()))
  return operation.path
    .split('/')
    .slice(1)
    .reduce(
      (paths, part) =>
        paths.flatMap((start) =>
          (part.startsWith(':') ? (values[part.slice(1)] ?? ['0']) : [part]).map((one) => `${start}/${one}`),
        ),
      [''],
    )
    .map((path) => `${path}?${query}`)
}

test('after an erasure no response, export, log or side file has the details, and old receipts verify', async () => {
  const dataDir = temporaryFolder()
  const work = temporaryFolder()
  const mail = await startMailServer()
  // A refusal quotes the address, and ends in the dead letters and the attempt log.
  mail.reply = () => 550
  const house = await startHouse({ dataDir, env: { ...mail.env, MARTILLO_GROUP_COUNT: '3' } })
  onTestFinished(async () => {
    await house.stop()
    await mail.close()
    for (const folder of [dataDir, work]) removeFolder(folder)
  })
  const operator = house.operatorToken()
  async function must(token: string, method: string, path: string, body?: object) {
    const answer = await call(house.url, method, path, { token, body })
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
    expect(answerFault({ method, path, ...answer })).toBeUndefined()
    return answer.body as Record<string, string>
  }
  const run = async (token: string, ...args: string[]) =>
    succeeded(await martillo([...args, '--url', house.url, '--token', token])).stdout
  await must(operator, 'POST', '/marketplace/sellers', { subject: 'sam', name: 'sam', vouched: true })
  const { token: seller = '' } = await must(operator, 'POST', '/tokens', {
    subject: 'sam',
    roles: ['seller'],
  })
  const { id = '', token = '' } = await must(operator, 'POST', '/buyers', pat)
  await must(operator, 'PATCH', `/buyers/${id}`, { email: pat.email, vouch: true })

  // Sales fall into groups by their ids, so keep adding them until the buyer has bid in every group.
  const sales: string[] = []
  while (new Set(sales.map((one) => groupOf(one as AuctionId, 3))).size < 3) {
    const subject = `auctioneer-${sales.length}`
    const { token: auctioneer = '' } = await must(operator, 'POST', '/tokens', { subject, roles: ['seller'] })
    const { id: sale = '' } = await must(seller, 'POST', '/sales', { title: 'Gala', auctioneers: [subject] })
    expect((await call(house.url, 'GET', `/buyers/${id}`, { token: auctioneer })).status).toBe(403)
    sales.push(sale)
    await must(token, 'POST', `/sales/${sale}/paddle`, {})
    expect(await must(auctioneer, 'GET', `/buyers/${id}`)).toMatchObject(pat)
    await must(seller, 'POST', `/sales/${sale}/lots`, {
      lot: '1',
      title: 'A clock',
      openingBid: 100,
      durationMs: 600_000,
    })
    await must(token, 'POST', '/bids', { auctionId: `${sale}:1`, amount: 100 })
    await must(seller, 'POST', `/auctions/${sale}:1/close`, {})
    expect(await must(seller, 'GET', `/sales/${sale}/purchases`)).toMatchObject({ purchases: [pat] })
  }
  const [sale = ''] = sales
  expect(await run(seller, 'sale', 'export', sale)).toContain(`,bidder-1,1,${pat.name}\n`)
  expect(await run(token, 'sale', 'export', sale)).toContain(',bidder-1,,\n')
  expect(JSON.parse(await run(token, 'buyer', 'export', id))).toMatchObject({
    ...pat,
    purchases: { length: sales.length },
  })
  writeFileSync(join(work, 'keys'), await run(token, 'ledger', 'keys'))
  writeFileSync(
    join(work, 'receipt'),
    (await must(token, 'GET', `/auctions/${sale}:1/receipt?seq=2`))['text'] ?? '',
  )
  await until('a notice has failed', async () =>
    JSON.stringify(await must(operator, 'GET', '/dead-letters')).includes(id),
  )

  await must(token, 'DELETE', `/buyers/${id}`)
  expect(await run(seller, 'sale', 'buyers', sale)).toContain(pat.email)
  expect(await run(operator, 'buyer', 'erasures')).toContain(pat.name)
  await run(operator, 'buyer', 'finish-erasure', id)

  const ids = [id, ...sales.slice(-2).flatMap((one) => [one, `${one}:1`])]
  let successes = 0
  for (const operation of Object.values<Operation>(operations)) {
    if (operation.method !== 'GET' || operation.status === 101) continue
    for (const path of listPaths(operation, ids))
      for (const reader of [operator, seller, token]) {
        const { body, status } = await call(house.url, 'GET', path, { token: reader })
        expect(JSON.stringify(body), path).not.toMatch(anyDetail)
        expect(status, path).not.toBe(429)
        if (status === 200) successes += 1
      }
  }
  expect(successes).toBeGreaterThan(100)
  for (const args of [
    ['sale', 'export', sale],
    ['sale', 'buyers', sale],
    ['buyer', 'export', id],
    ['audit', id, '--export', join(work, 'audit')],
  ])
    expect(await run(operator, ...args)).not.toMatch(anyDetail)
  succeeded(
    await martillo(['verify', join(work, 'receipt'), join(work, 'audit'), '--key', join(work, 'keys')]),
  )

  await run(operator, 'backup', join(work, 'backup.tar.gz'))
  succeeded(
    await martillo(['restore', join(work, 'backup.tar.gz'), '--live', '--data', join(work, 'restored')]),
  )

  const { stderr, stdout } = await house.stop()
  expect(stdout + stderr).not.toMatch(anyDetail)
  const files = [dataDir, work]
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
    )
    .filter((file) => statSync(file).isFile())
    // The Raft log and LMDB's free pages keep the details for a while, but the restored copy must not have them.
    .filter((file) => !file.startsWith(join(dataDir, 'state')))
  const withDetails = files.filter((file) => anyDetail.test(readFileSync(file, 'latin1')))
  expect(withDetails).toEqual([])
}, 180_000)
