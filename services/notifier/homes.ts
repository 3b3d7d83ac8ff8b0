/**
 * A deployment keeps its notifications either in a queue or in its data folder, never in both.
 * Source: docs/internals/spec.md NOTE3, NOTE9.
 */
import { join } from 'node:path'
import type { NotifierConfig } from './config.ts'

/** `NotifierConfig` with a queue. */
export type QueueConfig = NotifierConfig & { readonly sqsQueueUrl: string }

export function hasQueue(config: NotifierConfig): config is QueueConfig {
  return config.sqsQueueUrl !== undefined
}

/** The dead-letter file of a deployment without a queue. */
export const deadLettersIn = (dataFolder: string): string => join(dataFolder, 'dead-letters.jsonl')
