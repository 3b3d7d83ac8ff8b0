/** Keeps a sale's page in the office up to date. */
import { useEffect } from 'preact/hooks'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { useApp } from '../../base/ui/app-context.ts'

/**
 * Calls `reload` after the sale is edited or lots open or end, and with `followsBids` after a price changes. A large
 * catalogue is reloaded less often.
 */
export function useSaleChanges(
  { draft, id, lots }: SaleBody,
  reload: () => Promise<void>,
  followsBids: boolean,
): void {
  const { session } = useApp()
  useEffect(() => {
    if (draft) return
    let timer: number | undefined
    function reloadSoon(): void {
      timer ??= window.setTimeout(
        () => {
          timer = undefined
          // Open forms detect a colleague's edit by the versions that they were given.
          if (document.querySelector('dialog[open], .lot-grid') === null) void reload()
        },
        1_000 + 3 * lots,
      )
    }

    const stopEvents = session.follow(`sale/${id}`, (heard) => {
      // A lot may have changed between the loading of the catalogue and the start of this stream.
      if (heard.type === 'following') reloadSoon()
      if (heard.type === 'event' && ['sale_edited', 'lot_changed'].includes(heard.event.type)) reloadSoon()
    })
    // The first value counts too, because a bid may have arrived since the lots were read.
    const stopBids = followsBids ? session.listen('progress', id, reloadSoon) : undefined
    return () => {
      window.clearTimeout(timer)
      stopEvents()
      stopBids?.()
    }
  }, [draft, id])
}
