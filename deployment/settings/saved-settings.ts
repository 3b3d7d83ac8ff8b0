/**
 * The settings that operators entered in the office. They include secrets, so they live in one private file of the data folder,
 * which no backup holds.
 */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import type { MailConfig } from '../../lib/mail/settings.ts'
import { ConfigError } from '../../lib/runtime/config.ts'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import type { TextConfig } from '../../lib/texts/settings.ts'
import { setupBodies } from '../../protocol/office/setup.ts'
import type { BackupConfig } from '../backup/settings.ts'
import { publishFile, streamOf } from '../backup/streams.ts'

const fileName = 'office-settings.json'

export const savedTexts = z
  .object(setupBodies.setUpTexts.shape)
  .omit({ dryRun: true, language: true, testTo: true })

export const savedSettings = z.object({
  mail: z.object(setupBodies.setUpMail.shape).omit({ dryRun: true, language: true, testTo: true }).optional(),
  cards: z
    .object({ key: z.string(), webhook: z.object({ id: z.string(), secret: z.string() }).optional() })
    .optional(),
  backup: z.object(setupBodies.setUpBackup.shape).omit({ dryRun: true }).optional(),
  texts: savedTexts.optional(),
})
export type SavedSettings = z.infer<typeof savedSettings>

/** Settings that several servers share, in place of one server's file. */
export interface SettingsStore {
  /** `undefined` until the shared settings have been read. */
  read(): SavedSettings | undefined
  save<Part extends keyof SavedSettings>(part: Part, settings: SavedSettings[Part]): Promise<void>
  /** Calls `onChange` now, and after each change on any server. Returns a function that ends this. */
  follow(onChange: () => Promise<void>): () => void
}

/**
 * A damaged file is replaced from the `store`. Otherwise this rejects with `ConfigError`, because starting without the
 * file would silently end the backup.
 */
export async function readSavedSettings(dataDir: string, store?: SettingsStore): Promise<SavedSettings> {
  const path = join(dataDir, fileName)
  const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return '{}'
    throw error
  })
  const { data } = savedSettings.safeParse(jsonOf(text))
  if (data !== undefined) return data

  const shared = store?.read()
  if (shared !== undefined) {
    await writeSavedSettings(dataDir, shared)
    return shared
  }
  const remedy =
    store === undefined
      ? 'set up mail, texts, cards and the backup again in the office'
      : 'this member fetches it from the others'
  throw new ConfigError([`${path} is damaged: delete it, and ${remedy}`])
}

export async function writeSavedSettings(dataDir: string, saved: SavedSettings): Promise<void> {
  const bytes = Buffer.from(`${JSON.stringify(saved, undefined, 2)}\n`)
  await publishFile(join(dataDir, fileName), streamOf(bytes), { replace: true })
}

/** The `given` settings come from the environment, and win. */
export function mergeMail(given: MailConfig, saved: SavedSettings['mail']): MailConfig {
  const { mailDailyQuota, mailFrom, smtpUrl } = given
  if (smtpUrl !== undefined || saved === undefined) return { mailDailyQuota, mailFrom, smtpUrl }
  const { host, password = '', port, user } = saved
  const login = user === undefined ? '' : `${encodeURIComponent(user)}:${encodeURIComponent(password)}@`
  return {
    smtpUrl: `smtp://${login}${host}:${port}`,
    mailFrom: mailFrom ?? saved.from,
    mailDailyQuota: mailDailyQuota ?? saved.dailyQuota,
  }
}

/** The `given` settings come from the environment, and win. */
export function mergeBackup(given: BackupConfig, saved: SavedSettings['backup']): BackupConfig {
  if (given.backupTo !== undefined || saved === undefined) return given
  const { accessKeyId = '', region = 'us-east-1', secretAccessKey = '' } = saved
  return {
    ...given,
    backupTo: saved.location,
    backupS3Endpoint: given.backupS3Endpoint ?? saved.endpoint,
    backupRecipient: given.backupRecipient ?? saved.recipient,
    s3Access: { region, credentials: { accessKeyId, secretAccessKey } },
  }
}

/** The `given` settings come from the environment, and win. */
export function mergeTexts(given: TextConfig, saved: SavedSettings['texts']): TextConfig {
  const used = given.twilioAccountSid === undefined ? saved : undefined
  return {
    twilioAccountSid: used?.accountSid ?? given.twilioAccountSid,
    twilioAuthToken: used?.authToken ?? given.twilioAuthToken,
    twilioUrl: given.twilioUrl,
    textsFrom: given.textsFrom ?? used?.from,
    textsCountries: given.textsCountries ?? used?.countries,
    textsPerDay: given.textsPerDay ?? used?.perDay,
    textsPerNumber: given.textsPerNumber ?? used?.perNumber,
    textsPerSecond: given.textsPerSecond ?? used?.perSecond,
    textsPrivacyUrl: given.textsPrivacyUrl ?? used?.privacyUrl,
    textsTermsUrl: given.textsTermsUrl ?? used?.termsUrl,
  }
}
