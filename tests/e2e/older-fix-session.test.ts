/**
 * Through the FIX gateway of release 0.3.0, a trader has offered 100 and 5 lots, and cancelled the second order. The gateway was
 * then killed, and a buyer took one lot.
 */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FixClient } from '../../clients/fix/testing/client.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { unpackScene } from '../support/kept-scenes.ts'
import { collect, freePort, listening, spawnMartillo } from '../support/processes.ts'

test('FIX4 a session of release 0.3.0 continues, and can use any ClOrdID', async () => {
  const folder = folderForTest()
  const { dataDir, env, facts, stoppedAtMs } = unpackScene('0.3.0', 'fix-session', folder)
  const behindMs = Date.now() - stoppedAtMs - 60_000
  const house = await houseForTest({ dataDir, env })

  const port = await freePort()
  const places = ['--house', house.url, '--port', String(port), '--data', join(folder, 'gateway')]
  const gateway = spawnMartillo(['fix', '--json', ...places], env)
  const { exit } = collect(gateway)
  onTestFinished(async () => {
    gateway.kill('SIGKILL')
    await exit
  })
  await listening(gateway, exit.then(JSON.stringify))

  const client = new FixClient({ port, market: 'old', token: facts.token }, facts.next)
  onTestFinished(() => client.close())
  client.nowMs = () => Date.now() - behindMs
  expect((await client.logOn()).type).toBe('A')
  // The fill may have got its number before the logon, so the client asks for all that follows its last message.
  client.sendText(`35=2|7=${facts.received + 1}|16=0`)
  const listReports = () => [...new Set(client.reports())]
  await expect.poll(listReports).toEqual(['1 F 1 99 1'])

  client.order('ORD-4', 'sell', 7, '11')
  client.sendText('35=F|11=C-1|41=ORD-4|55=gold|54=2')
  client.sendText('35=F|11=C-2|41=1|55=gold|54=2')
  await expect.poll(listReports).toEqual(['1 F 1 99 1', 'ORD-4 0 0 7 0', 'C-1 4 4 0 0', 'C-2 4 4 0 1'])
})
