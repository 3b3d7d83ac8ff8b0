import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { sections } from '../../cmd/start/settings.ts'
import { configSection, integer, loadConfig } from '../../lib/runtime/config.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import {
  listInheritable,
  listStartTexts,
  readInheritedFile,
  writeInheritedFile,
} from './inherited-settings.ts'
import { checkDropped, listOfferedTexts, loadInheriting } from './start-settings.ts'

const offer = (env: Record<string, string>) => listOfferedTexts(sections, loadConfig(sections, { env }))

const site = {
  MARTILLO_PUBLIC_URL: 'https://bids.example.org',
  MARTILLO_BACKUP_TO: 's3://backups/gala',
  MARTILLO_DEFAULT_CURRENCY: 'EUR',
  MARTILLO_STRIPE_WEBHOOK_SECRET: 'whsec_1',
  MARTILLO_STRIPE_KEY: 'sk_test_1',
  MARTILLO_TRUSTED_PROXIES: '10.0.0.0/8,::1',
  MARTILLO_CORS_ORIGINS: ',',
  MARTILLO_NOTIFIER_READS_QUEUE: 'false',
  MARTILLO_BACKUP_KEEP_DAYS: '0',
}

it('MEMBERS20 a member without settings gets the configuration of one that has them', () => {
  const { config } = loadInheriting(sections, { env: { MARTILLO_PUBLIC_URL: '' } }, offer(site))
  expect(config).toEqual(loadConfig(sections, { env: site }))
})

it('MEMBERS20 a new setting is inherited unless it declares why not', () => {
  const setting = { is: integer(0, 9).default(0), doc: '' }
  const added = {
    one: configSection('one', {
      plain: setting,
      local: { ...setting, scope: 'machine' },
      excused: { ...setting, notInherited: 'It has a reason' },
    }),
  }
  const env = { MARTILLO_PLAIN: '1', MARTILLO_LOCAL: '1', MARTILLO_EXCUSED: '1' }

  expect(listOfferedTexts(added, loadConfig(added, { env }))).toEqual({ MARTILLO_PLAIN: '1' })
  const { config } = loadInheriting(added, { env: {} }, { ...env, MARTILLO_OF_A_LATER_RELEASE: '1' })
  expect(config.one).toEqual({ plain: 1, local: 0, excused: 0 })
  expect(() => checkDropped(added, ['MARTILLO_PLAIN', 'MARTILLO_LOCAL'])).toThrow(/not MARTILLO_LOCAL$/)
})

it("MEMBERS20 drill mode and one machine's folders are not passed on", () => {
  expect(offer({ MARTILLO_DRILL: 'true', MARTILLO_PICTURES: '/srv/pictures' })).toEqual({})
})

it("MEMBERS20 a member's own settings win, and a contradiction costs it no other setting", () => {
  const env = { MARTILLO_DEFAULT_CURRENCY: 'USD', MARTILLO_BIDS_BURST: '1000' }
  const offered = { ...site, MARTILLO_BIDS_PER_SECOND: '1500' }
  const { config, refused } = loadInheriting(sections, { env }, offered)

  expect(refused).toEqual(['MARTILLO_BIDS_PER_SECOND'])
  expect(config).toEqual(loadConfig(sections, { env: { ...site, ...env } }))
})

it('MEMBERS20 a private file keeps the settings until they are dropped, but not the mail account', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => removeFolder(folder))
  const mail = { MARTILLO_SMTP_URL: 'smtp://a:hunter2@mail.example.org', MARTILLO_MAIL_FROM: 'a@example.org' }
  const env = { ...site, ...mail }
  await writeInheritedFile(folder, listInheritable(loadConfig(sections, { env }), offer(env)))

  const path = join(folder, 'inherited-settings.json')
  expect(readFileSync(path, 'utf8')).not.toContain('hunter2')
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o077).toBe(0)
  expect(listStartTexts(await readInheritedFile(folder, []))).toEqual(site)

  await readInheritedFile(folder, ['MARTILLO_BACKUP_TO'])
  expect(await readInheritedFile(folder, [])).not.toHaveProperty('MARTILLO_BACKUP_TO')
})
