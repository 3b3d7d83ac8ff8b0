/**
 * The settings that a member takes from the others if it lacks them.
 *
 * Most are texts that apply from the member's next start (start-settings.ts). The accounts and guards named here apply
 * immediately, because a delay would lose messages or lower a guard.
 *
 * A private file keeps a copy, for a start without the shared record and for a later single server.
 * Source: docs/internals/spec.md MEMBERS20.
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { omit, omitBy, pick } from 'es-toolkit'
import { z } from 'zod'
import { type MailConfig, mailSettings } from '../../lib/mail/settings.ts'
import { ConfigError, variableOf } from '../../lib/runtime/config.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import { findTextAccount, type TextConfig, textSettings } from '../../lib/texts/settings.ts'
import type { BackupConfig } from '../backup/settings.ts'
import { publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'
import { savedTexts } from './saved-settings.ts'

const fileName = 'inherited-settings.json'

export const inheritedSettings = z.looseObject({
  MARTILLO_SMTP_URL: z
    .object({ url: z.string(), from: z.string().optional(), dailyQuota: z.int().optional() })
    .optional(),
  MARTILLO_TWILIO_ACCOUNT_SID: savedTexts.extend({ url: z.string() }).optional(),
  MARTILLO_REGISTRATION_OPEN: z.literal(false).optional(),
  MARTILLO_BACKUP_RECIPIENT: z.string().optional(),
  MARTILLO_BACKUP_DOWNLOADS: z.literal(false).optional(),
  MARTILLO_OFFICE_SETUP: z.literal(false).optional(),
})
export type InheritedSettings = z.infer<typeof inheritedSettings>

const immediateVariables = Object.keys(inheritedSettings.shape)

/** An account brings these settings with it. */
const accounts = { MARTILLO_SMTP_URL: mailSettings, MARTILLO_TWILIO_ACCOUNT_SID: textSettings }

/** All variables of the accounts that `variables` name. */
export function listAccountVariables(variables: readonly string[]): string[] {
  return Object.entries(accounts)
    .filter(([variable]) => variables.includes(variable))
    .flatMap(([, settings]) => Object.entries(settings).map(([key, setting]) => variableOf(key, setting)))
}

/** The inherited settings that apply from a start, by variable. */
export function listStartTexts(inherited: InheritedSettings): Record<string, string> {
  const inAccounts = listAccountVariables(Object.keys(inherited))
  const others = Object.entries(omit(inherited, [...immediateVariables, ...inAccounts]))
  return Object.fromEntries(others.map(([variable, value]) => [variable, String(value)]))
}

export interface Inheritance {
  read(): InheritedSettings
  /** Calls `onChange` now, and after each change. Returns a function that ends this. */
  follow?(onChange: () => void): () => void
}

export interface InheritableConfig {
  readonly server: MailConfig & TextConfig & { readonly registrationOpen: boolean }
  readonly backup: Pick<BackupConfig, 'backupDownloads' | 'backupRecipient'>
  readonly setup: { readonly officeSetup: boolean }
}

/** The settings that the others inherit from a member with this configuration, which has the `offered` texts. */
export function listInheritable(
  { backup, server, setup }: InheritableConfig,
  offered: Readonly<Record<string, string>> = {},
): InheritedSettings {
  const { mailDailyQuota: dailyQuota, mailFrom: from, smtpUrl: url } = server
  const texts = findTextAccount(server)
  const keepIfOff = (isOn: boolean): false | undefined => (isOn ? undefined : false)
  const all: InheritedSettings = {
    ...offered,
    MARTILLO_SMTP_URL: url === undefined ? undefined : { url, from, dailyQuota },
    MARTILLO_TWILIO_ACCOUNT_SID: texts && { ...texts, countries: [...texts.countries] },
    MARTILLO_REGISTRATION_OPEN: keepIfOff(server.registrationOpen),
    MARTILLO_BACKUP_RECIPIENT: backup.backupRecipient,
    MARTILLO_BACKUP_DOWNLOADS: keepIfOff(backup.backupDownloads),
    MARTILLO_OFFICE_SETUP: keepIfOff(setup.officeSetup),
  }
  return omitBy(all, (value) => value === undefined)
}

/** Leaves the `dropped` variables out, for good. Rejects with `ConfigError` for a damaged file. */
export async function readInheritedFile(
  dataDir: string,
  dropped: readonly string[],
): Promise<InheritedSettings> {
  const path = join(dataDir, fileName)
  const { data } = inheritedSettings.safeParse(
    jsonOf((await readFile(path, 'utf8').catch(unlessAbsent)) ?? '{}'),
  )
  if (data === undefined)
    throw new ConfigError([
      `${path} is damaged: give this machine all of the deployment's settings, and delete the file`,
    ])

  const kept = omitBy(data, (_, variable) => dropped.includes(variable))
  if (dropped.some((variable) => variable in data)) await writeInheritedFile(dataDir, kept)
  return kept
}

/** The accounts for mail and texts are left out, so that their passwords are on no further disk in the clear. */
export async function writeInheritedFile(dataDir: string, inherited: InheritedSettings): Promise<void> {
  const guards = pick(
    inherited,
    immediateVariables.filter((variable) => !(variable in accounts)),
  )
  const text = JSON.stringify({ ...guards, ...listStartTexts(inherited) }, undefined, 2)
  await publishFile(join(dataDir, fileName), streamOf(Buffer.from(`${text}\n`)), { replace: true })
}
