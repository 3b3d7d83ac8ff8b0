/**
 * A queue for notifications that takes all of them at once.
 *
 * Invariant: what it took is in `texts` in order, as JSON, for tests that look for what must not be in there.
 */
import type { NotificationSink } from '../jobs/publisher.ts'

export function sinkInto(texts: string[]): NotificationSink {
  return {
    waitsForReceivers: false,
    webhooksOnly: false,
    publish(messages) {
      texts.push(...messages.map((message) => JSON.stringify(message)))
      return Promise.resolve()
    },
  }
}
