/**
 * Tests the client's npm package as users get it: with package linters, and by running the examples in its
 * README.
 */
import { spawn, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { builtinModules } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core'
import { publint } from 'publint'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { clientEntries } from './build-client.mjs'
import { makeClientPackage, packed } from './client-package.ts'

// Inside the project, where the types find `zod`.
const folder = mkdtempSync(fileURLToPath(new URL('../../.dist-client-', import.meta.url)))
const own = join(folder, 'node_modules', 'martillo-client')
beforeAll(async () => {
  mkdirSync(own, { recursive: true })
  await makeClientPackage(own)
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('CLIENT30 the package of the client', () => {
  test('imports nothing and has less than 40 kB', () => {
    const code = readFileSync(join(own, 'index.js'), 'utf8')
    expect(gzipSync(code).length).toBeLessThan(40_000)
    expect(code).not.toMatch(/\b(import|require)\s*[({*'"]/)
    expect(builtinModules.filter((name) => code.includes(`"node:${name}"`))).toEqual([])
  })

  test('uses only JavaScript that iOS 15 and Chrome 100 have', () => {
    const files = Object.keys(clientEntries).map((name) => join(own, name))
    const browsers = '--browserslistQuery=ios_saf 15.0-15.1, chrome 100'
    const args = ['checkBrowser', ...files, '--module', '--checkFeatures', browsers]
    const { status, stderr, stdout } = spawnSync('node_modules/.bin/es-check', args, { encoding: 'utf8' })
    expect(status, stdout + stderr).toBe(0)
  })

  test('has no fault that publint or are-the-types-wrong know of', async () => {
    expect((await publint({ pkgDir: own, strict: true, pack: 'npm' })).messages).toEqual([])
    const archive = readFileSync(packed(own, folder))
    const judged = await checkPackage(createPackageFromTarballData(new Uint8Array(archive)))
    const problems = judged.types === false ? [{ kind: 'NoTypes' }] : judged.problems
    // This is harmless, because Node can `require` an ES module.
    expect(problems.filter(({ kind }) => kind !== 'CJSResolvesToESM')).toEqual([])
  })

  test('the examples of its README pass a strict type check', () => {
    const files = readExamples().map((code, at) => {
      writeFileSync(join(folder, `example-${at}.mts`), code)
      return `example-${at}.mts`
    })
    const compilerOptions = {
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      module: 'nodenext',
      types: ['node'],
    }
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }))
    const tsc = fileURLToPath(new URL('../../node_modules/.bin/tsc', import.meta.url))
    expect(spawnSync(tsc, ['-p', folder], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 })
  })

  test('the examples of its README run as written', async () => {
    const house = await TestHouse.open()
    const examples = readExamples()
    expect(examples).toHaveLength(3)
    const auctionId = await house.createAuction()
    const outcomes = ['open null 100', 'winning', 'A clock']
    for (const [at, code] of examples.entries()) {
      const file = join(folder, 'example.mjs')
      // CLIENT82: on Node, the package must bring its own class.
      const withoutBuiltIn = 'delete globalThis.WebSocket\n'
      writeFileSync(file, withoutBuiltIn + code.replace('http://127.0.0.1:8080', house.server.url))
      expect(await firstLineOf(file, auctionId)).toBe(outcomes[at])
    }
    await house.close()
  })
})

/** The README imports the client from the server's package. */
function readExamples(): string[] {
  const readme = readFileSync(join(own, 'README.md'), 'utf8')
  return [...readme.matchAll(/```js\n([\s\S]*?)```/g)].map(([, code = '']) =>
    code.replaceAll('martillo/client', 'martillo-client'),
  )
}

/** Runs a program and returns its first line of output. */
function firstLineOf(...args: string[]): Promise<string> {
  const child = spawn(process.execPath, args, { cwd: folder })
  return new Promise((resolve, reject) => {
    let text = ''
    const read = (chunk: Buffer): void => {
      text += chunk.toString()
      if (text.includes('\n')) child.kill()
    }
    child.stdout.on('data', read)
    child.stderr.on('data', read)
    child.on('error', reject)
    child.on('close', () => resolve(text.split('\n')[0] ?? ''))
  })
}
