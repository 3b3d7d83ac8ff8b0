/**
 * The buttons that watch and share an auction, and the number of people who are watching it.
 *
 * The shared address is the one with a link preview. Source: docs/internals/spec.md PAGE1, PAGE12.
 */

import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isEnded } from '../../core/index.ts'
import { shareWatchList } from '../auction/account-watch-list.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { CopyLink } from '../base/ui/copy-link.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { useShared } from '../base/ui/use-shared.ts'
import type { LotFeed } from './lot-feed.ts'
import { followWatchers } from './watcher-count.ts'

export function LotActions({
  auction,
  feed,
}: {
  readonly auction: AuctionView
  readonly feed: LotFeed
}): JSX.Element {
  return (
    <div class="lot-actions">
      <WatchButton id={auction.id} />
      <CopyLink path={`share/${auction.id}`} />
      {auction.format === 'english' && !isEnded(auction) && <Watchers feed={feed} />}
    </div>
  )
}

function WatchButton({ id }: { readonly id: AuctionId }): JSX.Element {
  const app = useApp()
  const list = useShared(() => shareWatchList(app))
  return (
    <button
      type="button"
      class="button button-quiet"
      aria-pressed={list.ids.value.includes(id)}
      onClick={() => list.toggle(id)}
    >
      <Icon name="star" />
      {t`Watch`}
    </button>
  )
}

function Watchers({ feed }: { readonly feed: LotFeed }): JSX.Element {
  useLayoutEffect(() => followWatchers(feed), [feed])
  const count = feed.watchers.value ?? 0
  return <span class="hint">{count > 1 && t`${count} watching`}</span>
}
