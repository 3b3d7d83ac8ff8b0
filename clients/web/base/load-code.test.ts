import { afterEach, expect, test, vi } from 'vitest'
import { loadFile } from './load-code.ts'

afterEach(() => vi.unstubAllGlobals())

test('TAP4 a script that two views ask for at once gets one link', async () => {
  const links = []
  vi.stubGlobal('document', {
    createElement: () => ({}),
    querySelectorAll: () => links,
    head: { appendChild: (link) => links.push(link) },
  })
  vi.stubGlobal('fetch', async () => new Response('export {}'))

  const href = 'https://bids.example/assets/upload.js'
  await Promise.all([loadFile(href, true), loadFile(href, false)])
  expect(links).toEqual([{ rel: 'modulepreload', href, crossOrigin: '' }])
})
