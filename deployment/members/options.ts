/** The settings of `martillo start` that a member needs, and where its data folder keeps the shared keys. */
import { join } from 'node:path'
import type { ConfigOf } from '../../lib/runtime/config.ts'
import { readSecrets, type ServerConfig, secretFile } from '../../server/index.ts'
import { loadWebhookKey, type NotifierConfig } from '../../services/notifier/index.ts'
import type { BackupConfig } from '../backup/settings.ts'
import type { afterSaleSection } from '../process/after-sale-settings.ts'
import type { RoleOptions } from '../process/role.ts'
import type { upgradeSection } from '../upgrade/settings.ts'
import type { MemberConfig } from './settings.ts'
import type { KeyFile } from './shared-keys.ts'

export type MemberOptions = RoleOptions<{
  readonly process: { readonly timeoutScale: number }
  readonly member: MemberConfig
  readonly server: ServerConfig
  readonly notifier: NotifierConfig
  readonly backup: BackupConfig
  readonly afterSale: ConfigOf<typeof afterSaleSection.settings>
  readonly upgrade: ConfigOf<typeof upgradeSection.settings>
  readonly state: Readonly<
    Record<'acceptClock' | 'ledger' | 'upgradeBackup', boolean> & { groupCount: number }
  >
}>

export function listKeyFiles({ notifier, server }: MemberOptions['config']): readonly [KeyFile, KeyFile] {
  const { dataDir, jwtSecret, jwtSecretOther, jwtSecretOtherUntil } = server
  const tokenPath = join(dataDir, secretFile)
  const webhookPath = notifier.webhookKeyFile ?? join(dataDir, 'webhook.key')
  const other = jwtSecretOther === undefined ? '' : `${jwtSecretOther} ${jwtSecretOtherUntil}\n`
  const given = jwtSecret && `${jwtSecret}\n${other}`
  return [
    { name: secretFile, path: tokenPath, given, check: async () => given ?? (await readSecrets(tokenPath)) },
    { name: 'webhook.key', path: webhookPath, check: async () => loadWebhookKey(webhookPath) },
  ]
}
