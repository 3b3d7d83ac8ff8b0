import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../testing/test-server.ts'
import { parseServerUrl } from './server-urls.ts'

test('HTTP34 an address is an HTTP URL, with or without the id of its server', () => {
  expect(parseServerUrl('s1=https://a.example/sales')).toEqual({
    serverId: 's1',
    url: 'https://a.example/sales',
  })
  expect(parseServerUrl('http://10.0.0.1:8080')).toEqual({ url: 'http://10.0.0.1:8080' })
  const invalid = [
    'a.example',
    's1=',
    'https://a.example/',
    'ftp://a.example',
    'https://a.example;script-src',
  ]
  expect(invalid.filter(parseServerUrl)).toEqual([])
})

test("HTTP34 a page may call the deployment's servers, and they accept its calls", async () => {
  const webDir = mkdtempSync(join(tmpdir(), 'martillo-pages-'))
  writeFileSync(join(webDir, 'index.html'), '<title>Martillo</title>')
  const settings = {
    serverUrls: ['server-1=https://a.example', 'server-2=https://b.example/sales'],
    publicUrl: 'https://auctions.example',
    corsOrigins: ['https://shop.example'],
  }
  const house = await TestHouse.open({ settings, webDir })
  onTestFinished(async () => {
    await house.close()
    rmSync(webDir, { recursive: true })
  })

  const page = await fetch(house.server.url)
  expect(page.headers.get('content-security-policy')).toContain(
    "connect-src 'self' https://a.example https://b.example wss://a.example wss://b.example;",
  )

  const readAllowed = async (origin: string) =>
    (await house.ask('/auctions', { headers: { origin } })).headers.get('access-control-allow-origin')
  for (const origin of ['https://b.example', 'https://auctions.example', 'https://shop.example'])
    expect(await readAllowed(origin)).toBe(origin)
  expect(await readAllowed('https://other.example')).toBeNull()
})
