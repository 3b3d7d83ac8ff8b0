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

/** Like `useLoad`, but loads again when a topic changes. A failed reload keeps the last data, and is retried. */
export function useReloaded<Data>(
  kind: TopicKind,
  id: string,
  load: () => Promise<Data>,
  inputs: readonly unknown[] = [],
): Load<Data> {
  const { session } = useApp()
  const last = useRef<{ data?: Data; attempt?: Promise<Data> }>({}).current
  const { data, error, reload } = useLoad(() => {
    last.attempt = load()
    return last.attempt
  }, inputs)
  if (data !== undefined) last.data = data
  useLayoutEffect(() => {
    const reading = new Rereading(() => reload().then(() => last.attempt))
    last.attempt?.catch(reading.request)
    const stop = onChange(session, kind, id, reading.request)
    return () => {
      stop()
      reading.stop()
    }
  }, [kind, id])
  return { data: last.data, error: last.data === undefined ? error : undefined, reload }
}
