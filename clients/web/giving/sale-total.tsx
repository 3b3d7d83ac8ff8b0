/** What a sale has raised towards its goal, for the top of its page. */
import type { JSX } from 'preact'
import { useApp } from '../base/ui/app-context.ts'
import { useShared } from '../base/ui/use-shared.ts'
import { shareGiving } from './giving-feed.ts'
import { GoalBar } from './goal-bar.tsx'

/** Renders nothing without a goal. */
export function SaleTotal({ saleId }: { readonly saleId: string }): JSX.Element | null {
  const app = useApp()
  const feed = useShared(() => shareGiving(app, saleId), [saleId])
  const giving = feed.giving.value
  const raised = feed.raised.value
  if (giving === null || raised === undefined) return null
  return <GoalBar raised={raised} goal={giving.goal} currency={giving.currency} />
}
