/**
 * The notification queue on Amazon SQS or a compatible endpoint. Only this file uses the AWS SDK.
 *
 * Existing queues keep their settings, and missing ones are created only if the caller allows it.
 * Source: docs/reference/protocol.md, "Notifications"; SQS API 2012-11-05.
 */
import {
  type BatchResultErrorEntry,
  ChangeMessageVisibilityBatchCommand,
  ChangeMessageVisibilityCommand,
  CreateQueueCommand,
  DeleteMessageBatchCommand,
  DeleteMessageCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  type Message,
  QueueDoesNotExist,
  ReceiveMessageCommand,
  type ReceiveMessageResult,
  SendMessageBatchCommand,
  SendMessageCommand,
  SQSClient,
  SQSServiceException,
} from '@aws-sdk/client-sqs'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { limitAwsRequests } from '../../lib/runtime/request-deadline.ts'
import {
  batchEntriesMax,
  type HeldLetter,
  type OutgoingMessage,
  type Queue,
  QueueError,
  queueNameOf,
} from './queue.ts'

const endpointAttribute = 'endpoint'
const retryAttribute = 'retry'
const signersAttribute = 'signers'
const reasonAttribute = 'reason'

export interface QueueOptions {
  /** The queue's URL. Its last part is the queue's name, which ends in `.fifo`. */
  readonly queueUrl: string
  /** An SQS-compatible endpoint to use instead of Amazon's (AWS_ENDPOINT_URL_SQS). */
  readonly endpoint?: string
  /**
   * Default: the region in the queue's URL or from the SDK's provider chain. With `endpoint`, a placeholder
   * is the last resort.
   */
  readonly region?: string
  /** Default: the SDK's provider chain. With `endpoint`, a placeholder is the last resort. */
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string }
  /**
   * If set, a missing queue and dead-letter queue are created with these settings, also if they vanish later. Meant
   * for local endpoints.
   */
  readonly create?: { readonly visibilityTimeoutS: number; readonly receivesMax: number }
}

/** The longest visibility timeout that SQS allows, in seconds. */
const hiddenSMax = 43_200
/** SQS sets no limit, and responds within a fraction of a second. Each of these requests is safe to retry. */
const requestTimeoutMs = 10_000
/**
 * Concurrent requests to the queue, including long polls. This is more than the sender and the consumer make together.
 */
const socketsMax = 32
/** SQS holds a long poll for 20 s at most (`WaitTimeSeconds`); a connection that takes longer is dead. */
const pollTimeoutMs = 30_000
/** Delays before the entries of a batch that failed on the side of SQS are sent again. */
const entryRetryDelaysMs = [50, 250]
/** SQS accepts only the characters of XML 1.0 in bodies and attributes. */
const forbiddenCharacters = /[^\t\n\r\x20-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu

/** The name for a new dead-letter queue: `a.fifo` → `a-dead-letter.fifo`. */
function deadLetterNameOf(queueName: string): string {
  return `${queueName.slice(0, -'.fifo'.length)}-dead-letter.fifo`
}

function regionOf(queueUrl: string): string | undefined {
  return /^https?:\/\/(?:sqs\.)?([a-z]{2}(?:-[a-z]+)+-\d)\./.exec(queueUrl)?.[1]
}

type Access = Pick<QueueOptions, 'region' | 'credentials'>

/** Fills in a placeholder region and credentials, which the SDK requires but a local endpoint ignores. */
async function withDefaults(
  { region, credentials, queueUrl }: QueueOptions,
  endpoint: string,
): Promise<Access> {
  const probe = new SQSClient({ endpoint })
  const missing = (): undefined => undefined
  const [foundRegion, foundCredentials] = await Promise.all([
    region ?? probe.config.region().catch(missing),
    credentials ?? probe.config.credentials().catch(missing),
  ])
  probe.destroy()
  return {
    ...(foundRegion === undefined ? { region: regionOf(queueUrl) ?? 'us-east-1' } : { region: foundRegion }),
    // Credentials that the chain found are left to the chain, which renews them.
    ...(foundCredentials === undefined
      ? { credentials: { accessKeyId: 'none', secretAccessKey: 'none' } }
      : credentials === undefined
        ? {}
        : { credentials }),
  }
}

/** Opens the queue and finds or creates its dead-letter queue. Rejects with `QueueError`. */
export async function openQueue(options: QueueOptions): Promise<Queue> {
  limitAwsRequests()
  const name = queueNameOf(options.queueUrl)
  const given = options.endpoint === undefined ? options : await withDefaults(options, options.endpoint)
  const region = given.region ?? regionOf(options.queueUrl)
  const client = new SQSClient({
    ...(options.endpoint === undefined ? {} : { endpoint: options.endpoint }),
    ...(region === undefined ? {} : { region }),
    ...(given.credentials === undefined ? {} : { credentials: given.credentials }),
    requestHandler: {
      connectionTimeout: 5_000,
      httpAgent: { keepAlive: true, maxSockets: socketsMax },
      httpsAgent: { keepAlive: true, maxSockets: socketsMax },
    },
  })
  try {
    const { create } = options
    const created = create && (await createQueues(client, name, create))
    if (create !== undefined) whenQueueIsGone(client, () => createQueues(client, name, create))
    const url = created?.url ?? options.queueUrl
    const { deadLetterTargetArn, maxReceiveCount } = await readRedrivePolicy(client, url)
    const deadLetterUrl = created?.deadLetterUrl ?? (await findQueue(client, deadLetterTargetArn))
    return {
      ...queueOver(client, url, deadLetterUrl),
      ...(maxReceiveCount !== undefined && { receiveLimit: Number(maxReceiveCount) }),
    }
  } catch (error) {
    client.destroy()
    throw error instanceof QueueError ? error : queueError(error)
  }
}

/**
 * Calls `recreate` when sending or receiving finds no queue, as after the restart of an emulator that keeps its queues in
 * memory. The request still fails, and its caller retries.
 */
function whenQueueIsGone(client: SQSClient, recreate: () => Promise<unknown>): void {
  const commands = ['SendMessageBatchCommand', 'ReceiveMessageCommand']
  client.middlewareStack.add(
    (next, { commandName = '' }) =>
      async (request) => {
        try {
          return await next(request)
        } catch (error) {
          if (error instanceof QueueDoesNotExist && commands.includes(commandName)) await recreate()
          throw error
        }
      },
    { step: 'initialize' },
  )
}

function queueOver(client: SQSClient, url: string, deadLetterUrl: string | undefined): Queue {
  const limit = () => ({ abortSignal: AbortSignal.timeout(requestTimeoutMs) })
  return {
    url,
    deadLetterUrl,
    async send(batch) {
      const command = new SendMessageBatchCommand({
        QueueUrl: url,
        Entries: batch.map((message, index) => ({ Id: String(index), ...entryOf(message) })),
      })
      const { Failed } = await client
        .send(command, limit())
        .catch((error) => Promise.reject(queueError(error)))
      return (Failed ?? []).map((fault) => ({
        index: Number(fault.Id),
        code: fault.Code ?? 'unknown',
        permanent: isPermanent(fault),
      }))
    },
    async receive({ holdS, waitS }, stop) {
      const command = new ReceiveMessageCommand({
        QueueUrl: url,
        MaxNumberOfMessages: batchEntriesMax,
        WaitTimeSeconds: waitS,
        VisibilityTimeout: holdS,
        MessageAttributeNames: [endpointAttribute, retryAttribute, signersAttribute],
        MessageSystemAttributeNames: ['ApproximateReceiveCount', 'MessageGroupId', 'MessageDeduplicationId'],
      })
      const { Messages = [] } = await poll(client, command, stop)
      return Messages.map((message) => ({
        message: messageOf(message),
        receives: Number(message.Attributes?.ApproximateReceiveCount ?? 1),
        handle: message.ReceiptHandle ?? '',
      }))
    },
    remove: (handles) =>
      sendHandles('delete', handles, (Entries) =>
        client.send(new DeleteMessageBatchCommand({ QueueUrl: url, Entries }), limit()),
      ),
    hide: (handles, forS) =>
      sendHandles('change the visibility of', handles, (entries) => {
        const Entries = entries.map((entry) => ({ ...entry, VisibilityTimeout: Math.min(hiddenSMax, forS) }))
        return client.send(new ChangeMessageVisibilityBatchCommand({ QueueUrl: url, Entries }), limit())
      }),
    async deadLetter(message, reason) {
      if (deadLetterUrl === undefined) return
      const entry = entryOf(message)
      const command = new SendMessageCommand({
        QueueUrl: deadLetterUrl,
        ...entry,
        MessageAttributes: {
          ...entry.MessageAttributes,
          [reasonAttribute]: stringAttribute(reason || 'unknown'),
        },
      })
      await client.send(command, limit()).catch((error) => Promise.reject(queueError(error)))
    },
    count: () => countMessages(client, url),
    ...lettersOver(client, deadLetterUrl),
    close: () => client.destroy(),
  }
}

/** The deadline covers the response's body, and the SDK's retries. Rejects with `QueueError`. */
async function poll(
  client: SQSClient,
  command: ReceiveMessageCommand,
  stop: AbortSignal,
): Promise<ReceiveMessageResult> {
  const abortSignal = AbortSignal.any([stop, AbortSignal.timeout(pollTimeoutMs)])
  return await client.send(command, { abortSignal }).catch((error) => Promise.reject(queueError(error)))
}

/**
 * SQS responds with 200 to a batch even if some entries failed. This retries the entries that may still succeed, and
 * rejects with `QueueError` if any remain.
 */
async function sendHandles(
  action: string,
  handles: readonly string[],
  send: (
    entries: { Id: string; ReceiptHandle: string }[],
  ) => Promise<{ Failed?: BatchResultErrorEntry[] | undefined }>,
): Promise<void> {
  let entries = handles.map((ReceiptHandle, at) => ({ Id: String(at), ReceiptHandle }))
  const failures: BatchResultErrorEntry[] = []
  for (let attempt = 0; entries.length > 0; attempt++) {
    const { Failed = [] } = await send(entries).catch((error) => Promise.reject(queueError(error)))
    const delayMs = entryRetryDelaysMs[attempt]
    const retried = delayMs === undefined ? [] : Failed.filter((entry) => !isPermanent(entry))
    failures.push(...Failed.filter((entry) => !retried.includes(entry)))
    entries = entries.filter(({ Id }) => retried.some((entry) => entry.Id === Id))
    if (delayMs !== undefined && entries.length > 0) await sleep(systemClock, delayMs)
  }
  if (failures.length === 0) return
  const codes = [...new Set(failures.map(({ Code }) => Code))].join(', ')
  throw new QueueError(
    'batch_entries_failed',
    `SQS could not ${action} ${failures.length} of ${handles.length} messages (${codes}). They may be received again.`,
    !failures.every(isPermanent),
  )
}

async function countMessages(client: SQSClient, QueueUrl: string): Promise<number> {
  const command = new GetQueueAttributesCommand({
    QueueUrl,
    AttributeNames: ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'],
  })
  const { Attributes = {} } = await client
    .send(command, { abortSignal: AbortSignal.timeout(requestTimeoutMs) })
    .catch((error) => Promise.reject(queueError(error)))
  const waiting = Number(Attributes.ApproximateNumberOfMessages ?? 0)
  return waiting + Number(Attributes.ApproximateNumberOfMessagesNotVisible ?? 0)
}

/** The operations with which an operator reviews the dead-letter queue. */
function lettersOver(
  client: SQSClient,
  deadLetterUrl: string | undefined,
): Pick<Queue, 'countLetters' | 'holdLetters' | 'releaseLetter' | 'removeLetter'> {
  const QueueUrl = deadLetterUrl
  const limit = () => ({ abortSignal: AbortSignal.timeout(requestTimeoutMs) })
  const failed = (error: unknown) => Promise.reject(queueError(error))
  return {
    countLetters: async () => (QueueUrl === undefined ? 0 : await countMessages(client, QueueUrl)),
    async holdLetters(holdS) {
      if (QueueUrl === undefined) return []
      const command = new ReceiveMessageCommand({
        QueueUrl,
        MaxNumberOfMessages: batchEntriesMax,
        VisibilityTimeout: holdS,
        WaitTimeSeconds: 1,
        MessageSystemAttributeNames: ['SentTimestamp', 'MessageGroupId', 'MessageDeduplicationId'],
        MessageAttributeNames: [endpointAttribute, reasonAttribute, signersAttribute],
      })
      const { Messages = [] } = await client.send(command, limit()).catch(failed)
      return Messages.map(letterOf)
    },
    async removeLetter({ handle }) {
      await client.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle: handle }), limit()).catch(failed)
    },
    async releaseLetter({ handle }) {
      const command = new ChangeMessageVisibilityCommand({
        QueueUrl,
        ReceiptHandle: handle,
        VisibilityTimeout: 0,
      })
      await client.send(command, limit()).catch(failed)
    },
  }
}

function letterOf(message: Message): HeldLetter {
  const { Attributes, MessageAttributes, ReceiptHandle = '' } = message
  const reason = MessageAttributes?.[reasonAttribute]?.StringValue
  return {
    // Drop the previous retry's id, because the next retry gets a new one.
    message: withoutRetry(messageOf(message)),
    ...(reason === undefined ? {} : { reason }),
    atMs: Number(Attributes?.SentTimestamp ?? 0),
    handle: ReceiptHandle,
  }
}

function messageOf({ Attributes, Body = '', MessageAttributes, MessageId = '' }: Message): OutgoingMessage {
  const endpoint = MessageAttributes?.[endpointAttribute]?.StringValue
  const retry = MessageAttributes?.[retryAttribute]?.StringValue
  const signers = MessageAttributes?.[signersAttribute]?.StringValue?.split(' ')
  return {
    deduplicationId: Attributes?.MessageDeduplicationId ?? MessageId,
    groupId: Attributes?.MessageGroupId ?? '',
    body: Body,
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(retry === undefined ? {} : { retry }),
    ...(signers === undefined ? {} : { signers }),
  }
}

const withoutRetry = ({ retry: _, ...message }: OutgoingMessage): OutgoingMessage => message

function entryOf({ body, deduplicationId, endpoint, groupId, retry, signers }: OutgoingMessage) {
  return {
    MessageBody: body,
    MessageGroupId: groupId,
    MessageDeduplicationId: deduplicationId,
    MessageAttributes: {
      ...(endpoint === undefined ? {} : { [endpointAttribute]: stringAttribute(escapeUrl(endpoint)) }),
      ...(retry === undefined ? {} : { [retryAttribute]: stringAttribute(retry) }),
      ...(signers === undefined ? {} : { [signersAttribute]: stringAttribute(signers.join(' ')) }),
    },
  }
}

function stringAttribute(value: string) {
  return { DataType: 'String', StringValue: value.replace(forbiddenCharacters, '\ufffd') }
}

/** Percent-encodes a URL that SQS would refuse. The result is the URL that an HTTP client requests anyway. */
function escapeUrl(url: string): string {
  return url.search(forbiddenCharacters) >= 0 && URL.canParse(url) ? new URL(url).href : url
}

/** Creates the missing queues. Existing ones keep their settings. */
async function createQueues(client: SQSClient, name: string, create: NonNullable<QueueOptions['create']>) {
  const limit = { abortSignal: AbortSignal.timeout(requestTimeoutMs) }
  const made = async (queueName: string, attributes: Record<string, string>): Promise<string> => {
    const existing = await existingQueue(client, queueName)
    if (existing !== undefined) return existing
    const command = new CreateQueueCommand({
      QueueName: queueName,
      Attributes: { FifoQueue: 'true', ContentBasedDeduplication: 'false', ...attributes },
    })
    const { QueueUrl } = await client.send(command, limit)
    if (QueueUrl === undefined)
      throw new QueueError('queue_not_made', `SQS returned no URL for ${queueName}`, true)
    return QueueUrl
  }
  const deadLetterUrl = await made(deadLetterNameOf(name), { MessageRetentionPeriod: '1209600' })
  const { Attributes } = await client.send(
    new GetQueueAttributesCommand({ QueueUrl: deadLetterUrl, AttributeNames: ['QueueArn'] }),
    limit,
  )
  const url = await made(name, {
    VisibilityTimeout: String(create.visibilityTimeoutS),
    RedrivePolicy: JSON.stringify({
      deadLetterTargetArn: Attributes?.['QueueArn'],
      maxReceiveCount: create.receivesMax,
    }),
  })
  return { url, deadLetterUrl }
}

async function existingQueue(client: SQSClient, queueName: string): Promise<string | undefined> {
  try {
    const limit = { abortSignal: AbortSignal.timeout(requestTimeoutMs) }
    return (await client.send(new GetQueueUrlCommand({ QueueName: queueName }), limit)).QueueUrl
  } catch (error) {
    if (error instanceof QueueDoesNotExist) return undefined
    throw error
  }
}

interface RedrivePolicy {
  readonly deadLetterTargetArn?: string
  readonly maxReceiveCount?: number | string
}

async function readRedrivePolicy(client: SQSClient, queueUrl: string): Promise<RedrivePolicy> {
  const { Attributes } = await client.send(
    new GetQueueAttributesCommand({ QueueUrl: queueUrl, AttributeNames: ['RedrivePolicy'] }),
    { abortSignal: AbortSignal.timeout(requestTimeoutMs) },
  )
  return JSON.parse(Attributes?.['RedrivePolicy'] || '{}') as RedrivePolicy
}

async function findQueue(client: SQSClient, arn: string | undefined): Promise<string | undefined> {
  const limit = { abortSignal: AbortSignal.timeout(requestTimeoutMs) }
  const [, , , , account, name] = arn?.split(':') ?? []
  if (name === undefined || account === undefined) return undefined
  const found = await client.send(
    new GetQueueUrlCommand({ QueueName: name, QueueOwnerAWSAccountId: account }),
    limit,
  )
  return found.QueueUrl
}

function isPermanent({ Code, SenderFault }: BatchResultErrorEntry): boolean {
  return SenderFault === true && !throttled(Code)
}

function throttled(code: string | undefined): boolean {
  return code !== undefined && /throttl|overlimit/i.test(code)
}

/** Errors that a retry cannot fix. */
const hopeless =
  /NonExistentQueue|QueueDoesNotExist|CredentialsProviderError|AccessDenied|InvalidClientTokenId/

/**
 * Wraps an SDK error in a `QueueError`. The attached response is removed, because it holds the request's
 * signature and can be megabytes in size.
 */
export function queueError(cause: unknown): QueueError {
  if (cause instanceof Error) Reflect.deleteProperty(cause, '$response')
  const name = cause instanceof Error ? cause.name : 'unknown'
  const message = cause instanceof Error ? cause.message : String(cause)
  const text = name === 'AbortError' ? 'no complete response in time' : message
  const fault = cause instanceof SQSServiceException && cause.$fault === 'client' && !throttled(name)
  return new QueueError(name, `queue: ${text || name}`, !(hopeless.test(name) || fault), { cause })
}
