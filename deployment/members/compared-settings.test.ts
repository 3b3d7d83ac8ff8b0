import { mapValues } from 'es-toolkit'
import { expect, it } from 'vitest'
import { blameInheritedAccount, MailError } from '../../lib/mail/mail-error.ts'
import type { InheritedSettings } from '../settings/inherited-settings.ts'
import { type Compared, listDiffering, listNeeded, noteSettings, rankSender } from './compared-settings.ts'

const guards = { MARTILLO_BACKUP_RECIPIENT: 'age1a', MARTILLO_REGISTRATION_OPEN: false } as const

function openCluster() {
  const names = ['a', 'b', 'c']
  let compared: Compared = { digests: {}, inherited: {} }

  /** Returns what members inherit after that start. */
  function start(name: string, inheritable: InheritedSettings = {}, dropped: string[] = []): unknown {
    const digests = mapValues(inheritable, String)
    compared = noteSettings(compared, { name, digests, inheritable, dropped }, names)
    return mapValues(compared.inherited, ({ value }) => value)
  }
  return { names, start, compare: () => names.map((name) => listDiffering(compared, name)) }
}

it('MEMBERS19 a member differs if it lacks a setting or is outvoted, but not if it has reported nothing', () => {
  const { compare, start } = openCluster()
  start('a', { ...guards, MARTILLO_BACKUP_RECIPIENT: 'age1b' })
  start('b')
  expect(compare()).toEqual([[], Object.keys(guards), []])

  start('b', guards)
  start('c', guards)
  expect(compare()).toEqual([['MARTILLO_BACKUP_RECIPIENT'], [], []])
})

it('MEMBERS19 a member that was left in drill mode is the one that differs, and the last choice to deliver', () => {
  const mail = { MARTILLO_SMTP_URL: '1' }
  const digests = { a: { ...mail, MARTILLO_DRILL: '1' }, b: {}, c: mail }
  const compared: Compared = { digests, inherited: {} }
  const names = Object.keys(digests)

  expect(names.map((name) => listDiffering(compared, name))).toEqual([
    ['MARTILLO_DRILL'],
    ['MARTILLO_SMTP_URL'],
    [],
  ])
  expect(listNeeded(compared)).toEqual(['MARTILLO_SMTP_URL'])
  expect(names.map((name) => rankSender(compared, name))).toEqual([0, 1, 2])
})

it('MEMBERS20 a guard ends when its last setter starts without it, but encryption only when it is dropped', () => {
  const { start } = openCluster()
  start('a', guards)
  start('b', guards)
  expect(start('a', {}, Object.keys(guards))).toEqual(guards)
  expect(start('b')).toEqual({ MARTILLO_BACKUP_RECIPIENT: 'age1a' })
  expect(start('c', {}, ['MARTILLO_BACKUP_RECIPIENT'])).toEqual({})
})

it('MEMBERS20 guards outlive the removal of the member that set them', () => {
  const { names, start } = openCluster()
  start('a', guards)
  names.shift()
  expect(start('b')).toEqual(guards)
  expect(start('c', { MARTILLO_BACKUP_RECIPIENT: 'age1b' })).toEqual({
    ...guards,
    MARTILLO_BACKUP_RECIPIENT: 'age1b',
  })
})

it('MEMBERS20 a member that still runs with a setting that has ended differs until it restarts', () => {
  const currency = { MARTILLO_DEFAULT_CURRENCY: 'EUR' }
  const start = (before: Compared, name: string, set = {}, taken: string[] = []): Compared =>
    noteSettings(before, { name, digests: set, inheritable: set, dropped: [], taken }, ['a', 'b'])

  const founded = start({ digests: {}, inherited: {} }, 'a', currency)
  const ended = start(start(founded, 'b', {}, Object.keys(currency)), 'a')
  expect(ended.inherited).toEqual({})
  expect(listDiffering(ended, 'b')).toEqual(Object.keys(currency))
  expect(listDiffering(start(ended, 'b'), 'b')).toEqual([])
})

it('MEMBERS20 dropping an account also ends its sender, which would override the one from the office', () => {
  const { names, start } = openCluster()
  start('a', { MARTILLO_SMTP_URL: { url: 'smtp://mail.example.org' }, MARTILLO_MAIL_FROM: 'a@example.org' })
  names.shift()
  expect(start('b', {}, ['MARTILLO_SMTP_URL'])).toEqual({})
})

it.each([
  ['ECONNREFUSED', undefined, true],
  ['554 5.7.1 Relay access denied', 554, true],
  ['550 5.1.1 No such user', 550, false],
])(
  'MEMBERS20 an inherited mail account pauses only for a fault of this machine: %s',
  (reply, status, pauses) => {
    expect(blameInheritedAccount(new MailError(reply, false, status)).problem !== undefined).toBe(pauses)
  },
)
