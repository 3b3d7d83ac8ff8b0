/**
 * Records what one run of a live read depends on.
 *
 * Every read through `call.cluster` is recorded, so most handlers need nothing from this file. A handler that uses a cache,
 * the clock or this server's memory says so with the functions below, which do nothing outside a live read.
 * Source: docs/internals/spec.md FRESH2.
 */
import { type Cluster, type Key, keys, type Read } from '../../state-cluster/engine.ts'

export class Dependencies {
  readonly keys = new Set<Key>([keys.everything])
  /** Each returns whether a value in this server's memory has changed since the run. */
  readonly checks: (() => boolean)[] = []
  validForMs = Number.POSITIVE_INFINITY

  expireAfter(ms: number): void {
    this.validForMs = Math.min(this.validForMs, ms)
  }

  /** Returns a cluster whose reads add to these dependencies. `cluster` must be a plain object, as those of `ReadQueue` are. */
  record(cluster: Cluster): Cluster {
    const read: Cluster['read'] = async (wanted, args) =>
      this.#note(wanted, args, await cluster.read(wanted, args))
    return Object.assign({}, cluster, { read, dependencies: this })
  }

  #note<Args, Answer>(read: Read<Args, Answer>, args: Args, answer: Answer): Answer {
    for (const key of read.dependsOn(args, answer)) this.keys.add(key)
    this.expireAfter(read.validForMs?.(args, answer) ?? Number.POSITIVE_INFINITY)

    const fieldKeys = read.fieldKeys?.(args)
    if (fieldKeys === undefined || answer === undefined) return answer

    const handler: ProxyHandler<object> = {
      get: (target, field) => {
        if (Object.hasOwn(fieldKeys, field)) this.keys.add(fieldKeys[field as string] as Key)
        return Reflect.get(target, field)
      },
    }
    const watchFields = (item: unknown): unknown => new Proxy(item as object, handler)
    return (Array.isArray(answer) ? answer.map(watchFields) : watchFields(answer)) as Answer
  }
}

/** A `Call`, or anything else that has its cluster. */
export interface Caller {
  readonly cluster: Pick<Cluster, 'read'> & { readonly dependencies?: Dependencies }
}

/** For data that did not come through the caller's cluster, such as that of a cache. */
export function dependOnKeys({ cluster }: Caller, used: readonly Key[]): void {
  for (const key of used) cluster.dependencies?.keys.add(key)
}

/** Call after the reads, if the response shows only the part of `wide` that `narrow` stands for. */
export function narrowKey({ cluster: { dependencies } }: Caller, wide: Key, narrow: Key): void {
  if (dependencies?.keys.delete(wide)) dependencies.keys.add(narrow)
}

/** For a response that time alone can change. */
export function expireAfter({ cluster }: Caller, ms: number): void {
  cluster.dependencies?.expireAfter(ms)
}

/** Every time zone's midnight falls on a quarter of an hour. */
const quarterHourMs = 15 * 60_000

/** Returns `nowMs`, for a response that depends only on the date. */
export function dependOnDate(caller: Caller, nowMs: number): number {
  expireAfter(caller, quarterHourMs - (nowMs % quarterHourMs))
  return nowMs
}

/** Returns a value from this server's memory. The live read runs again once `read` returns another. */
export function dependOnValue<Value>({ cluster }: Caller, read: () => Value): Value {
  const value = read()
  cluster.dependencies?.checks.push(() => read() !== value)
  return value
}
