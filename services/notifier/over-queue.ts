/**
 * Connects the servers' sink and the notifiers' consumer to the SQS queue.
 *
 * index.ts loads this file only if a queue is configured, so that a single-machine deployment never loads the
 * AWS SDK. Source: docs/internals/design.md, "Notifications".
 */

import { Backoff } from '../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import type { NotifierConfig } from './config.ts'
import { Consumer } from './consumer.ts'
import type { Counters } from './counters.ts'
import { type Delivery, deferralsMax } from './delivery.ts'
import { DeliveryQueues } from './delivery-queues.ts'
import type { QueueConfig } from './homes.ts'
import { type Queue, QueueError } from './queue.ts'
import { QueueSink } from './queue-sink.ts'
import { openQueue } from './sqs.ts'

/**
 * Receives to allow on top of the delivery attempts, for notifier crashes and deferrals. Beyond the sum, SQS
 * itself dead-letters the message.
 */
const otherReceives = 10 + deferralsMax
/**
 * Messages from the queue that one process holds. Beyond this, those that wait for their next attempt go back to the
 * queue.
 */
const heldMessagesMax = 2_000

/** Rejects with `QueueError`. */
export async function openConfiguredQueue(config: QueueConfig): Promise<Queue> {
  const { sqsQueueUrl, sqsEndpointUrl, sqsCreateQueues, sqsRegion } = config
  const { sqsAccessKeyId: accessKeyId, sqsSecretAccessKey: secretAccessKey } = config
  const hasOwnKey = accessKeyId !== undefined && secretAccessKey !== undefined
  const mayCreate = sqsCreateQueues === 'auto' ? sqsEndpointUrl !== undefined : sqsCreateQueues === 'always'
  const create = {
    visibilityTimeoutS: config.notifierVisibilityTimeoutS,
    receivesMax: config.webhookAttemptsMax + otherReceives,
  }
  return await openQueue({
    queueUrl: sqsQueueUrl,
    ...(sqsEndpointUrl === undefined ? {} : { endpoint: sqsEndpointUrl }),
    ...(sqsRegion === undefined ? {} : { region: sqsRegion }),
    ...(hasOwnKey ? { credentials: { accessKeyId, secretAccessKey } } : {}),
    ...(mayCreate ? { create } : {}),
  })
}

interface Parts {
  readonly clock: Clock
  readonly logger: Logger
  readonly random: () => number
  readonly outside?: OutsideCalls | undefined
}

/** Sending, receiving and deleting are recorded apart, because the queue may allow only some of them. */
async function openWatchedQueue(config: QueueConfig, { outside }: Pick<Parts, 'outside'>): Promise<Queue> {
  if (outside === undefined) return await openConfiguredQueue(config)
  const queue = await outside.watch('queue', openConfiguredQueue(config), 'open')
  return {
    ...queue,
    send: (batch) => outside.watch('queue', queue.send(batch), 'send'),
    receive: (wanted, stop) => outside.watch('queue', queue.receive(wanted, stop), 'receive'),
    remove: (handles) => outside.watch('queue', queue.remove(handles), 'remove'),
  }
}

/** How long a start waits to learn whether the queue's settings are wrong. */
const firstResponseMs = 3_000
const reopenLimits = { baseMs: 250, maxMs: 10_000 }

/** The queue of a running process, which may not have responded yet. */
export interface AwaitedQueue {
  /** Throws `QueueError` until the queue has responded. */
  current(): Queue
  /** Never settles if `close` comes first. */
  readonly opened: Promise<Queue>
  close(): void
}

/**
 * Opens the queue, in the background if it is down, because bids never wait for the queue. Rejects with
 * `QueueError` only if the queue's first response shows that a setting is wrong.
 */
export async function awaitQueue(config: QueueConfig, parts: Parts): Promise<AwaitedQueue> {
  const closing = new AbortController()
  const first = openWatchedQueue(config, parts)

  const responded = new AbortController()
  try {
    await Promise.race([first, sleep(parts.clock, firstResponseMs, responded.signal)])
  } catch (error) {
    if (!(error instanceof QueueError && error.retryable)) throw error
  } finally {
    responded.abort()
  }

  let queue: Queue | undefined
  const opened = new Promise<Queue>((resolve) => {
    const adopt = (found: Queue | undefined): void => {
      queue = found
      if (closing.signal.aborted) found?.close()
      else if (found !== undefined) resolve(found)
    }
    void first.then(adopt, async (error) => adopt(await reopenQueue(config, error, parts, closing.signal)))
  })

  return {
    opened,
    current() {
      if (queue === undefined)
        throw new QueueError('queue_unreachable', 'queue: it has not responded yet', true)
      return queue
    },
    close() {
      closing.abort()
      queue?.close()
    },
  }
}

/** Retries until the queue opens or `stop` aborts. Wrong settings are retried too: an operator may correct them. */
async function reopenQueue(
  config: QueueConfig,
  firstError: unknown,
  { clock, logger, outside, random }: Parts,
  stop: AbortSignal,
): Promise<Queue | undefined> {
  const queueUrl = config.sqsQueueUrl
  const backoff = new Backoff(reopenLimits, random)
  let loggedReason: string | undefined

  for (let error = firstError; ;) {
    if (String(error) !== loggedReason)
      logger.warn('notification_queue_failed', {
        queueUrl,
        error,
        effect: 'notifications wait until it responds',
      })
    loggedReason = String(error)

    await sleep(clock, backoff.nextMs(), stop)
    if (stop.aborted) return undefined
    try {
      const queue = await openWatchedQueue(config, { outside })
      logger.info('notification_queue_opened', { queueUrl })
      return queue
    } catch (next) {
      error = next
    }
  }
}

export function sinkOver(
  queue: AwaitedQueue,
  counters: Counters,
  parts: Parts & { readonly isReadByNotifier?: boolean },
): QueueSink {
  return new QueueSink({
    ...parts,
    queue: { send: async (batch) => await queue.current().send(batch) },
    onSent: (messages) => counters.sent.add(messages),
    onRefused: (messages) => counters.refused.add(messages),
  })
}

/** Delivers from the queue, until `stop`. */
export function consume(queue: Queue, delivery: Delivery, config: NotifierConfig, parts: Parts): Consumer {
  const { notifierVisibilityTimeoutS: visibilityTimeoutS, notifierPollers: deliveriesMax } = config
  if (queue.deadLetterUrl === undefined)
    parts.logger.warn('dead_letter_queue_missing', { queueUrl: queue.url })
  const needed = config.webhookAttemptsMax + otherReceives
  if (queue.receiveLimit !== undefined && queue.receiveLimit < needed)
    parts.logger.warn('queue_receive_limit_low', {
      queueUrl: queue.url,
      maxReceiveCount: queue.receiveLimit,
      effect: 'SQS may move notifications to the dead-letter queue before all delivery attempts are made',
      remedy: `set maxReceiveCount in the queue's redrive policy to at least ${needed}`,
    })
  const lines = new DeliveryQueues({
    ...parts,
    delivery,
    deliveriesMax,
    messagesMax: heldMessagesMax,
    leavesOnFault: true,
  })
  return new Consumer({ ...parts, queue, lines, visibilityTimeoutS })
}
