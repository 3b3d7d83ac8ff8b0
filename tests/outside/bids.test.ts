/** Real servers start and sell a lot while every outside service that they call has the same fault. */
import { expect, onTestFinished, test } from 'vitest'
import type { Readiness } from '../../protocol/operating/readiness.ts'
import { folderForTest } from '../support/backups.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { call, startHouse } from '../support/processes.ts'
import { startStandIn } from './outages.ts'
import { awsEnv, type OutsideService, outsideServices } from './services.ts'
import { type Fault, faults } from './stand-in.ts'

async function startFailing({ check, inServer, name, protocol }: OutsideService, fault: Fault) {
  const standIn = await startStandIn(protocol, fault)
  return { check, name, standIn, env: inServer?.env(standIn.url), provoke: inServer?.provoke }
}

async function sellDespite(fault: Fault, services: readonly OutsideService[]): Promise<void> {
  const failing = await Promise.all(services.map((service) => startFailing(service, fault)))
  const env = Object.assign({}, awsEnv, ...failing.map((service) => service.env))
  const house = await startHouse({ dataDir: folderForTest(), env })
  onTestFinished(async () => void (await house.stop('SIGKILL')))

  const server = { url: house.url, token: house.operatorToken() }
  // Some of these requests wait for the service, and end only with the server.
  for (const { provoke, standIn } of failing) provoke?.(server, standIn.url).catch(() => undefined)
  const listUncalled = () => failing.filter(({ standIn }) => standIn.faultCount === 0).map(({ name }) => name)
  await expect.poll(listUncalled, { message: fault }).toEqual([])

  await sellToHighestBidder(server.token, server.url)

  // The other faults are reported in the same way, but only at a deadline.
  if (fault !== 'refuses') return
  async function listUnreported(): Promise<string[]> {
    const { checks } = (await call(server.url, 'GET', '/house/readiness', { token: server.token }))
      .body as Readiness
    const reported = checks.filter(({ code }) => code.endsWith('_failing')).map(({ name }) => name)
    return failing.filter(({ check }) => !reported.includes(check)).map(({ name }) => name)
  }
  await expect.poll(listUnreported, { timeout: 40_000, interval: 250 }).toEqual([])
}

test('SERVICE6 only the services that no server calls are left to the test of their clients', () => {
  const left = outsideServices.filter(({ inServer, testedIn }) => !inServer && !testedIn)
  const files = left.flatMap(({ files }) => files)
  // The command that writes reports runs in a process that takes no bids.
  expect(files.filter((file) => !file.startsWith('clients/reports/'))).toEqual([])
})

test('SERVICE6 SERVICE7 bids go on while every outside service fails, and a check reports each', async () => {
  const called = outsideServices.filter(({ inServer }) => inServer !== undefined)
  const apart = called.filter(({ inServer }) => inServer?.needsOwnServer)
  const servers = [called.filter((service) => !apart.includes(service)), ...apart.map((service) => [service])]

  // Concurrently, because each start waits 3 s for the queue or the backup.
  const sales = faults.flatMap((fault) => servers.map((services) => sellDespite(fault, services)))
  // A server that started after a failure had ended the test would never be stopped.
  await Promise.allSettled(sales)
  await Promise.all(sales)
})
