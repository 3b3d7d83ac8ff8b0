/**
 * `martillo create-queues`: makes the queue of notifications and its dead-letter queue.
 * Where the processes themselves may not make queues, this runs once, with rights of its own.
 * Invariant: a queue that exists keeps its settings, so the command may be repeated. Source: docs/reference/spec.md NOTE23.
 */

import { loadConfig } from '../../lib/runtime/config.ts'
import { createQueues, notifierConfig } from '../../services/notifier/index.ts'
import { knownVariables } from '../wiring/table.ts'
import { print, type Shell } from './shell.ts'

/** Rejects with ConfigError or QueueError. */
export async function makeQueues(options: { readonly json?: true }, shell: Shell): Promise<void> {
  const sections = { notifier: notifierConfig }
  const { notifier } = loadConfig(sections, { env: shell.io.env, known: await knownVariables() })
  const { url, deadLetterUrl } = await createQueues(notifier)
  const text = `${url}, with the dead-letter queue ${deadLetterUrl}`
  print(shell, options, { text, facts: { event: 'queues_made', url, deadLetterUrl } })
}
