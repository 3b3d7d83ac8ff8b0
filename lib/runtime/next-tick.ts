/**
 * Keeps `process.nextTick` fast, which Node calls for every read and write of a socket.
 *
 * Node describes each tick with an object literal that has computed keys. If a full garbage collection finds no such
 * object alive, V8 drops its hidden class, and from then on builds the literal on a slow path. One live object
 * prevents that.
 */
import { executionAsyncResource } from 'node:async_hooks'

const pinned: object[] = []

/** Call once, at startup. It affects only speed. */
export function keepNextTickFast(): void {
  process.nextTick(() => pinned.push(executionAsyncResource()))
}
