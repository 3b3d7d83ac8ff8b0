/** The list of the packages that ship, and their audit against a registry on this machine. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { folderForTest } from '../support/backups.ts'
import { userEnv } from '../support/package.ts'
import { builtMain, collect, filesOf, root } from '../support/processes.ts'

const dist = dirname(builtMain())
const components: { name: string; version: string }[] = JSON.parse(
  readFileSync(join(dist, 'sbom.cdx.json'), 'utf8'),
).components
const listed = components.map(({ name, version }) => `${name}@${version}`)

test('the bill of materials has every bundled and installed package, and no build tool', () => {
  const folders = filesOf(dist).flatMap((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [])
  const inServer = [...new Set(folders)].map((folder) => {
    const { name, version } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'))
    return `${name}@${version}`
  })
  expect(inServer.length).toBeGreaterThan(100)
  expect(inServer.filter((id) => !listed.includes(id))).toEqual([])

  const names = components.map(({ name }) => name)
  const others = ['preact', 'hls.js', 'swagger-ui-dist', 'dejavu-fonts-ttf', 'lmdb', '@uwsjs/core']
  expect(names).toEqual(expect.arrayContaining(others))
  for (const tool of ['vite', 'vitest', 'typescript', 'knip']) expect(names).not.toContain(tool)
})

test('the audit asks about exactly those packages, and fails for an advisory of a bundled one', async () => {
  const version = manifest.devDependencies.nodemailer
  const advisory = {
    id: 1,
    title: 'An invented flaw',
    severity: 'high',
    vulnerable_versions: version,
    url: '',
  }
  const asked: string[] = []
  const registry = createServer(async (request, response) => {
    response.setHeader('content-type', 'application/json')
    if (request.method !== 'POST')
      return response.end(JSON.stringify({ name: 'nodemailer', versions: { [version]: { version } } }))
    const wanted: Record<string, string[]> = JSON.parse(String(gunzipSync(await buffer(request))))
    for (const [name, versions] of Object.entries(wanted))
      asked.push(...versions.map((one) => `${name}@${one}`))
    return response.end(JSON.stringify({ nodemailer: [advisory] }))
  }).listen(0, '127.0.0.1')
  await once(registry, 'listening')
  onTestFinished(() => void registry.close())

  const { port } = registry.address() as AddressInfo
  const options = [
    `--registry=http://127.0.0.1:${port}`,
    `--cache=${folderForTest()}`,
    '--no-update-notifier',
  ]
  const audit = spawn('npm', ['run', 'tool', '--', 'audit', ...options], { cwd: root, env: userEnv })
  const { code, stdout } = await collect(audit).exit
  expect(asked.sort()).toEqual([...listed].sort())
  expect(stdout).toContain('An invented flaw')
  expect(code).toBe(1)
})
