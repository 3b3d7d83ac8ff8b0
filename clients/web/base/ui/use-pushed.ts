/** Hooks for data that a page reads once and the server then keeps up to date. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { TopicKind, TopicValues } from '../../../../protocol/socket/topics.ts'
import { onChange, Rereading } from '../rereading.ts'
import { useApp } from './app-context.ts'
import { type Load, useLoad } from './load.tsx'

/** A topic's latest value. Undefined until it arrives, and if it does not exist for this reader. */
export function usePushed<Kind extends TopicKind>(kind: Kind, id: string): TopicValues[Kind] | undefined {
  const { session } = useApp()
  const [value, setValue] = useState<TopicValues[Kind] | null>(null)
  useLayoutEffect(() => session.listen(kind, id, setValue), [kind, id])
  return value ?? undefined
}

interface Changes {
  /** The first read must wait for this, or it could miss a change. */
  ready: Promise<void>
  retry?: () => void
}

/**
 * Calls `reread` when a topic changes. Most pages need only `useReloaded`.
 *
 * Call this hook before `useLoad`, so that `ready` is set by the time that the first load waits for it.
 */
export function useChanges(kind: TopicKind, id: string, reread: () => Promise<unknown>): Changes {
  const { session } = useApp()
  const changes = useRef<Changes>({ ready: Promise.resolve() }).current
  useLayoutEffect(() => {
    const reading = new Rereading(reread)
    const { ready, stop } = onChange(session, kind, id, reading.request)
    changes.ready = ready
    changes.retry = reading.request
    return () => {
      stop()
      reading.stop()
    }
  }, [kind, id])
  return changes
}

/** Like `useLoad`, but loads again when a topic changes. A failed reload keeps the last data, and is retried. */
export function useReloaded<Data>(
  kind: TopicKind,
  id: string,
  load: () => Promise<Data>,
  inputs: readonly unknown[] = [],
): Load<Data> {
  const last = useRef<{ data?: Data; attempt?: Promise<Data> }>({}).current
  const changes = useChanges(kind, id, () => reload().then(() => last.attempt))
  const { data, error, reload }: Load<Data> = useLoad(() => {
    last.attempt = changes.ready.then(() => load())
    return last.attempt
  }, inputs)
  useLayoutEffect(() => void last.attempt?.catch(changes.retry), [kind, id])

  if (data !== undefined) last.data = data
  return { data: last.data, error: last.data === undefined ? error : undefined, reload }
}
