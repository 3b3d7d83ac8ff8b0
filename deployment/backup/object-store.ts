/** The interface of the place where a continuous backup goes. */
import type { Bytes } from './streams.ts'

/** Keys are paths with `/`, relative to the store's location. */
export interface ObjectStore {
  /** Whether reading may cost money, so that a check reads each object only once. */
  readonly isMetered: boolean
  /** The object appears whole or not at all, and is durable when this resolves. */
  put(key: string, body: Bytes, signal: AbortSignal): Promise<void>
  /** Resolves with `undefined` if there is no such object. */
  get(key: string, signal: AbortSignal): Promise<Bytes | undefined>
  /** The sorted names of the objects and folders directly in a folder; with `after`, only those that sort after it. */
  list(folder: string, signal: AbortSignal, after?: string): Promise<readonly string[]>
  remove(key: string, signal: AbortSignal): Promise<void>
}
