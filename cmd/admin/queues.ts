/**
 * `martillo create-queues` creates the notification queue and its dead-letter queue.
 *
 * It is for deployments whose processes lack the permission to create queues. An existing queue keeps its
 * settings, so the command is safe to repeat.
 * Source: docs/internals/spec.md NOTE23.
 */

import { loadConfig } from '../../lib/runtime/config.ts'
import { createQueues, notifierConfig } from '../../services/notifier/index.ts'
import { knownVariables } from '../roles.ts'
import { print, type Shell } from './shell.ts'

/** Rejects with ConfigError or QueueError. */
export async function makeQueues(options: { readonly json?: true }, shell: Shell): Promise<void> {
  const sections = { notifier: notifierConfig }
  const { notifier } = loadConfig(sections, { env: shell.io.env, known: await knownVariables() })
  const { url, deadLetterUrl } = await createQueues(notifier)
  const text = `${url}, with the dead-letter queue ${deadLetterUrl}`
  print(shell, options, { text, facts: { event: 'queues_made', url, deadLetterUrl } })
}
