/**
 * A notification sink that accepts everything immediately. It records the messages in `texts` as JSON, so
 * that tests can search them for leaks.
 */
import type { NotificationSink } from '../engine/jobs/notification-sink.ts'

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
