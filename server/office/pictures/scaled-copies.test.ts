import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { removeMetadata } from '../../../lib/photos/metadata.ts'
import { TestHouse } from '../../testing/test-server.ts'

test('PICTURE5 a photo is served as an upright WebP copy, until its original is deleted', async () => {
  const pictures = await mkdtemp(join(tmpdir(), 'martillo-pictures-'))
  const house = await TestHouse.open({ settings: { pictures } })
  onTestFinished(() => house.close().then(() => rm(pictures, { recursive: true })))
  const token = house.operatorToken
  const upload = async (body: Uint8Array) =>
    String((await house.ask('/pictures', { token, body })).body['url'])
  const download = async (path: string) =>
    Buffer.from(await (await fetch(house.server.url + path)).arrayBuffer())
  const canvas = sharp({ create: { width: 900, height: 600, channels: 3, background: 'teal' } })
  const photo = await canvas.clone().withMetadata({ orientation: 6 }).jpeg().toBuffer()
  const url = await upload(photo)

  const small = await sharp(await download(`${url}?width=400`)).metadata()
  expect([small.format, small.width, small.height, small.exif]).toEqual(['webp', 400, 600, undefined])
  expect((await sharp(await download(`${url}?width=1200`)).metadata()).width).toBe(600)
  expect(await download(url)).toEqual(removeMetadata(photo))
  expect((await house.ask(`${url}?width=401`)).body['detail']).toContain('200, 400, 800, 1200')
  expect(await readdir(join(pictures, 'scaled'))).toHaveLength(2)

  const damaged = removeMetadata(await canvas.png().toBuffer()).subarray(0, 60)
  expect(await download(`${await upload(damaged)}?width=400`)).toEqual(damaged)

  await house.ask(url, { method: 'DELETE', token })
  expect((await house.ask(`${url}?width=400`)).status).toBe(404)
  expect(await readdir(join(pictures, 'scaled'))).toEqual([])
})
