/** A live sale with advance bids, from its creation on the command line to its audit without a server. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Io } from '../../clients/cli/index.ts'
import { startVerb, temporaryFolder } from '../../clients/cli/testing/harness.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { until } from '../../tests/support/until.ts'
import { verify } from './verify.ts'

const hiddenMaximum = /7,?700/

test('ADVANCE5, LEDGER10: a sale with advance bids verifies offline, and shows no maximum', async () => {
  const folder = temporaryFolder()
  const onFatal = (error: unknown) => expect.fail(String(error))
  const dataDir = join(folder.path, 'node')
  const cluster = await openSingleNode({
    dataDir,
    clock: systemClock,
    settings: { opensLedger: true },
    onFatal,
  })
  const house = await TestHouse.openOn(cluster, {})
  onTestFinished(async () => {
    await house.close()
    await cluster.close()
    folder.remove()
  })
  async function run(token: string, line: string): Promise<string> {
    const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path }
    const { code, stderr, stdout } = await startVerb([...line.split(' '), '--token', token], env).ended
    expect(code, `${line}: ${stderr}`).toBe(0)
    return stdout
  }
  const staff = house.operatorToken
  const ann = await house.tokenFor('ann', 'bidder')
  const bob = await house.tokenFor('bob', 'bidder')
  await until('the ledger is open', async () => (await house.ask('/ledger', { token: staff })).status === 200)

  const { id } = JSON.parse(
    await run(staff, 'sale create --title Clocks --mode live --shows-advance-bids --json'),
  )
  const lot = `${id}:1`
  await house.ask(`/sales/${id}/lots`, {
    token: staff,
    body: { lot: '1', title: 'Clock', openingBid: 10_000 },
  })
  for (const token of [ann, bob]) await house.ask(`/sales/${id}/paddle`, { token, body: {} })
  expect(await run(ann, `bid ${lot} 7700`)).toMatch(/in the lead so far at .*compete when the lot is called/)
  expect(await run(bob, `bid ${lot} 150`)).toContain('immediately outbid')

  const reads = [`/auctions/${lot}`, `/auctions/${lot}/desk`, `/sales/${id}/lots`]
  for (const path of reads) {
    const { status, text } = await house.ask(path, { token: staff })
    expect([path, status, /"price":16000/.test(text), /\b7[57]0000\b/.test(text)]).toEqual([
      path,
      200,
      true,
      false,
    ])
  }
  expect(await run(bob, `auction show ${lot}`)).not.toMatch(hiddenMaximum)

  await run(staff, `lot open ${lot}`)
  await house.ask(`/auctions/${lot}/floor-bid`, { token: staff, body: { amount: 17_000 } })
  await house.ask(`/auctions/${lot}/hammer`, { token: staff, body: {} })
  const keys = join(folder.path, 'keys')
  const bundle = join(folder.path, 'bundle')
  writeFileSync(keys, await run(staff, 'ledger keys'))
  await run(staff, `audit ${id} --export ${bundle}.staff`)
  expect(readFileSync(`${bundle}.staff`, 'utf8')).not.toMatch(/\b770000\b/)
  await run(await house.tokenFor('aude', 'auditor'), `audit ${id} --export ${bundle}`)

  const lines: string[] = []
  await verify([bundle], { key: [keys] }, {
    stdout: { write: (line: string) => lines.push(line) },
  } as unknown as Io)
  expect(lines.join('')).toContain(`${lot} replays by its rules: 3 bids, sold to paddle-1 at 18000`)
})
