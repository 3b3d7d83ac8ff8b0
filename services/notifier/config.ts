/**
 * Settings of the notifier, and of the servers that publish to its queue.
 *
 * The AWS SDK reads its own settings (AWS_REGION, AWS_ACCESS_KEY_ID, profiles, roles). Without SQS_QUEUE_URL
 * there is no queue, and only a single-machine deployment can deliver without one.
 * Source: docs/reference/protocol.md, "Notifications".
 */

import { mailRule, mailSettings } from '../../lib/mail/settings.ts'
import { pdfSettings } from '../../lib/pdf/settings.ts'
import {
  type ConfigOf,
  choice,
  configSection,
  flag,
  integer,
  isHttpUrl,
  list,
  text,
} from '../../lib/runtime/config.ts'
import { textRule, textSettings } from '../../lib/texts/settings.ts'
import { QueueError, queueNameOf } from './queue.ts'

export const notifierConfig = configSection(
  'notifier',
  {
    sqsQueueUrl: {
      is: text()
        .refine(isQueueUrl, 'must be the address of a FIFO queue (its name ends in .fifo)')
        .optional(),
      env: 'SQS_QUEUE_URL',
      doc: 'URL of the SQS FIFO queue for notifications. Without one, `martillo start` delivers them itself, and a cluster keeps them in its outbox.',
    },
    sqsEndpointUrl: {
      is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
      env: 'AWS_ENDPOINT_URL_SQS',
      doc: 'URL of an SQS-compatible service to use instead of Amazon SQS.',
    },
    sqsRegion: {
      is: text().optional(),
      doc: 'Region of the queue, if it differs from that of the buckets. Default: that of the AWS SDK.',
    },
    sqsAccessKeyId: {
      is: text().optional(),
      secret: true,
      scope: 'machine',
      doc: 'Access key for the queue alone, if it differs from that of the buckets. Default: the credentials of the AWS SDK.',
    },
    sqsSecretAccessKey: {
      is: text().optional(),
      secret: true,
      scope: 'machine',
      doc: 'The secret of MARTILLO_SQS_ACCESS_KEY_ID.',
    },
    sqsCreateQueues: {
      is: choice(['auto', 'always', 'never']).default('auto'),
      doc: 'Whether to create the queue and its dead-letter queue if they are missing. auto creates them only if AWS_ENDPOINT_URL_SQS is set.',
    },
    notifierReadsQueue: {
      is: flag().default(true),
      doc: "Whether to deliver the queue's messages. With false, they stay there for a program of your own, and buyers get no webhooks, and no notices by web push, e-mail or text.",
    },
    notifierPollers: {
      is: integer(1, 256).default(8),
      scope: 'machine',
      doc: 'Number of notifications delivered concurrently, not counting those to slow webhooks.',
    },
    notifierVisibilityTimeoutS: {
      is: integer(3, 43_200).default(30),
      doc: 'SQS visibility timeout in seconds. If a notifier stops responding for this long, another one takes over its messages.',
    },
    notifierStopGraceMs: {
      is: integer(0, 600_000).default(5_000),
      scope: 'machine',
      doc: 'How long to wait for in-flight deliveries at shutdown.',
    },
    webhookTimeoutMs: {
      is: integer(100, 120_000).default(15_000),
      doc: 'Timeout for a webhook request. Standard Webhooks recommends 15 to 30 seconds.',
    },
    webhookAttemptsMax: {
      is: integer(1, 100).default(8),
      doc: 'Number of delivery attempts before a notification goes to the dead-letter queue. Later messages to that webhook get one attempt each.',
    },
    webhookBackoffBaseMs: {
      is: integer(0, 3_600_000).default(1_000),
      doc: 'Delay before the first retry. It doubles for each further retry. With SQS, it is rounded up to whole seconds.',
    },
    webhookBackoffMaxMs: {
      is: integer(0, 3_600_000).default(60_000),
      doc: 'Maximum delay between two delivery attempts.',
    },
    webhookPrivateAddresses: {
      is: choice(['refuse', 'allow', 'auto']).default('refuse'),
      doc: 'Whether webhooks may use loopback and private network addresses. Set allow for a receiver on the same machine. auto means refuse.',
    },
    webhookChallenge: {
      is: choice(['answer', 'repeat']).default('answer'),
      doc: 'How a webhook must respond to the challenge sent before its first notification. answer: with any 2xx status. repeat: also with the challenge in the body.',
    },
    webhookAttemptsMb: {
      is: integer(0, 1_048_576).default(128),
      scope: 'machine',
      doc: 'Maximum size in MB of the log of delivery attempts (`martillo notifications attempts`). The oldest entries are deleted first. 0 turns the log off.',
    },
    pushContact: {
      is: text()
        .refine(
          (url) => /^(mailto:|https:\/\/)\S+$/.test(url) && URL.canParse(url),
          'must be a mailto: or https: address',
        )
        .optional(),
      doc: 'Contact address for push services, such as mailto:ops@example.com. Default: the address of the site, if it has HTTPS. Setting it on servers and notifiers turns on web push for any other site.',
    },
    pushHosts: {
      is: list((host) => /^[a-z\d.-]+(:\d+)?$/.test(host), 'must be host names in lower case').default([
        'fcm.googleapis.com',
        'jmt17.google.com',
        'push.services.mozilla.com',
        'push.apple.com',
        'notify.windows.com',
      ]),
      doc: 'Hosts of the allowed push services, including their subdomains. Set the same list on servers and notifiers.',
    },
    ...mailSettings,
    ...textSettings,
    ...pdfSettings,
    webhookKeyFile: {
      is: text().optional(),
      scope: 'machine',
      doc: 'File with the key that signs webhooks. All servers and notifiers need the same key. Default: webhook.key in the data directory, created at the first start. Separate processes derive the key from MARTILLO_JWT_SECRET if that is set.',
    },
  },
  [
    mailRule,
    textRule,
    {
      reason: 'MARTILLO_SQS_ACCESS_KEY_ID and MARTILLO_SQS_SECRET_ACCESS_KEY must be set together',
      holds: (config) => (config.sqsAccessKeyId === undefined) === (config.sqsSecretAccessKey === undefined),
    },
    {
      reason: 'webhookBackoffBaseMs must not be greater than webhookBackoffMaxMs',
      holds: (config) => config.webhookBackoffBaseMs <= config.webhookBackoffMaxMs,
    },
  ],
)

export type NotifierConfig = ConfigOf<(typeof notifierConfig)['settings']>

function isQueueUrl(value: string): boolean {
  try {
    queueNameOf(value)
    return true
  } catch (error) {
    if (error instanceof QueueError) return false
    throw error
  }
}
