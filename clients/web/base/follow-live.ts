import type { LiveLoad, LiveQueryOptions } from '../../core/index.ts'
import { type LotApp, sentenceFor } from './app.ts'

/** Like `useLive`, for data that outlives a component. Calls `show` with each new result, until the returned function is called. */
export function followLive<Data>(
  { live }: Pick<LotApp, 'live'>,
  load: LiveLoad<Data>,
  show: (data: Data) => void,
  options: LiveQueryOptions = { waitsForSocket: true },
): () => void {
  const query = live.query(load, options)
  let shown: Data | undefined
  return query.subscribe(() => {
    const { data, error } = query.getSnapshot()
    // The masthead reports a read that fails. `sentenceFor` rethrows programming errors.
    if (error !== undefined) sentenceFor(error)
    if (data === undefined || data === shown) return
    shown = data
    show(data)
  })
}
