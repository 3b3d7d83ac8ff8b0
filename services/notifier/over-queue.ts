/**
 * Connects the servers' sink and the notifiers' consumer to the SQS queue.
 *
 * index.ts loads this file only if a queue is configured, so that a single-machine deployment never loads the
 * AWS SDK. Source: docs/internals/design.md, "Notifications".
 */
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { NotifierConfig } from './config.ts'
import { Consumer } from './consumer.ts'
import type { Counters } from './counters.ts'
import { type Delivery, deferralsMax } from './delivery.ts'
import { DeliveryQueues } from './delivery-queues.ts'
import type { QueueConfig } from './homes.ts'
import type { Queue } from './queue.ts'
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
}

export function sinkOver(queue: Queue, counters: Counters, parts: Parts): QueueSink {
  return new QueueSink({
    ...parts,
    queue,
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
