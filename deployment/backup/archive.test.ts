import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import { describe, expect, onTestFinished, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { fileEntry, jsonEntry, readArchive, readEntry, writeArchive } from './archive.ts'
import { decrypt, type Encrypt, generateKey, loadDecrypter, loadEncryption } from './encryption.ts'
import { intoEmptyFolder, restoreFile, singleNode } from './restore.ts'
import { streamOf } from './streams.ts'

const entries = () => [
  fileEntry('data/jwt.secret', Buffer.from('first key')),
  { name: 'data/after-sale/empty', size: 0 },
  fileEntry('state/000000', randomBytes(100)),
]

async function unpack(bytes: Buffer, decrypter?: Parameters<typeof decrypt>[1]) {
  const files: Record<string, string | undefined> = {}
  await readArchive(decrypt(streamOf(bytes), decrypter), async (entry) => {
    files[entry.name] = entry.body && String(await readEntry(entry))
  })
  return files
}

function newFolder() {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  return folder
}

describe('the archive', () => {
  test('is refused when it is cut off anywhere, has a flipped bit, or has bytes appended', async () => {
    const archive = await buffer(writeArchive(entries()))
    const files = await unpack(archive)
    expect(Object.keys(files)).toEqual(['data/jwt.secret', 'data/after-sale/empty', 'state/000000'])
    for (let length = 0; length < archive.length; length++)
      await expect(unpack(archive.subarray(0, length)), `cut at ${length}`).rejects.toThrow()
    for (let at = 0; at < archive.length; at++) {
      const altered = Buffer.from(archive)
      altered.writeUInt8(altered.readUInt8(at) ^ 4, at)
      // A few bits of gzip's framing carry no data, so changing them changes nothing.
      expect(await unpack(altered).catch(() => files), `byte ${at}`).toEqual(files)
    }
    for (const extra of [Buffer.from('more'), Buffer.alloc(4), randomBytes(300_000), archive])
      await expect(unpack(Buffer.concat([archive, extra]))).rejects.toThrow()
  })

  test('BACKUP3 compresses the state, stores pictures as they are, and opens only if it is whole', async () => {
    const zeros = Buffer.alloc(1_000_000)
    const picture = { ...fileEntry('data/pictures/a.jpg', zeros), isCompressed: true }
    const archive = await buffer(writeArchive([fileEntry('state/000000', zeros), picture]))
    expect(archive.length).toBeGreaterThan(0.9 * zeros.length)
    expect(archive.length).toBeLessThan(1.2 * zeros.length)
    expect(Object.values(await unpack(archive))).toEqual([String(zeros), String(zeros)])

    const secondMemberAt = archive.indexOf(archive.subarray(0, 8), 1)
    expect(secondMemberAt).toBeGreaterThan(0)
    await expect(unpack(archive.subarray(0, secondMemberAt))).rejects.toThrow()
    await readArchive(
      Readable.from([archive.subarray(0, secondMemberAt), archive.subarray(secondMemberAt)]),
      async () => undefined,
    )
  })

  test('is refused when a file was edited and the archive compressed again', async () => {
    const tar = gunzipSync(await buffer(writeArchive(entries())))
    tar.write('other', tar.indexOf('first key'))
    await expect(unpack(gzipSync(tar))).rejects.toThrow('do not match SHA256SUMS')
  })

  test('closes its source when the reader leaves, and fails when its source fails', async () => {
    let isClosed = false
    async function* endless() {
      try {
        for (let at = 0; ; at++) yield fileEntry(`state/${at}`, randomBytes(200_000))
      } finally {
        isClosed = true
      }
    }
    for await (const _ of writeArchive(endless())) break
    expect(isClosed).toBe(true)
    async function* failing() {
      yield* entries()
      throw new Error('the disk failed')
    }
    await expect(buffer(writeArchive(failing()))).rejects.toThrow('the disk failed')
    async function* shortRead() {
      yield Buffer.from('a')
      throw new Error('the file is gone')
    }
    await expect(buffer(writeArchive([{ name: 'a', size: 2, body: shortRead() }]))).rejects.toThrow()
  })

  test('encrypted, it opens only with its key, and only if it is whole', async () => {
    const folder = newFolder()
    const key = await generateKey()
    const other = await generateKey()
    const decrypterOf = ({ identity }: typeof key) => {
      writeFileSync(join(folder, 'key'), `# a comment\r\n${identity}\r\n`)
      return loadDecrypter({ identity: join(folder, 'key') })
    }
    const encrypt = (await loadEncryption(key)) as Encrypt
    const sealed = await buffer(encrypt(writeArchive(entries())))
    expect(await unpack(sealed, await decrypterOf(key))).toMatchObject({ 'data/jwt.secret': 'first key' })
    await expect(unpack(sealed)).rejects.toThrow('the backup is encrypted')
    await expect(unpack(sealed, await decrypterOf(other))).rejects.toThrow('key or passphrase is wrong')
    await expect(unpack(sealed.subarray(0, -1), await decrypterOf(key))).rejects.toThrow()
    await expect(loadEncryption({ recipient: key.identity })).rejects.not.toThrow(key.identity)
  })
})

describe('a restore', () => {
  const head = (format = 1) => jsonEntry('backup.json', { format, startedAt: '', elsewhere: [] })

  test.each([
    [
      'a path that leaves the folder',
      () => [head(), fileEntry('data/../../escaped.key', Buffer.from('x'))],
      'unexpected entry',
    ],
    [
      'a file that no backup has',
      () => [head(), fileEntry('data/state/data.mdb', Buffer.from('x'))],
      'unexpected entry',
    ],
    ['keys but no state', () => [head(), fileEntry('data/jwt.secret', Buffer.from('x'))], 'it has no state'],
    ['a later format', () => [head(2)], 'use the version that wrote it'],
    ['some other tar file', entries, 'not a Martillo backup'],
  ])('of an archive with %s leaves nothing behind', async (_, contents, reason) => {
    const parent = newFolder()
    const file = join(parent, 'backup.tar.gz')
    writeFileSync(file, await buffer(writeArchive(contents())))
    const { signal } = new AbortController()
    const restore = (dataDir: string) =>
      intoEmptyFolder(dataDir, (folder) =>
        restoreFile(file, { folder, node: singleNode(), decrypter: undefined, keepsPictures: true, signal }),
      )
    await expect(restore(join(parent, 'new'))).rejects.toThrow(reason)
    expect(existsSync(join(parent, 'new'))).toBe(false)
    mkdirSync(join(parent, 'volume/lost+found'), { recursive: true })
    await expect(restore(join(parent, 'volume'))).rejects.toThrow(reason)
    expect(readdirSync(join(parent, 'volume'))).toEqual(['lost+found'])
  })
})

test("an encrypted stream passes on its reader's error, and closes its source", async () => {
  const encrypt = (await loadEncryption(
    await generateKey().then(({ recipient }) => ({ recipient })),
  )) as Encrypt
  const source = new Readable({ read: () => source.push(randomBytes(65_536)) })
  const stream = Readable.from(encrypt(source))
  await once(stream, 'readable')
  const failed = once(stream, 'error')
  stream.destroy(new Error('the client left'))
  expect(await failed).toMatchObject([{ message: 'the client left' }])
  await expect.poll(() => source.destroyed, { timeout: 60_000 }).toBe(true)
})
