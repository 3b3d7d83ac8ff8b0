/**
 * Checks for the SQS FIFO behaviours that Martillo relies on. Each check treats all endpoints alike, and
 * throws if one behaves differently.
 *
 * Source: Amazon SQS developer guide ("FIFO queue delivery logic", "Exactly-once processing", "Visibility
 * timeout", "Dead-letter queues") and API reference.
 */
import { deepEqual, equal, ok } from 'node:assert/strict'
import { batchBytesMax, batchEntriesMax } from '../../../services/notifier/queue.ts'
import type { TriedQueue, TriedQueues } from './tried-queue.ts'

export interface Behaviour {
  readonly name: string
  readonly text: string
  /** Set for a behaviour that takes minutes to check. */
  readonly isSlow?: true
  check(queues: TriedQueues): Promise<void>
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))
const punctuation = '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~'

async function bodiesUntilEmpty(queue: TriedQueue): Promise<readonly (string | undefined)[]> {
  const bodies: (string | undefined)[] = []
  for (;;) {
    const [message] = await queue.receive({ waitS: 1 })
    if (message === undefined) return bodies
    bodies.push(message.Body)
    await queue.remove(message)
  }
}

export const behaviours: readonly Behaviour[] = [
  {
    name: 'order',
    text: 'messages of one group come in the order in which they were sent',
    async check(queues) {
      const queue = await queues.make()
      const sent = Array.from({ length: 12 }, (_, at) => ({ group: 'ann', id: `m${at}` }))
      await queue.send(...sent.slice(0, 6))
      deepEqual(await queue.sendTogether(sent.slice(6)), [])
      deepEqual(
        await bodiesUntilEmpty(queue),
        sent.map(({ id }) => id),
      )
    },
  },
  {
    name: 'group-blocked',
    text: 'while a message is in flight, the queue gives out others of its group to nobody, and those of other groups to anyone',
    async check(queues) {
      const queue = await queues.make()
      await queue.send({ group: 'ann', id: 'a1' }, { group: 'ann', id: 'a2' }, { group: 'ben', id: 'b1' })
      const first = await queue.take()
      equal(first.Body, 'a1')
      const others = await queue.receive({ most: 10, waitS: 1 })
      deepEqual(
        others.map(({ Body }) => Body),
        ['b1'],
      )
      await queue.remove(first)
      equal((await queue.take()).Body, 'a2')
    },
  },
  {
    name: 'deduplication',
    text: 'a message with an id that was sent within five minutes is accepted and not stored, also when the first has been deleted',
    async check(queues) {
      const queue = await queues.make()
      await queue.send(
        { group: 'ann', id: 'same', body: 'first' },
        { group: 'ann', id: 'same', body: 'again' },
      )
      deepEqual(await bodiesUntilEmpty(queue), ['first'])
      deepEqual(await queue.sendTogether([{ group: 'ann', id: 'same', body: 'late' }]), [])
      deepEqual(await bodiesUntilEmpty(queue), [])
    },
  },
  {
    name: 'deduplication-scope',
    text: 'an id counts for the whole queue: in another group it is a repeat too',
    async check(queues) {
      const queue = await queues.make()
      await queue.send({ group: 'ann', id: 'same', body: 'ann' }, { group: 'ben', id: 'same', body: 'ben' })
      deepEqual(await bodiesUntilEmpty(queue), ['ann'])
    },
  },
  {
    name: 'deduplication-end',
    text: 'five minutes later the id counts as new',
    isSlow: true,
    async check(queues) {
      const queue = await queues.make()
      await queue.send({ group: 'ann', id: 'same', body: 'first' })
      await pause(5 * 60_000 + 5_000)
      await queue.send({ group: 'ann', id: 'same', body: 'second' })
      deepEqual(await bodiesUntilEmpty(queue), ['first', 'second'])
    },
  },
  {
    name: 'visibility',
    text: 'a message that is not deleted comes again after the visibility timeout, before later ones of its group, and its receives are counted',
    async check(queues) {
      const queue = await queues.make({ VisibilityTimeout: '1' })
      await queue.send({ group: 'ann', id: 'a1' }, { group: 'ann', id: 'a2' })
      equal((await queue.take()).Attributes?.ApproximateReceiveCount, '1')
      const again = await queue.take()
      equal(again.Body, 'a1')
      equal(again.Attributes?.ApproximateReceiveCount, '2')
    },
  },
  {
    name: 'visibility-batch',
    text: 'messages of one group that were received together, and not deleted, return in order',
    async check(queues) {
      const queue = await queues.make({ VisibilityTimeout: '2' })
      const ids = ['a1', 'a2', 'a3', 'a4']
      await queue.send(...ids.map((id) => ({ group: 'ann', id })))
      await queue.receive({ most: 10, waitS: 5 })

      const again = await queue.receive({ most: 10, waitS: 10 })
      deepEqual(
        again.map(({ Body }) => Body),
        ids.slice(0, Math.max(1, again.length)),
      )
    },
  },
  {
    name: 'visibility-extended',
    text: 'as long as its visibility timeout is extended, a message stays hidden',
    async check(queues) {
      const queue = await queues.make({ VisibilityTimeout: '2' })
      await queue.send({ group: 'ann' })
      const message = await queue.take()
      await queue.showIn(message, 30)
      deepEqual(await queue.receive({ waitS: 4 }), [])
      await queue.remove(message)
    },
  },
  {
    name: 'visibility-ended',
    text: 'a timeout of 0 puts a message back at once, in its place',
    async check(queues) {
      const queue = await queues.make({ VisibilityTimeout: '600' })
      await queue.send({ group: 'ann', id: 'a1' }, { group: 'ann', id: 'a2' })
      await queue.showIn(await queue.take(), 0)
      deepEqual(await bodiesUntilEmpty(queue), ['a1', 'a2'])
    },
  },
  {
    name: 'redrive',
    text: 'what was received too often goes to the dead-letter queue with its group, and the next of its group follows',
    async check(queues) {
      const { deadLetters, queue } = await queues.makeWithDeadLetters(2)
      await queue.send(
        { group: 'ann', id: 'bad', attributes: { endpoint: 'http://a' } },
        { group: 'ann', id: 'next' },
      )
      for (let receives = 0; receives < 2; receives++) {
        const message = await queue.take()
        equal(message.Body, 'bad')
        await queue.showIn(message, 0)
      }
      equal((await queue.take()).Body, 'next')
      const dead = await deadLetters.take()
      equal(dead.Body, 'bad')
      equal(dead.Attributes?.MessageGroupId, 'ann')
      equal(dead.MessageAttributes?.['endpoint']?.StringValue, 'http://a')
    },
  },
  {
    name: 'batch-part',
    text: 'of a batch with a bad entry the others are taken, and that one is named with its sender at fault',
    async check(queues) {
      const queue = await queues.make()
      const sent = ['m0', 'm1', 'm2'].map((id) => ({ group: id, id }))
      const failed = await queue.sendTogether(sent, { 1: { MessageGroupId: undefined } })
      deepEqual(
        failed.map(({ Id, SenderFault }) => ({ Id, SenderFault })),
        [{ Id: '1', SenderFault: true }],
      )
      deepEqual([...(await bodiesUntilEmpty(queue))].sort(), ['m0', 'm2'])
    },
  },
  {
    name: 'batch-limit',
    text: `a batch has ${batchEntriesMax} entries at most; one more is refused as a whole`,
    async check(queues) {
      const queue = await queues.make()
      const sent = Array.from({ length: batchEntriesMax + 1 }, (_, at) => ({ group: `g${at}` }))
      await queue.sendTogether(sent).then(
        () => Promise.reject(new Error(`${sent.length} entries were taken`)),
        () => undefined,
      )
      deepEqual(await queue.sendTogether(sent.slice(1)), [])
    },
  },
  {
    name: 'size',
    text: `a message of ${batchBytesMax / 1_024} KiB is taken, and comes back byte for byte`,
    async check(queues) {
      const queue = await queues.make()
      const body = 'a"\\u00e9 '.repeat(batchBytesMax / 8).slice(0, batchBytesMax)
      await queue.send({ group: 'ann', body })
      ok((await queue.take()).Body === body, 'the body is another')
    },
  },
  {
    name: 'attributes',
    text: 'attributes of 2,000 characters, and the ids of group and message, come with a message',
    async check(queues) {
      const queue = await queues.make()
      const endpoint = `https://buyer.example/${'%C3%A9'.repeat(330)}`
      await queue.send({ group: 'ann', id: 'm1', attributes: { endpoint, reason: 'none' } })
      const message = await queue.take()
      equal(message.MessageAttributes?.['endpoint']?.StringValue, endpoint)
      equal(message.MessageAttributes?.['reason']?.StringValue, 'none')
      equal(message.Attributes?.MessageGroupId, 'ann')
      equal(message.Attributes?.MessageDeduplicationId, 'm1')
    },
  },
  {
    name: 'ids',
    text: 'ids of groups and messages have up to 128 characters: letters, digits and punctuation',
    async check(queues) {
      const queue = await queues.make()
      const id = punctuation.padEnd(128, 'x')
      await queue.send({ group: id, id, body: 'body' })
      const { Attributes } = await queue.take()
      deepEqual([Attributes?.MessageGroupId, Attributes?.MessageDeduplicationId], [id, id])
    },
  },
  {
    name: 'long-poll',
    text: 'a receive that waits answers as soon as a message comes',
    async check(queues) {
      const queue = await queues.make()
      const waiting = queue.receive({ waitS: 20 })
      await pause(500)
      const sentMs = performance.now()
      await queue.send({ group: 'ann' })
      equal((await waiting).length, 1)
      ok(performance.now() - sentMs < 10_000, 'it waited on')
    },
  },
  {
    name: 'names',
    text: 'a queue is found by its name, made twice it is the same one, and one that is missing has a fault of its own',
    async check(queues) {
      const queue = await queues.make()
      equal((await queues.make({}, queue.name)).url, queue.url)
      equal(await queues.has(queue.name), true)
      equal(await queues.has(`no-${queue.name}`), false)
    },
  },
]
