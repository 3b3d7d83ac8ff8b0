/** TLS on both carriers, with certificates that are made for the test. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { request as requestTls } from 'node:https'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TLSSocket, connect as tlsConnect } from 'node:tls'
import { afterEach, describe, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { TestAuthority } from '../../../lib/wire/testing/tls.ts'
import { carriers } from '../../../tests/support/carriers.ts'
import { edgeBench, type OpenEdge, ok } from '../../testing/edge-bench.ts'
import { eventually, TestHouse } from '../../testing/test-server.ts'
import { openNodeEdge } from './node.ts'
import { readTls } from './tls-files.ts'
import { openNativeEdge } from './uws.ts'
import { loadNative } from './uws-library.ts'

const authority = new TestAuthority('tls')
const folders: string[] = []
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

function certificate() {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-tls-'))
  folders.push(folder)
  const files = { certFile: join(folder, 'cert.pem'), keyFile: join(folder, 'key.pem') }
  const write = (commonName: string): void => {
    const { cert, key } = authority.issue({ hosts: ['localhost'], addresses: ['127.0.0.1'], commonName })
    writeFileSync(files.certFile, cert)
    writeFileSync(files.keyFile, key)
  }
  write('first')
  return { files, write }
}

/** The name in the certificate that a new connection gets. */
function shownName(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket: TLSSocket = tlsConnect({ port, host: '127.0.0.1', ca: authority.cert }, () => {
      resolve(String(socket.getPeerCertificate().subject.CN))
      socket.destroy()
    })
    socket.on('error', reject)
  })
}

function get(url: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const send = url.startsWith('https') ? requestTls : request
    send(url, { ca: authority.cert, agent: false }, (answer) => {
      let text = ''
      answer.on('data', (chunk) => {
        text += chunk
      })
      answer.on('end', () => resolve(`${answer.statusCode} ${text}`))
    })
      .on('error', reject)
      .end()
  })
}

function socketTo(port: number): {
  readonly ws: WebSocket
  readonly received: string[]
  readonly isOpen: Promise<unknown>
} {
  const ws = new WebSocket(`wss://127.0.0.1:${port}/ws`, { ca: authority.cert })
  const received: string[] = []
  ws.on('error', () => undefined)
  ws.on('message', (data) => received.push(String(data)))
  return { ws, received, isOpen: new Promise((resolve) => ws.on('open', resolve)) }
}

const openers: Readonly<Record<'uws' | 'node', OpenEdge>> = {
  uws: (options, handlers) => openNativeEdge(loadNative(), options, handlers),
  node: openNodeEdge,
}

for (const name of carriers)
  describe(name, () => {
    const open = edgeBench(openers[name])

    test('TLS1 pages and sockets over TLS; a client without it gets nothing and harms nobody', async () => {
      const { files } = certificate()
      const { edge, sockets, faults } = await open(
        { message: (_session, bytes) => sockets.at(-1)?.send(Buffer.from(bytes).toString()) },
        { tls: await readTls(files) },
      )
      expect(await get(`https://127.0.0.1:${edge.port}/`)).toBe('200 fine')
      const { ws, received, isOpen } = socketTo(edge.port)
      await isOpen
      ws.send('hello')
      await eventually(() => received.includes('hello'))
      await expect(get(`http://127.0.0.1:${edge.port}/`)).rejects.toThrow()
      const rude = connect(edge.port, '127.0.0.1')
      rude.on('error', () => undefined).resume()
      rude.write('\u0016\u0003\u0001GARBAGE'.repeat(100))
      await new Promise((resolve) => rude.on('close', resolve))
      await expect(shownName(edge.port)).resolves.toBe('first')
      ws.send('again')
      await eventually(() => received.includes('again'))
      expect(faults).toEqual([])
      ws.terminate()
    })

    test('TLS1 a connection that never shakes hands is dropped after a while', async () => {
      const { files } = certificate()
      const { edge } = await open({}, { tls: await readTls(files) })
      const silent = [connect(edge.port, '127.0.0.1'), connect(edge.port, '127.0.0.1')]
      silent[1]?.write('\u0016\u0003\u0001')
      const closed = silent.map((socket) => {
        socket.on('error', () => undefined).resume()
        return new Promise((resolve) => socket.on('close', resolve))
      })
      await Promise.all(closed)
      expect(await shownName(edge.port)).toBe('first')
    })

    test('RATE18 a connection counts before its handshake, and until it ends or becomes a WebSocket', async () => {
      const { files } = certificate()
      const counts = { opened: 0, closed: 0 }
      const connections = {
        opened: () => {
          counts.opened += 1
          return true
        },
        closed: () => {
          counts.closed += 1
        },
      }
      const { edge } = await open({}, { tls: await readTls(files), connections })
      const silent = connect(edge.port, '127.0.0.1')
      await eventually(() => counts.opened === 1)
      silent.destroy()
      await eventually(() => counts.closed === 1)
      const { ws, isOpen } = socketTo(edge.port)
      await isOpen
      await eventually(() => counts.closed === 2)
      ws.terminate()
      expect(await get(`https://127.0.0.1:${edge.port}/`)).toBe('200 fine')
      await eventually(() => counts.closed === 3)
      expect(counts).toEqual({ opened: 3, closed: 3 })
    })

    test('TLS1 a large answer comes whole over TLS', async () => {
      const { files } = certificate()
      const { edge } = await open(
        { http: () => ({ ...ok, body: 'x'.repeat(3_000_000) }) },
        { tls: await readTls(files) },
      )
      expect(await get(`https://127.0.0.1:${edge.port}/`)).toHaveLength(3_000_004)
    })

    test('TLS2 a new certificate is for new connections; open sockets stay, and hear what is published', async () => {
      const { files, write } = certificate()
      const { edge, sockets } = await open(
        {
          open: (_session, socket) => {
            sockets.push(socket)
            socket.subscribe('t')
          },
        },
        { tls: await readTls(files) },
      )
      const old = socketTo(edge.port)
      await old.isOpen
      for (const [at, commonName] of ['second', 'third'].entries()) {
        write(commonName)
        await edge.renew(await readTls(files))
        expect(await shownName(edge.port)).toBe(commonName)
        const fresh = socketTo(edge.port)
        await fresh.isOpen
        await eventually(() => sockets.length === at + 2)
        edge.publish('t', commonName)
        await eventually(() => old.received.at(-1) === commonName && fresh.received.at(-1) === commonName)
        expect(await get(`https://127.0.0.1:${edge.port}/`)).toBe('200 fine')
      }
      edge.stopListening()
      await edge.renew(await readTls(files))
      await expect(shownName(edge.port)).rejects.toThrow()
      old.ws.send('still')
      edge.publish('t', 'last')
      await eventually(() => old.received.at(-1) === 'last')
    })

    test('TLS2 a new certificate resets no connection that waits to be accepted', async () => {
      const { files } = certificate()
      const pair = await readTls(files)
      const { edge } = await open({}, { tls: pair })
      const waiting = [1, 2, 3].map(() => shownName(edge.port))
      // The sockets connect in the next tick, and the server cannot accept them before the event loop turns.
      await new Promise((resolve) => process.nextTick(resolve))
      await edge.renew(pair)
      expect(await Promise.all(waiting)).toEqual(['first', 'first', 'first'])
    })
  })

describe('a server', () => {
  const settingsOf = (files: { readonly certFile: string; readonly keyFile: string }) => ({
    serverTlsCert: files.certFile,
    serverTlsKey: files.keyFile,
  })

  for (const carrier of carriers)
    test(`TLS2 follows its files, and serves on when they cannot be served (${carrier})`, async () => {
      const { files, write } = certificate()
      const house = await TestHouse.open({ settings: { ...settingsOf(files), host: '0.0.0.0', carrier } })
      const { url } = house.server
      const port = Number(new URL(url).port)
      expect(url).toBe(`https://127.0.0.1:${port}`)
      expect(await get(`${url}/up`)).toMatch(/^200 /)
      expect(await shownName(port)).toBe('first')
      expect(house.logLines.filter((line) => line.includes('no_tls'))).toEqual([])
      writeFileSync(files.keyFile, 'no key')
      await eventually(() => house.logLines.some((line) => line.includes('tls_unusable')))
      expect(await shownName(port)).toBe('first')
      write('second')
      await eventually(() => house.logLines.some((line) => line.includes('tls_renewed')))
      expect(await shownName(port)).toBe('second')
      expect(await get(`${url}/up`)).toMatch(/^200 /)
      expect(house.logLines.filter((line) => line.includes('tls_unusable'))).toHaveLength(1)
      await house.close()
    })

  test('TLS1 does not start with files that cannot be served, and names them', async () => {
    const { files } = certificate()
    const other = certificate()
    const mixed = { certFile: files.certFile, keyFile: other.files.keyFile }
    const missing = { certFile: files.certFile, keyFile: join(tmpdir(), 'martillo-no-such-key.pem') }
    for (const pair of [mixed, missing])
      await expect(TestHouse.open({ settings: settingsOf(pair) })).rejects.toMatchObject({
        code: 'tls_unusable',
        message: expect.stringContaining(pair.keyFile),
      })
  })
})
