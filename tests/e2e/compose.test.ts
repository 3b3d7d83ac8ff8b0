/** The services of compose.yaml, as containers of the real images. */
import { expect, onTestFinished, test } from 'vitest'
import { ComposeProject } from '../../scripts/containers/compose.ts'
import { podman } from '../../scripts/containers/podman.ts'
import { houseHttp } from '../support/bidder.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { canBuildImages, imageForTest } from '../support/images.ts'
import { until } from '../support/processes.ts'
import { ok, repeat, startReceiver } from '../support/webhook-receiver.ts'

const patient = { interval: 1_000, timeout: 240_000 }

test.runIf(canBuildImages())(
  'the single server and the cluster sell a lot, and notifications flow after the queue has crashed',
  { timeout: 1_800_000 },
  async () => {
    const images = { martillo: await imageForTest('house'), 'martillo-queue': await imageForTest('queue') }
    // The published ports have other numbers here, so the servers must not announce the usual ones.
    const project = new ComposeProject(images, { MARTILLO_TIMEOUT_SCALE: '5', MARTILLO_SERVER_URLS: ',' })
    onTestFinished(() => project.down())
    const exec = (service: string, ...command: string[]) =>
      podman('exec', project.containerOf(service), ...command)
    const readHealth = (service: string, path: string) => {
      const program = `fetch('http://127.0.0.1:9090${path}').then(async (response) => console.log(response.status, await response.text()))`
      return exec(service, 'node', '--eval', program).catch(String)
    }

    const services = await project.up('cluster')
    for (const service of services.filter((name) => !['house', 'postgres', 'queue'].includes(name)))
      await expect
        .poll(() => readHealth(service, '/readyz'), { ...patient, message: service })
        .toMatch(/^200/)

    await sellToHighestBidder(
      await exec('house', 'cat', '/data/operator.token'),
      await project.readUrl('house'),
    )
    const token = await exec('server-1', 'cat', '/data/operator.token')
    const urls = [await project.readUrl('server-1'), await project.readUrl('server-2')] as const
    const auctionId = await sellToHighestBidder(token, ...urls)
    const listOrders = () => exec('server-1', 'martillo', 'after-sale', 'orders', '--json')
    await expect.poll(listOrders, patient).toContain(auctionId)
    expect(await exec('server-1', 'martillo', 'sign-in')).toContain('http://127.0.0.1:8081/')

    const inspectQueue = (format: string) =>
      podman('inspect', '--format', format, project.containerOf('queue'))
    process.kill(Number(await inspectQueue('{{.State.Pid}}')), 'SIGKILL')
    await until('the queue is restarted', async () => (await inspectQueue('{{.RestartCount}}')) === '1')
    const receiver = await startReceiver(ok, repeat, { host: await project.readGateway() })
    onTestFinished(() => receiver.stop())
    const operator = houseHttp(urls[0], token, 3)
    await operator.registerBuyer({
      name: 'Hedy',
      interests: ['radios'],
      endpoint: receiver.endpoint('/hedy'),
    })
    const radio = await operator.createAuction({
      title: 'A radio',
      tags: ['radios'],
      openingBid: 100,
      durationMs: 3_600_000,
    })
    await expect.poll(() => receiver.received.map(({ body }) => body).join(), patient).toContain(radio.id)
  },
)
