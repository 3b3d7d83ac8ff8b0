/** Helpers for backup tests: put data into a deployment, and read it back from a restored one. */

import { randomUUID } from 'node:crypto'
import { onTestFinished } from 'vitest'
import { startLocalS3 } from './local-queue.ts'
import { padPng, smallPng } from './pictures.ts'
import {
  call,
  collect,
  type House,
  martillo,
  removeFolder,
  spawnMartillo,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from './processes.ts'

export function folderForTest(): string {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  return folder
}

export async function houseForTest(options: Parameters<typeof startHouse>[0]): Promise<House> {
  const house = await startHouse(options)
  onTestFinished(async () => void (await house.stop()))
  return house
}

/** Restores a backup with the build at `main`, as a drill, and starts that build on it. */
export async function restoreWith(main: string, backup: string, dataDir: string): Promise<House> {
  succeeded(await collect(spawnMartillo(['restore', backup, '--drill', '--data', dataDir], {}, main)).exit)
  return await houseForTest({ dataDir, main })
}

/** Runs a command that must succeed, and parses its line of JSON. */
export async function runJson(
  args: readonly string[],
  env?: NodeJS.ProcessEnv,
): Promise<Record<string, unknown>> {
  return JSON.parse(succeeded(await martillo([...args, '--json'], env)).stdout) as Record<string, unknown>
}

export interface Lot {
  readonly id: string
  readonly picture: { readonly url: string; readonly bytes: Buffer }
}

/** Creates an auction with a unique picture. */
export async function createLot(url: string, token: string): Promise<Lot> {
  const bytes = padPng(smallPng.length + 100, randomUUID())
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'image/png' }
  const stored = (await (
    await fetch(`${url}/pictures`, { method: 'POST', headers, body: bytes })
  ).json()) as { url: string }
  const terms = {
    title: 'A clock',
    openingBid: 100,
    durationMs: 3_600_000,
    item: { images: [{ url: stored.url }] },
  }
  const { body, status } = await call(url, 'POST', '/auctions', { token, body: terms })
  if (status !== 201) throw new Error(JSON.stringify(body))
  return { id: body['id'] as string, picture: { url: stored.url, bytes } }
}

export async function registerBidder(url: string): Promise<string> {
  return (await call(url, 'POST', '/buyers', { body: { name: 'Ada', interests: [] } })).body[
    'token'
  ] as string
}

/** Resolves when the bid is acknowledged, and rejects otherwise. */
export async function placeBid(url: string, token: string, auctionId: string, amount: number): Promise<void> {
  const { body, status } = await call(url, 'POST', '/bids', {
    token,
    body: { auctionId, amount, kind: 'exact' },
  })
  if (status !== 201) throw new Error(JSON.stringify(body))
}

export async function readLot(
  url: string,
  { id, picture }: Lot,
): Promise<{ bidCount: unknown; hasPicture: boolean }> {
  const { body } = await call(url, 'GET', `/auctions/${id}`)
  const bytes = Buffer.from(await (await fetch(url + picture.url)).arrayBuffer())
  return { bidCount: body['bidCount'], hasPicture: bytes.equals(picture.bytes) }
}

export async function readMetric(url: string, name: string, headers = {}): Promise<number> {
  const text = await (await fetch(`${url}/metrics`, { headers })).text()
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1])
}

export const noMetadataService = { AWS_EC2_METADATA_DISABLED: 'true' }

/** Waits until the backup holds everything that was acknowledged before this call. */
export async function untilShipped(url: string, headers = {}): Promise<void> {
  const sinceMs = performance.now()
  await until('the backup has caught up', async () => {
    const waitedSeconds = (performance.now() - sinceMs) / 1_000
    const isShipping = (await readMetric(url, 'martillo_backup_shipping_ratio', headers)) === 1
    return isShipping && (await readMetric(url, 'martillo_backup_lag_seconds', headers)) < waitedSeconds
  })
}

/**
 * Returns an S3 location at TEST_S3_ENDPOINT, or else in a local emulator. `atEnd` receives the function that
 * stops the emulator.
 */
export async function openBucket(
  atEnd: (stop: () => Promise<void>) => void = onTestFinished,
): Promise<{ location: string; env: NodeJS.ProcessEnv }> {
  const { TEST_S3_BUCKET: bucket, TEST_S3_ENDPOINT: endpoint } = process.env
  if (endpoint !== undefined)
    return {
      location: `s3://${bucket}/${randomUUID()}`,
      env: { ...noMetadataService, MARTILLO_BACKUP_S3_ENDPOINT: endpoint },
    }
  const { env, stop } = await startLocalS3()
  atEnd(stop)
  return {
    location: 's3://reports/backups',
    env: { ...env, ...noMetadataService, MARTILLO_BACKUP_S3_ENDPOINT: env['AWS_ENDPOINT_URL_S3'] },
  }
}
