/** The settings of `martillo start`. */

import { omit } from 'es-toolkit'
import { backupSection } from '../../deployment/backup/settings.ts'
import { domainSection } from '../../deployment/certificates/settings.ts'
import { memberSection } from '../../deployment/members/settings.ts'
import { afterSaleSection } from '../../deployment/process/after-sale-settings.ts'
import { logsSection } from '../../deployment/process/logs.ts'
import type { RoleOptions } from '../../deployment/process/role.ts'
import { acceptClockSetting, ledgerSetting, roleSection } from '../../deployment/process/settings.ts'
import { type InheritedSettings, listStartTexts } from '../../deployment/settings/inherited-settings.ts'
import { setupSection } from '../../deployment/settings/office-settings.ts'
import { type Inheriting, loadInheriting } from '../../deployment/settings/start-settings.ts'
import { upgradeSection } from '../../deployment/upgrade/settings.ts'
import {
  type ConfigSources,
  choice,
  configSection,
  flag,
  integer,
  type LoadedConfig,
} from '../../lib/runtime/config.ts'
import { logLevels } from '../../lib/runtime/logger.ts'
import { serverSection } from '../../server/index.ts'
import { notifierConfig } from '../../services/notifier/index.ts'
import { tracesSection } from '../wiring/traces.ts'

const processSection = configSection('process', {
  logLevel: {
    is: choice(logLevels).optional(),
    scope: 'machine',
    doc: 'Minimum log level. Default: warn for `martillo start`',
  },
  demo: {
    is: flag().default(false),
    scope: 'machine',
    doc: 'Every page says that it is a demo. `--demo` sets this in its own folder, and in a new one',
  },
  healthToken: roleSection.settings.healthToken,
  timeoutScale: roleSection.settings.timeoutScale,
})

const stateSection = configSection('state', {
  groupCount: {
    is: integer(1, 1024).default(1),
    scope: 'machine',
    doc: 'Number of Raft groups in a new data folder. An existing folder keeps its number',
  },
  acceptClock: acceptClockSetting,
  ledger: ledgerSetting,
  upgradeBackup: {
    is: flag().default(true),
    scope: 'machine',
    doc: 'Write a backup to before-upgrade/ in the data folder at the first start of a new version, and again if its features are switched on later',
  },
})

export const sections = {
  process: processSection,
  server: serverSection,
  state: stateSection,
  member: memberSection,
  notifier: notifierConfig,
  afterSale: afterSaleSection,
  backup: backupSection,
  setup: setupSection,
  domain: domainSection,
  traces: tracesSection,
  upgrade: upgradeSection,
}

export type Options = RoleOptions<LoadedConfig<typeof sections>> & { readonly sources: ConfigSources }

/** Loads the machine's settings again, together with those that it inherits. */
export function inheritSettings(
  { config, logger, sources }: Options,
  inherited: InheritedSettings,
): Inheriting<Options['config']> {
  const offered = omit(listStartTexts(inherited), config.member.dropSettings)
  const loaded = loadInheriting({ ...sections, logs: logsSection }, sources, offered)
  if (loaded.refused.length > 0)
    logger.warn('settings_not_inherited', {
      settings: loaded.refused.join(', '),
      remedy: "these do not fit this machine's own settings: give all members the same, and restart it",
    })
  return loaded
}
