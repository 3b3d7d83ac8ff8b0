/**
 * `martillo change-token-secret` rotates the token signing key, and `martillo webhook-key` saves the webhook
 * key.
 *
 * The first is for deployments whose key is in the data folder. Multi-process deployments rotate it through
 * settings. If their webhook key is derived from it, they save that key first with the second command.
 *
 * Invariant: rotating the token key never changes a webhook secret. Only the token key's file is ever
 * overwritten.
 * Source: docs/internals/spec.md AUTH16, NOTE6.
 */
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { SettingFileError } from '../../deployment/process/settings.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError, type ConfigOf, loadConfig } from '../../lib/runtime/config.ts'
import { changeSecret, secretFile, serverSection } from '../../server/index.ts'
import { webhookKeyFromTokens } from '../../services/notifier/index.ts'
import { knownVariables } from '../roles.ts'
import { print, type Shell } from './shell.ts'

const dayMs = 24 * 60 * 60 * 1000
const keepDaysMax = 366

interface ChangeOptions {
  readonly data?: string
  readonly keepDays?: string
  readonly json?: true
}

async function settingsOf(
  { io }: Shell,
  overrides: Readonly<Record<string, unknown>>,
): Promise<ConfigOf<typeof serverSection.settings>> {
  const sections = { server: serverSection }
  return loadConfig(sections, { env: io.env, known: await knownVariables(), overrides }).server
}

export async function changeTokenSecret(options: ChangeOptions, shell: Shell): Promise<void> {
  const config = await settingsOf(shell, options.data === undefined ? {} : { dataDir: options.data })
  if (config.jwtSecret !== undefined)
    throw new ConfigError([
      'the key is set by MARTILLO_JWT_SECRET: set the new key as MARTILLO_JWT_SECRET_OTHER on every server, then swap the two',
    ])
  const nowMs = systemClock.nowMs()
  const keepMs =
    options.keepDays === undefined ? config.tokenTtlSeconds * 1000 : daysOf(options.keepDays) * dayMs
  const untilMs = keepMs === 0 ? 0 : nowMs + keepMs
  await changeSecret(join(config.dataDir, secretFile), untilMs, nowMs)
  const until = untilMs === 0 ? undefined : new Date(untilMs).toISOString()
  const text =
    until === undefined
      ? 'Tokens are now signed with a new key; all tokens signed with the previous key become invalid'
      : `Tokens are now signed with a new key; tokens signed with the previous key are valid until ${until}`
  print(shell, options, {
    text,
    facts: { event: 'token_secret_changed', ...(until === undefined ? {} : { until }) },
  })
}

function daysOf(text: string): number {
  const days = /^\d{1,3}$/.test(text) ? Number(text) : Number.NaN
  if (!(days <= keepDaysMax)) throw new ConfigError([`--keep-days must be 0 to ${keepDaysMax}`])
  return days
}

export async function writeWebhookKey(
  options: { readonly file: string; readonly json?: true },
  shell: Shell,
): Promise<void> {
  const { file } = options
  const { jwtSecret } = await settingsOf(shell, {})
  if (jwtSecret === undefined)
    throw new ConfigError(['MARTILLO_JWT_SECRET is missing: without it, the key is already in webhook.key'])
  try {
    const handle = await open(file, 'wx', 0o600)
    await handle.writeFile(`${webhookKeyFromTokens(jwtSecret).toString('base64')}\n`)
    await handle.sync()
    await handle.close()
  } catch (cause) {
    const why = (cause as NodeJS.ErrnoException).code === 'EEXIST' ? 'it already exists' : String(cause)
    throw new SettingFileError(`cannot create ${file}: ${why}`, { cause })
  }
  const text = `The current webhook signing key was written to ${file}: set MARTILLO_WEBHOOK_KEY_FILE on servers and notifiers`
  print(shell, options, { text, facts: { event: 'webhook_key_written', file } })
}
