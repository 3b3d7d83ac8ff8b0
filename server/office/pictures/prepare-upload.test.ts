import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { pictureBytesMax } from '../../../protocol/limits.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'

const secret = '12 Harbour Street'

test.each([
  ['a small photo', 300, 300],
  ['a phone’s large photo', 3_000, 2_400],
])('PICTURE6 %s is published upright, without its metadata', async (_, side, publishedSide) => {
  const pictures = temporaryFolder()
  const house = await TestHouse.open({ settings: { pictures } })
  onTestFinished(() => house.close().then(() => removeFolder(pictures)))
  const noise = { type: 'gaussian', mean: 128, sigma: 30 } as const
  const photo = await sharp({
    create: { width: side, height: side / 5, channels: 3, background: 'grey', noise },
  })
    .withExif({ IFD0: { ImageDescription: secret } })
    .withMetadata({ orientation: 6 })
    .jpeg({ quality: 100, chromaSubsampling: '4:4:4' })
    .toBuffer()
  expect([photo.includes(secret), photo.length > pictureBytesMax]).toEqual([true, side > publishedSide])

  const { body } = await house.ask('/pictures', { token: await house.tokenFor('sam', 'seller'), body: photo })
  const size = { width: publishedSide / 5, height: publishedSide }
  expect(body).toMatchObject({ ...size, absoluteUrl: house.server.url + body['url'] })

  const published = Buffer.from(await (await fetch(String(body['absoluteUrl']))).arrayBuffer())
  expect(published.includes(secret)).toBe(false)
  expect((await sharp(published).metadata()).autoOrient).toEqual(size)
})
