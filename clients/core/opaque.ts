/**
 * The base of each class whose objects an application holds.
 *
 * Vue's `ref` wraps ordinary objects in a proxy, through which private fields cannot be read. It leaves an object with a
 * tag of its own alone, as it does a `Date` or a `WebSocket`.
 */
export class Opaque {
  get [Symbol.toStringTag](): string {
    return 'Martillo'
  }
}
