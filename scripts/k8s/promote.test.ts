/**
 * Tests promoting an image from dev to prd, each refused step, and the detection of manual edits, on a copy
 * of the manifests.
 */
import { execFileSync } from 'node:child_process'
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { hasTool, root } from '../../tests/support/processes.ts'
import { type Environment, Promotion } from './promotion.ts'
import { kustomizationOf, manifests } from './render.ts'

let folder: string
let promotion: Promotion
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'martillo-promote-'))
  cpSync(manifests, folder, { recursive: true })
  rmSync(join(folder, 'records'), { recursive: true, force: true })
  let atMs = Date.UTC(2027, 0, 1)
  const now = (): Date => {
    atMs += 60_000
    return new Date(atMs)
  }
  promotion = new Promotion({ folder, by: 'anna@desk', now })
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`
const name = 'ghcr.io/example/martillo'
const one = `${name}@${digestOf('1')}`
const two = `${name}@${digestOf('2')}`
const run = { url: 'https://ci.example.com/runs/7', passed: 2_000, failed: 0 }
const overlay = (environment: Environment): string =>
  join(folder, 'overlays', environment, 'kustomization.yaml')
const digestIn = (environment: Environment): string => promotion.imageOf(environment).digest

function walk(image: string): void {
  promotion.certify('dev', run, image)
  promotion.promote('dev', 'uat')
  promotion.certify('uat', run)
  promotion.promote('uat', 'prd', 'release 0.3.0')
}

test('an image walks from dev to prd by its digest, with a record of each step', () => {
  const before = readFileSync(overlay('prd'), 'utf8')
  expect(promotion.drifts()).toEqual([])
  walk(one)
  expect([digestIn('uat'), digestIn('prd')]).toEqual([digestOf('1'), digestOf('1')])
  expect(kustomizationOf(join(folder, 'overlays/prd')).images[0]?.newName).toBe(name)
  expect(promotion.records().map(({ act, environment }) => `${act} ${environment}`)).toEqual([
    'certified dev',
    'promoted uat',
    'certified uat',
    'promoted prd',
  ])
  expect(promotion.records().at(-1)).toMatchObject({
    by: 'anna@desk',
    reason: 'release 0.3.0',
    digest: digestOf('1'),
  })
  expect(promotion.drifts()).toEqual([])
  // Only the image has changed: comments and settings of the overlay are as they were.
  const changed = readFileSync(overlay('prd'), 'utf8')
    .split('\n')
    .filter((line) => !before.split('\n').includes(line))
  expect(changed.map((line) => line.trim())).toEqual([`newName: ${name}`, `digest: ${digestOf('1')}`])
})

test('a move that is not allowed is refused with its reason, and changes nothing', () => {
  const files = (): string => readFileSync(overlay('uat'), 'utf8') + readFileSync(overlay('prd'), 'utf8')
  const refused = (move: () => unknown, reason: string | RegExp): void => {
    const before = [files(), promotion.records().length]
    expect(move).toThrow(reason)
    expect([files(), promotion.records().length]).toEqual(before)
  }
  refused(() => promotion.promote('dev', 'uat'), 'nothing is certified in dev')
  refused(() => promotion.certify('dev', run, 'martillo:0.3.0'), 'an image is named by its digest')
  refused(() => promotion.certify('dev', { ...run, failed: 1 }, one), 'without a failure')
  refused(() => promotion.certify('dev', { ...run, url: '' }, one), 'needs a run of the tests')
  refused(() => promotion.certify('dev', { ...run, passed: Number('many') }, one), 'not NaN passed')
  refused(() => promotion.certify('uat', run), 'nothing was promoted to uat')
  promotion.certify('dev', run, one)
  refused(() => promotion.promote('dev', 'prd'), 'dev goes to uat, not to prd')
  refused(() => promotion.promote('uat', 'dev'), 'uat goes to prd, not to dev')
  refused(() => promotion.promote('uat', 'prd'), 'nothing is certified in uat')
  promotion.promote('dev', 'uat')
  refused(() => promotion.promote('dev', 'uat'), 'already')
  refused(() => promotion.promote('uat', 'prd'), 'nothing is certified in uat')
  promotion.certify('uat', run)
  appendFileSync(join(folder, 'base/server.yaml'), '# one more line\n')
  refused(() => promotion.promote('uat', 'prd'), 'not as they were certified in uat: base/server.yaml')
  promotion.certify('uat', run)
  promotion.certify('dev', run, two)
  promotion.promote('dev', 'uat')
  refused(
    () => promotion.promote('uat', 'prd'),
    `uat has ${digestOf('2')}, and certified was ${digestOf('1')}`,
  )
  promotion.certify('dev', run, one)
  refused(() => promotion.promote('dev', 'uat'), 'uat is ahead')
})

test('a certificate that was written by hand, without a run of the tests, does not count', () => {
  const record = promotion.certify('dev', run, one)
  const file = join(folder, 'records', `${record.at.replaceAll(':', '-')}-certified-dev.json`)
  const { run: _, ...without } = record
  writeFileSync(file, JSON.stringify(without))
  expect(() => promotion.promote('dev', 'uat')).toThrow('has no run of the tests')
})

test('an environment returns to the image that it had before', () => {
  walk(one)
  expect(() => promotion.back('prd', 'slow')).toThrow('had no other image before')
  walk(two)
  const three = `${name}@${digestOf('3')}`
  walk(three)
  promotion.back('prd', 'slow')
  expect(digestIn('prd')).toBe(digestOf('2'))
  promotion.back('prd', 'slow too')
  expect(digestIn('prd')).toBe(digestOf('1'))
  expect(() => promotion.back('prd', 'slow as well')).toThrow('had no other image before')
  expect(promotion.drifts()).toEqual([])
})

test('a hand edit of an overlay is named, and accepted only where it is not the image', () => {
  walk(one)
  const text = readFileSync(overlay('prd'), 'utf8')
  writeFileSync(overlay('prd'), text.replace(digestOf('1'), digestOf('9')))
  expect(promotion.drifts().join('\n')).toContain(
    `prd: it has ${digestOf('9')}, and the last record says ${digestOf('1')}`,
  )
  expect(promotion.drifts().join('\n')).toContain('was never certified in uat')
  expect(() => promotion.accept('prd', 'we needed it')).toThrow('another image')
  writeFileSync(overlay('prd'), `${text}# more servers\n`)
  expect(promotion.drifts()).toEqual([
    expect.stringContaining('prd: overlays/prd/kustomization.yaml is not as it was recorded'),
  ])
  promotion.accept('prd', 'more servers for the sale')
  expect(promotion.drifts()).toEqual([])
  appendFileSync(join(folder, 'components/ingress/ingress.yaml'), '# by hand\n')
  expect(promotion.drifts()).toHaveLength(2)
  expect(() => promotion.accept('prd', 'by hand')).toThrow('components/ingress/ingress.yaml')
})

test('a change of manifests reaches prd with the same image, but cannot skip dev', () => {
  walk(one)
  appendFileSync(join(folder, 'base/settings.env'), 'MARTILLO_LOG_REQUESTS=all\n')
  promotion.certify('uat', run)
  expect(() => promotion.promote('uat', 'prd')).toThrow('never promoted to uat')

  walk(one)
  expect(promotion.drifts()).toEqual([])
  expect(() => promotion.promote('uat', 'prd')).toThrow('already')
})

test('after a change of manifests, back does not lead to an image that was rolled back', () => {
  walk(one)
  walk(two)
  for (const environment of ['uat', 'prd'] as const) promotion.back(environment, 'slow')
  appendFileSync(join(folder, 'base/server.yaml'), '# one more line\n')
  walk(one)
  expect(() => promotion.back('prd', 'slow')).toThrow('had no other image before')
})

test.runIf(hasTool('bash', 'bash', ['-c', 'git --version']))(
  'a certificate is pushed to a main that has moved',
  () => {
    const script = `
    git init --bare origin.git && git clone origin.git work && cd work
    git config user.name test && git config user.email test@example.org
    save() { touch "$1" && git add . && git commit --message "$1"; }
    save tagged && save later && git push origin HEAD:refs/heads/main
    git checkout --detach HEAD~ && save certificate
    bash "$0"
    git --git-dir ../origin.git log --format=%s main`
    const output = execFileSync('bash', ['-ec', script, join(root, '.github/push-to-main.sh')], {
      cwd: folder,
      env: { PATH: process.env['PATH'] },
      encoding: 'utf8',
      stdio: 'pipe',
    })
    expect(output).toMatch(/\ncertificate\nlater\ntagged\n$/)
  },
)
