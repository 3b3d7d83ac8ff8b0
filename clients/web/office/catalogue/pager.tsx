/** Splits a long list of lots into pages, so that a large catalogue stays quick. */
import type { JSX } from 'preact'
import { t } from '../../base/text.ts'
import { Button } from '../../base/ui/button.tsx'
import type { Bound } from '../../base/ui/form.tsx'

export const pageSize = 50

/** A list that has become shorter may no longer have the wanted page. */
const limitPage = (page: number, count: number): number =>
  Math.max(0, Math.min(page, Math.ceil(count / pageSize) - 1))

export function takePage<Row>(rows: readonly Row[], page: number): readonly Row[] {
  const first = limitPage(page, rows.length) * pageSize
  return rows.slice(first, first + pageSize)
}

export function Pager({
  page,
  count,
}: {
  readonly page: Bound<number>
  readonly count: number
}): JSX.Element | null {
  if (count <= pageSize) return null
  const current = limitPage(page.value, count)
  const turn = (label: string, target: number): JSX.Element => (
    <Button
      class="button button-small"
      whyDisabled={
        limitPage(target, count) !== target &&
        (target < current ? t`This is the first page.` : t`This is the last page.`)
      }
      onPress={(button) => {
        page.value = target
        button.closest('.stack')?.scrollIntoView()
      }}
    >
      {label}
    </Button>
  )
  return (
    <div class="actions">
      {turn(t`Previous page`, current - 1)}
      {turn(t`Next page`, current + 1)}
      <span
        class="hint"
        role="status"
      >{t`${current * pageSize + 1} to ${Math.min(count, (current + 1) * pageSize)} of ${count}`}</span>
    </div>
  )
}
