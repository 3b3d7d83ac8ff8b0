/** Backup settings, and what the other settings say about data that a backup does not hold. */

import {
  type ConfigOf,
  configSection,
  flag,
  integer,
  isHttpUrl,
  list,
  text,
} from '../../lib/runtime/config.ts'
import type { S3Access } from '../../lib/runtime/s3.ts'
import { isStorageLocation } from '../../server/index.ts'
import type { Deployment } from './snapshot.ts'

export const backupSection = configSection('backup', {
  backupTo: {
    is: text().refine(isStorageLocation, 'must be a folder, or s3://bucket/prefix').optional(),
    doc: 'Folder or s3://bucket/prefix that receives a continuous backup. Default: none',
  },
  backupS3Endpoint: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    doc: 'Address of the S3-compatible store for backups. Default: AWS',
  },
  backupIntervalMs: {
    is: integer(50, 3_600_000).default(1_000),
    doc: 'Pause between two uploads of the log, which is about how much a lost machine loses',
  },
  backupSnapshotHours: {
    is: integer(1, 24 * 31).default(6),
    doc: 'Time between two snapshots in the continuous backup',
  },
  backupKeepDays: {
    is: integer(0, 36_500).default(7),
    doc: 'How far back the continuous backup can restore; older snapshots and log are deleted after each new snapshot',
  },
  backupRecipient: {
    is: text()
      .regex(/^age1[a-z\d]{58,}$/, 'must be a public key (age1…), as printed by martillo backup-key')
      .optional(),
    // A private key that was pasted here by mistake must not be printed.
    secret: true,
    doc: 'Public key (age1…) that encrypts every backup; `martillo backup-key` creates one. Default: no encryption',
  },
  backupDownloads: {
    is: flag().default(true),
    doc: 'Whether operators may download a backup through the API, the office and `martillo backup`',
  },
  backupNodes: {
    is: list(isHttpUrl, 'must be addresses such as http://10.0.0.1:9090').default([]),
    doc: "Health addresses of a cluster's state nodes, separated by commas. Backups take the state from the first that has caught up. Other processes learn drill mode and the backup's health from them",
  },
  drill: {
    is: flag().default(false),
    notInherited: 'One forgotten rehearsal would silence all members',
    doc: 'Run in drill mode, in which nothing is sent, charged, shipped or backed up',
  },
})

/** For the processes of a cluster that take no backups. */
export const drillSection = configSection('backup', {
  backupNodes: backupSection.settings.backupNodes,
  drill: backupSection.settings.drill,
})

export type BackupConfig = ConfigOf<typeof backupSection.settings> & {
  /** Only for a bucket that was set up in the office. */
  readonly s3Access?: S3Access
}

/** The settings of all sections of a process, by key. */
type Settings = Readonly<Record<string, unknown>>

export function describeDeployment(
  sections: Readonly<Record<string, object>>,
  defaultPictures?: string,
): Deployment {
  const settings: Settings = Object.assign({}, ...Object.values(sections))
  const pictures = (settings['pictures'] as string | undefined) ?? defaultPictures
  const isBucket = pictures?.startsWith('s3://') === true
  const databases = Object.entries(settings).flatMap(([key, url]) =>
    key.endsWith('DatabaseUrl') && typeof url === 'string'
      ? [`the ${key.replace('DatabaseUrl', '')} database at ${withoutCredentials(url)}`]
      : [],
  )
  const named = (key: string, describe: (value: string) => string): string[] =>
    settings[key] === undefined || String(settings[key]) === '' ? [] : [describe(String(settings[key]))]
  return {
    dataDir: settings['dataDir'] as string,
    picturesDir: isBucket ? undefined : pictures,
    elsewhere: [
      ...(isBucket ? [`pictures in ${pictures}`] : []),
      ...(pictures === undefined ? ['pictures, if the servers store any (MARTILLO_PICTURES)'] : []),
      ...databases,
      ...named('afterSaleServices', () => 'the databases of the after-sale services'),
      ...named('jwtSecret', () => 'the key that signs tokens (MARTILLO_JWT_SECRET)'),
      ...named('webhookKeyFile', (path) => `the key that signs webhooks, ${path}`),
      ...named('sqsQueueUrl', (url) => `notifications waiting in ${withoutCredentials(url)}`),
      ...named('amqpUrl', (url) => `messages waiting in ${withoutCredentials(url)}`),
      ...named('pulsarUrl', (url) => `messages waiting in ${withoutCredentials(url)}`),
      ...(defaultPictures === undefined
        ? [
            "keys and dead letters outside the backed-up data folder, which may include the cluster secret and the servers' key for tokens",
          ]
        : []),
      'settings (environment variables, the --config file, Settings in the office, certificates) and logs',
    ],
  }
}

function withoutCredentials(url: string): string {
  if (!URL.canParse(url)) return 'the configured address'
  const { host, pathname, protocol } = new URL(url)
  return `${protocol}//${host}${pathname}`
}
