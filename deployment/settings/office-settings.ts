/**
 * Changes the mail, text, card and backup settings of a running `martillo start`.
 *
 *   try them ──► write the file ──► use them
 *
 * Changes run one at a time, and a failure in the first two steps leaves everything as it was. A member writes
 * the shared store instead, and every member then copies the change to its file and uses it.
 */

import { isDeepStrictEqual } from 'node:util'
import pLimit from 'p-limit'
import { configSection, flag } from '../../lib/runtime/config.ts'
import { judgeReach } from '../../lib/runtime/reach.ts'
import { tryKey, tryPages } from '../../lib/stripe/trial.ts'
import type { HttpBodyOf } from '../../protocol/http/http-bodies.ts'
import type { SetupPart } from '../../protocol/office/setup.ts'
import { type OfficeSetup, type ServerConfig, SetupRefusal } from '../../server/index.ts'
import { describeError } from '../backup/backup-error.ts'
import type { BackupConfig } from '../backup/settings.ts'
import type { Inheritance, InheritedSettings } from './inherited-settings.ts'
import {
  mergeBackup,
  mergeMail,
  mergeTexts,
  type SavedSettings,
  type SettingsStore,
  writeSavedSettings,
} from './saved-settings.ts'
import { type TrialParts, tryBackup, tryMail, tryStripe, tryTexts } from './trials.ts'

export const setupSection = configSection('setup', {
  officeSetup: {
    is: flag().default(true),
    doc: 'Whether operators may test and change mail, texts, cards and the backup in the office. Settings that they saved earlier stay in use',
  },
})

/** The settings from the environment and the command line. */
interface Given {
  readonly server: ServerConfig
  readonly backup: BackupConfig
  readonly setup: { readonly officeSetup: boolean }
  readonly afterSale: { readonly afterSale: boolean }
}

/** Hands the current settings of a part to the services that use them. */
type Appliers = Readonly<Record<SetupPart | 'registration', () => unknown>>

const listSet = (values: Readonly<Record<string, unknown>>): string[] =>
  Object.keys(values).filter((name) => values[name] !== undefined)

export class OfficeSettings implements OfficeSetup {
  readonly #given: Given
  readonly #parts: TrialParts
  readonly #inTurn = pLimit(1)
  readonly #keyAtStart: string | undefined
  #saved: SavedSettings
  #appliers: Appliers | undefined
  readonly #store: SettingsStore | undefined
  /** Separate from `#inTurn`, so that two members that change settings together do not wait for each other. */
  readonly #taking = pLimit(1)
  #inFile: SavedSettings
  readonly #inheritance: Inheritance | undefined
  #inherited: InheritedSettings
  #endsOfFollowing: readonly ((() => void) | undefined)[] = []

  constructor(
    given: Given,
    saved: SavedSettings,
    { clock, logger }: Pick<TrialParts, 'clock' | 'logger'>,
    store?: SettingsStore,
    inheritance?: Inheritance,
  ) {
    this.#inheritance = inheritance
    this.#inherited = inheritance?.read() ?? {}
    this.#given = given
    this.#store = store
    this.#inFile = saved
    this.#saved = store?.read() ?? saved
    this.#parts = { clock, logger, dataFolder: given.server.dataDir }
    this.#keyAtStart = this.cards.stripeKey
  }

  get mail(): ReturnType<typeof mergeMail> {
    const own = mergeMail(this.#given.server, this.#saved.mail)
    const account = this.#inherited.MARTILLO_SMTP_URL
    if (own.smtpUrl !== undefined || account === undefined) return own
    return {
      smtpUrl: account.url,
      mailFrom: account.from,
      mailDailyQuota: account.dailyQuota,
      isMailInherited: true,
    }
  }

  get texts(): ReturnType<typeof mergeTexts> {
    const { server } = this.#given
    const inherited = this.#inherited.MARTILLO_TWILIO_ACCOUNT_SID
    return mergeTexts(
      { ...server, twilioUrl: server.twilioUrl ?? inherited?.url },
      inherited ?? this.#saved.texts,
    )
  }

  get registration(): Pick<ServerConfig, 'registrationOpen'> {
    return {
      registrationOpen: this.#inherited.MARTILLO_REGISTRATION_OPEN ?? this.#given.server.registrationOpen,
    }
  }

  get cards(): Pick<ServerConfig, 'stripeKey' | 'stripeWebhookSecret'> {
    const { stripeKey, stripeWebhookSecret } = this.#given.server
    if (stripeKey !== undefined) return { stripeKey, stripeWebhookSecret }
    return { stripeKey: this.#saved.cards?.key, stripeWebhookSecret: this.#saved.cards?.webhook?.secret }
  }

  get backup(): BackupConfig {
    const own = mergeBackup(this.#given.backup, this.#saved.backup)
    return {
      ...own,
      backupRecipient: own.backupRecipient ?? this.#inherited.MARTILLO_BACKUP_RECIPIENT,
      backupDownloads: this.#inherited.MARTILLO_BACKUP_DOWNLOADS ?? own.backupDownloads,
    }
  }

  /** Changes are accepted from `open` until `close`. */
  open(appliers: Appliers): void {
    this.#appliers = appliers
    const take = (): Promise<void> =>
      this.#takeShared().catch((error: unknown) =>
        this.#parts.logger.error('shared_settings_failed', { error }),
      )
    this.#endsOfFollowing = [this.#store?.follow(take), this.#inheritance?.follow?.(take)]
  }

  /** Waits for the change in flight. */
  async close(): Promise<void> {
    this.#appliers = undefined
    for (const end of this.#endsOfFollowing) end?.()
    await this.#inTurn(() => undefined)
    await this.#taking(() => undefined)
  }

  describe(): ReturnType<OfficeSetup['describe']> {
    const {
      afterSale: { afterSale },
      backup,
      server,
      setup,
    } = this.#given
    const isLocked = !(this.#inherited.MARTILLO_OFFICE_SETUP ?? setup.officeSetup)
    const { backupRecipient, backupS3Endpoint, backupTo, s3Access } = this.backup
    const mail = server.smtpUrl === undefined ? this.#saved.mail : undefined
    // Without a Stripe key, that address belongs to another payment provider.
    const hasOwnProvider = afterSale && server.paymentsUrl !== undefined && this.#keyAtStart === undefined
    return {
      mail: {
        fixed: isLocked || server.smtpUrl !== undefined,
        fixedFields: listSet({ from: server.mailFrom, dailyQuota: server.mailDailyQuota }),
        // Some providers use one token as both the user name and the password.
        user: mail?.user === mail?.password ? undefined : mail?.user,
      },
      texts: {
        fixed:
          isLocked || (server.twilioAccountSid ?? this.#inherited.MARTILLO_TWILIO_ACCOUNT_SID) !== undefined,
        fixedFields: listSet({
          from: server.textsFrom,
          countries: server.textsCountries,
          perDay: server.textsPerDay,
          perNumber: server.textsPerNumber,
          perSecond: server.textsPerSecond,
          privacyUrl: server.textsPrivacyUrl,
          termsUrl: server.textsTermsUrl,
        }),
      },
      cards: {
        fixed: isLocked || server.stripeKey !== undefined || hasOwnProvider,
        ordersNeedRestart: afterSale && this.cards.stripeKey !== this.#keyAtStart,
      },
      backup: {
        // An operator who may not download a backup may not have one sent elsewhere either.
        fixed: isLocked || backup.backupTo !== undefined || !this.backup.backupDownloads,
        fixedFields: listSet({ endpoint: backup.backupS3Endpoint, recipient: backup.backupRecipient }),
        location: backupTo,
        endpoint: backupS3Endpoint?.replace(/\/\/.*@/, '//'),
        recipient: backupRecipient,
        region: s3Access?.region,
        accessKeyId: s3Access?.credentials.accessKeyId || undefined,
      },
    }
  }

  setUpMail({ dryRun, language = 'en', testTo, ...entered }: HttpBodyOf<'setUpMail'>): Promise<void> {
    return this.#inTurn(async () => {
      const old = this.#saved.mail
      // A saved password goes only to the server for which it was entered.
      const isSameLogin = old?.host === entered.host && old.port === entered.port && old.user === entered.user
      const mail = {
        ...(isSameLogin && old.password !== undefined && { password: old.password }),
        ...entered,
      }
      if ((mail.user === undefined) !== (mail.password === undefined))
        throw new SetupRefusal('Enter both the user name and the password.')
      await tryMail(mergeMail(this.#given.server, mail), testTo, language, this.#parts)
      if (dryRun !== true) await this.#save('mail', mail)
    })
  }

  setUpTexts({ dryRun, language = 'en', testTo, ...entered }: HttpBodyOf<'setUpTexts'>): Promise<void> {
    return this.#inTurn(async () => {
      const { accountSid, authToken } = this.#saved.texts ?? {}
      const texts = {
        ...(accountSid === entered.accountSid && authToken !== undefined && { authToken }),
        ...entered,
      }
      await tryTexts(mergeTexts(this.#given.server, texts), testTo, language, this.#parts)
      if (dryRun !== true) await this.#save('texts', texts)
    })
  }

  setUpCards({ dryRun, key: entered }: HttpBodyOf<'setUpCards'>): Promise<void> {
    return this.#inTurn(async () => {
      const { paymentsUrl, publicUrl = '', stripeMethods } = this.#given.server
      const key = entered?.trim() ?? this.#saved.cards?.key ?? ''
      await tryStripe(key, paymentsUrl, async (stripe) => {
        const url = `${publicUrl}/stripe/webhook`
        const isPublic = url.startsWith('https:') && judgeReach(url) === 'internet'
        const currency = await tryKey(stripe, isPublic)
        await tryPages(stripe, {
          currency,
          backUrl: publicUrl || 'http://localhost/',
          methods: stripeMethods,
        })
        if (dryRun === true) return
        const old = this.#saved.cards
        const cards = { key, webhook: isPublic ? await stripe.addWebhook(url) : undefined }
        await this.#save('cards', cards).catch(async (error: unknown) => {
          await this.#removeWebhook(cards)
          throw error
        })
        await this.#removeWebhook(old)
        // A restore or a revoked key leaves webhooks whose secret nobody has.
        if (cards.webhook)
          await stripe
            .removeWebhooks((one) => one.url === url && one.id !== cards.webhook?.id)
            .catch(this.#noteLeftWebhook)
      })
    })
  }

  setUpBackup({ dryRun, ...entered }: HttpBodyOf<'setUpBackup'>): Promise<void> {
    return this.#inTurn(async () => {
      const { accessKeyId, endpoint, location, recipient, secretAccessKey } = this.#saved.backup ?? {}
      const isSamePlace = location === entered.location && endpoint === entered.endpoint
      if (isSamePlace && recipient !== undefined && recipient !== entered.recipient)
        throw new SetupRefusal(
          'A restore from this place would still need the old key. To change the key, choose a new folder, or add /new to the bucket.',
        )
      const isSameLogin = accessKeyId === entered.accessKeyId && endpoint === entered.endpoint
      const backup = { ...(isSameLogin && secretAccessKey !== undefined && { secretAccessKey }), ...entered }
      await tryBackup(mergeBackup(this.#given.backup, backup), this.#parts)
      if (dryRun !== true) await this.#save('backup', backup)
    })
  }

  turnOff(part: SetupPart): Promise<void> {
    return this.#inTurn(async () => {
      if (
        part === 'mail' &&
        this.#saved.mail === undefined &&
        this.#inherited.MARTILLO_SMTP_URL !== undefined
      )
        throw new SetupRefusal(
          'This account comes from MARTILLO_SMTP_URL on another machine. Restart that machine without it. If it is gone, start this one once with MARTILLO_DROP_SETTINGS=MARTILLO_SMTP_URL.',
        )

      const { cards } = this.#saved
      await this.#save(part, undefined)
      if (part === 'cards') await this.#removeWebhook(cards)
    })
  }

  async #save<Part extends SetupPart>(part: Part, settings: SavedSettings[Part]): Promise<void> {
    const apply = this.#appliers?.[part]
    if (apply === undefined) throw new SetupRefusal('The server is starting or stopping. Try again.')
    const refuse = (error: unknown): never => {
      throw new SetupRefusal(`The settings could not be saved: ${describeError(error)}`)
    }
    if (this.#store !== undefined) {
      await this.#store.save(part, settings).catch(refuse)
      return await this.#takeShared()
    }

    const saved = { ...this.#saved, [part]: settings }
    await writeSavedSettings(this.#parts.dataFolder, saved).catch(refuse)
    this.#saved = saved
    await apply()
  }

  /** Uses the parts of the shared settings that have changed, and keeps a copy in the file. */
  #takeShared(): Promise<void> {
    return this.#taking(async () => {
      const shared = this.#store?.read()
      const appliers = this.#appliers
      if (shared === undefined || appliers === undefined) return

      const { backup, cards, mail, registration, texts } = this
      const before = { backup, cards, mail, registration, texts }
      this.#saved = shared
      this.#inherited = this.#inheritance?.read() ?? {}
      for (const part of ['registration', 'mail', 'texts', 'cards', 'backup'] as const)
        if (!isDeepStrictEqual(before[part], this[part])) await appliers[part]()

      if (!isDeepStrictEqual(this.#inFile, shared)) await writeSavedSettings(this.#parts.dataFolder, shared)
      this.#inFile = shared
    })
  }

  async #removeWebhook(cards: SavedSettings['cards']): Promise<void> {
    if (cards?.webhook === undefined) return
    await tryStripe(cards.key, this.#given.server.paymentsUrl, (stripe) =>
      stripe.removeWebhooks(({ id }) => id === cards.webhook?.id),
    ).catch(this.#noteLeftWebhook)
  }

  readonly #noteLeftWebhook = (): void =>
    this.#parts.logger.warn('stripe_failed', {
      code: 'webhook_left',
      reason: "An unused webhook could not be removed. Delete it in Stripe's dashboard.",
    })
}
