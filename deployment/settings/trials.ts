/** Tries settings against the real service before they are used. Each trial rejects with a `SetupRefusal` that says what to do. */

import { randomUUID } from 'node:crypto'
import { isAbsolute, resolve, sep } from 'node:path'
import { text } from 'node:stream/consumers'
import { layOutMail } from '../../lib/mail/layout.ts'
import { MailError, UnconfirmedMailError } from '../../lib/mail/mail-error.ts'
import { createMailer } from '../../lib/mail/mailer.ts'
import type { MailConfig } from '../../lib/mail/settings.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { isHttpUrl } from '../../lib/runtime/config.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { withDeadline } from '../../lib/runtime/services.ts'
import type { StripeAdapter } from '../../lib/stripe/adapter.ts'
import { StripeCallError } from '../../lib/stripe/errors.ts'
import { findUnknownCountry, parseMobile } from '../../lib/texts/numbers.ts'
import { findTextAccount, type TextConfig } from '../../lib/texts/settings.ts'
import { findShownCause, postText, readText } from '../../lib/texts/twilio.ts'
import { shownTextCauses } from '../../protocol/office/text-kinds.ts'
import { isStorageLocation, SetupRefusal } from '../../server/index.ts'
import { describeError } from '../backup/backup-error.ts'
import type { ObjectStore } from '../backup/object-store.ts'
import { isBucket, openObjectStore } from '../backup/open-store.ts'
import type { BackupConfig } from '../backup/settings.ts'
import { streamOf } from '../backup/streams.ts'
import { webDir } from '../process/settings.ts'

/** Shorter than a client waits, so that the operator sees the reason. */
const timeoutMs = 8_000

export interface TrialParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly dataFolder: string
}

const testMail = {
  en: { subject: 'Test message', blocks: ['Martillo can send e-mail with these settings.'] },
  es: { subject: 'Mensaje de prueba', blocks: ['Martillo puede enviar correo con estos ajustes.'] },
}

const mailAdvice = {
  login: 'Check the user name and password. Many providers need an app password instead of your usual one.',
  sender: 'Use a sender that your provider has verified.',
  limit: 'Wait until your provider accepts mail again.',
  other: "Check the server's name, its port and the addresses.",
}

export async function tryMail(
  config: MailConfig,
  to: string,
  language: 'en' | 'es',
  parts: TrialParts,
): Promise<void> {
  const mailer = createMailer({ ...config, mailDailyQuota: undefined }, { ...parts, timeoutMs })
  if (mailer === undefined)
    throw new SetupRefusal('The sender must be one address, such as Spring Gala <bids@example.org>.')
  try {
    await mailer.send({ ...layOutMail({ language, organisation: undefined, ...testMail[language] }), to })
  } catch (error) {
    // The server has accepted the login, the sender and the recipient, and may take minutes for the rest.
    if (error instanceof UnconfirmedMailError) return
    if (!(error instanceof MailError)) throw error
    throw new SetupRefusal(`${mailAdvice[error.problem ?? 'other']} ${error.message}`)
  } finally {
    await mailer.close()
  }
}

const testText = {
  en: 'Martillo can send texts with these settings.',
  es: 'Martillo puede enviar SMS con estos ajustes.',
}
/** Twilio accepts a text from an unregistered sender, and only then reports that it failed. */
const reportWaitMs = 3_000

export async function tryTexts(
  config: TextConfig,
  to: string,
  language: 'en' | 'es',
  { clock }: TrialParts,
): Promise<void> {
  const account = findTextAccount(config)
  if (account === undefined) throw new SetupRefusal('Enter the auth token.')
  const unknown = await findUnknownCountry(account.countries)
  if (unknown !== undefined)
    throw new SetupRefusal(`${unknown} is no country code. Use codes such as US, GB or ES.`)
  const { number } = await parseMobile(to, account.countries)
  if (number === undefined)
    throw new SetupRefusal('Send the test to a mobile number in one of the countries.')

  const untilMs = clock.monotonicMs() + reportWaitMs
  let outcome = await postText(account, { to: number, body: testText[language], validSeconds: 600 })
  while (outcome.failure === undefined && !outcome.isDelivered && clock.monotonicMs() < untilMs) {
    await sleep(clock, 500)
    outcome = await readText(account, outcome.sid)
  }
  if (outcome.failure === undefined) return

  const { errorCode } = outcome.failure
  const reason = shownTextCauses[findShownCause(outcome.failure)]
  throw new SetupRefusal(reason + (errorCode ? ` Twilio's error code is ${errorCode}.` : ''))
}

export async function tryStripe<Result>(
  key: string,
  url: string | undefined,
  use: (stripe: StripeAdapter) => Promise<Result>,
): Promise<Result> {
  if (!/^[sr]k_\w+$/.test(key))
    throw new SetupRefusal("Use the secret key from Stripe's dashboard, which begins with sk_ or rk_.")
  const stripe = new (await import('../../lib/stripe/adapter.ts')).StripeAdapter({ key, url, timeoutMs })
  try {
    return await use(stripe)
  } catch (error) {
    if (!(error instanceof StripeCallError)) throw error
    if (error.reason.code === 'not_ready') throw new SetupRefusal(error.message)
    throw new SetupRefusal(
      error.reason.code === 'key_refused'
        ? "Stripe refused the secret key. Copy it again from Stripe's dashboard."
        : `The request to Stripe failed: ${error.message}`,
    )
  } finally {
    stripe.close()
  }
}

/** By the name of S3's error, or the code of the system's. */
const storeAdvice: Readonly<Record<string, string>> = {
  NoSuchBucket: 'There is no such bucket. Check its name, or create it at your provider.',
  InvalidAccessKeyId: 'The store does not know this access key.',
  SignatureDoesNotMatch: 'The secret access key is wrong.',
  AccessDenied: 'The key is wrong, or may not read, write, list and delete in this bucket.',
  EACCES: 'Martillo may not write to this folder. Choose another one.',
}

export async function tryBackup(config: BackupConfig, { clock, dataFolder }: TrialParts): Promise<void> {
  const { backupRecipient: recipient, backupS3Endpoint: endpoint, backupTo = '', s3Access } = config
  const refusal = isBucket(backupTo) ? checkBucket(config) : checkFolder(backupTo, dataFolder)
  if (refusal !== undefined) throw new SetupRefusal(refusal)
  await (await import('../backup/encryption.ts')).loadEncryption({ recipient }).catch(() => {
    throw new SetupRefusal('The encryption key must be a public key, which begins with age1.')
  })
  const store = await openObjectStore(backupTo, endpoint, s3Access)
  const abort = new AbortController()
  try {
    await withDeadline({
      work: writeAndRead(store, abort.signal),
      deadlineMs: timeoutMs,
      what: 'the test',
      clock,
    })
  } catch (error) {
    const cause = ((error as Error).cause ?? error) as NodeJS.ErrnoException
    throw new SetupRefusal(
      storeAdvice[cause.code ?? cause.name] ??
        `A test file could not be stored. Check the address: ${describeError(cause)}`,
    )
  } finally {
    abort.abort()
  }
}

function checkBucket({
  backupS3Endpoint: endpoint,
  backupTo = '',
  s3Access,
}: BackupConfig): string | undefined {
  if (!isStorageLocation(backupTo)) return "A bucket's name has only small letters, digits, dots and hyphens."
  if (endpoint !== undefined && (!isHttpUrl(endpoint) || endpoint.includes('@')))
    return 'The endpoint must be an address such as https://s3.example.com.'
  // The machine's own AWS identity is never lent to an address from a request.
  const { accessKeyId, secretAccessKey } = s3Access?.credentials ?? {}
  return accessKeyId && secretAccessKey ? undefined : 'Enter the access key and its secret.'
}

function checkFolder(folder: string, dataFolder: string): string | undefined {
  if (!isAbsolute(folder)) return 'Enter the full path of the folder.'
  const isInside = [dataFolder, webDir].some((own) => (resolve(folder) + sep).startsWith(resolve(own) + sep))
  return isInside ? "Choose a folder outside Martillo's own, if possible on another disk." : undefined
}

async function writeAndRead(store: ObjectStore, signal: AbortSignal): Promise<void> {
  const key = `.test-${randomUUID()}`
  await store.put(key, streamOf(Buffer.from(key)), signal)
  try {
    await store.list('', signal)
    const body = await store.get(key, signal)
    if (body === undefined || (await text(body)) !== key)
      throw new Error('it did not come back as it was written')
  } finally {
    await store.remove(key, signal)
  }
}
