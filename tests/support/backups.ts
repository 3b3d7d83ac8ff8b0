/** What the backup tests put into a deployment, and read back from a restored one. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import {
  call,
  type House,
  martillo,
  removeFolder,
  root,
  startHouse,
  succeeded,
  temporaryFolder,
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

/** Creates an auction with a picture that no other has. */
export async function createLot(url: string, token: string): Promise<Lot> {
  const bytes = Buffer.concat([
    readFileSync(join(root, 'clients/web/public/icon-192.png')),
    Buffer.from(crypto.randomUUID()),
  ])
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

export async function readMetric(url: string, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1])
}
