/**
 * Handlers of "E-mail, cards and backup". Only `martillo start` supplies an `OfficeSetup`. Every other server shows its settings as
 * fixed, and connects to nothing that a request names.
 */

import { parseSmtpUrl } from '../../../lib/mail/smtp-url.ts'
import { isLiveKey } from '../../../lib/stripe/settings.ts'
import { findTextAccount, textDefaults } from '../../../lib/texts/settings.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SetupPart, SetupStatus } from '../../../protocol/office/setup.ts'
import type { ServerConfig } from '../../engine/config.ts'
import type { BackupContext } from '../../engine/deployment/backup-routes.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'

/** The settings did not pass their test. The message is for the operator, and holds no secret. */
export class SetupRefusal extends Error {}

/** A change that rejects with `SetupRefusal` leaves the previous settings in use. */
export interface OfficeSetup {
  describe(): { readonly [Part in SetupPart]: Partial<SetupStatus[Part]> }
  setUpMail(body: HttpBodyOf<'setUpMail'>): Promise<void>
  setUpTexts(body: HttpBodyOf<'setUpTexts'>): Promise<void>
  setUpCards(body: HttpBodyOf<'setUpCards'>): Promise<void>
  setUpBackup(body: HttpBodyOf<'setUpBackup'>): Promise<void>
  turnOff(part: SetupPart): Promise<void>
}

export interface SetupContext extends Pick<BackupContext, 'drill' | 'readBackupHealth'> {
  readonly config: ServerConfig
  readonly setup?: OfficeSetup | undefined
}

export function setupHandlers(context: SetupContext) {
  const { drill, setup } = context
  const showSetup = async (): Promise<HttpAnswer> => jsonAnswer(200, await readSetup(context))
  async function change(part: SetupPart, apply: (setup: OfficeSetup) => Promise<void>): Promise<HttpAnswer> {
    if (setup?.describe()[part].fixed !== false)
      return problemAnswer('state_changed', {
        detail: "the server's own settings decide this: change them and restart",
      })
    if (drill?.isOn === true)
      return problemAnswer('state_changed', { detail: 'nothing is set up in drill mode: end it first' })
    try {
      await apply(setup)
    } catch (error) {
      if (!(error instanceof SetupRefusal)) throw error
      return problemAnswer('terms_invalid', { detail: error.message })
    }
    return await showSetup()
  }
  return {
    showSetup,
    setUpMail: (_, body) => change('mail', (office) => office.setUpMail(body)),
    setUpTexts: (_, body) => change('texts', (office) => office.setUpTexts(body)),
    setUpCards: (_, body) => change('cards', (office) => office.setUpCards(body)),
    setUpBackup: (_, body) => change('backup', (office) => office.setUpBackup(body)),
    turnOffSetup: (_, { part }) => change(part, (office) => office.turnOff(part)),
  } satisfies Partial<Handlers>
}

export async function readSetup({ config, readBackupHealth, setup }: SetupContext): Promise<SetupStatus> {
  const { state = 'unknown' } = (await readBackupHealth?.()) ?? {}
  const office = setup?.describe()
  const { stripeKey } = config
  const texts = findTextAccount(config)
  const smtp = parseSmtpUrl(config.smtpUrl ?? '')
  return {
    mail: {
      on: config.smtpUrl !== undefined,
      fixed: true,
      from: config.mailFrom,
      dailyQuota: config.mailDailyQuota,
      ...(typeof smtp !== 'string' && { host: smtp.host, port: smtp.port }),
      ...office?.mail,
    },
    texts: {
      on: texts !== undefined,
      fixed: true,
      accountSid: config.twilioAccountSid,
      from: config.textsFrom,
      countries: config.textsCountries && [...config.textsCountries],
      perDay: config.textsPerDay ?? textDefaults.perDay,
      perNumber: config.textsPerNumber ?? textDefaults.perNumber,
      perSecond: config.textsPerSecond ?? textDefaults.perSecond,
      privacyUrl: config.textsPrivacyUrl,
      termsUrl: config.textsTermsUrl,
      ...office?.texts,
    },
    cards: {
      on: stripeKey !== undefined,
      fixed: true,
      webhook: config.stripeWebhookSecret !== undefined,
      ...(stripeKey !== undefined && { mode: isLiveKey(stripeKey) ? 'live' : 'test' }),
      ...office?.cards,
    },
    backup: { on: state !== 'off' && state !== 'unknown', fixed: true, ...office?.backup },
  }
}
