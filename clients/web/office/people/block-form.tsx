/** Blocks a person, after showing what stays. Their bids and unpaid pledges can go too. Source: docs/internals/spec.md GUEST12. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import type { PreviewBody, PreviewItem } from '../../../../protocol/office/billing/previews.ts'
import { apiOf } from '../../../core/api/index.ts'
import { cancelPledge } from '../../../core/billing/giving.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { ActPreview, isPledge } from '../../staff/act-preview.tsx'

interface BlockProps {
  readonly bidderId: SubjectId
  /** `undefined`: all sales. */
  readonly saleId: SaleId | undefined
  /** Ticks both removals at first. */
  readonly removesAll?: boolean
  readonly block: (why: { readonly reason?: string }) => Promise<unknown>
  readonly onDone: () => unknown
  readonly children?: ComponentChildren
}

async function readPreview(
  http: HouseHttp,
  bidderId: SubjectId,
  saleId: SaleId | undefined,
): Promise<PreviewBody> {
  const api = apiOf(http)
  if (saleId !== undefined) return api.previewAct({ id: saleId, subject: bidderId, query: { act: 'block' } })
  return (await api.blockBidder({ body: { bidderId, dryRun: true } })).preview as PreviewBody
}

export function BlockForm({
  bidderId,
  block,
  children,
  onDone,
  removesAll = false,
  saleId,
}: BlockProps): JSX.Element {
  const { http } = useApp()
  const reason = useSignal('')
  const removesBids = useSignal(removesAll)
  const cancelsPledges = useSignal(removesAll)
  const loaded = useSnapshot(
    async () => ({ saleId, preview: await readPreview(http, bidderId, saleId) }),
    [bidderId, saleId],
  )
  // The list of the scope that was chosen before must not decide what goes.
  const shown = loaded.data?.saleId === saleId ? loaded.data?.preview : undefined
  const isRemoved = (item: PreviewItem): boolean =>
    item.isRemovable === true &&
    (isPledge(item) ? cancelsPledges.value : removesBids.value && saleId !== undefined)

  async function submit(): Promise<void> {
    const why = reason.value.trim() === '' ? {} : { reason: reason.value.trim() }
    const { items = [] } = cancelsPledges.value ? (shown ?? (await readPreview(http, bidderId, saleId))) : {}
    await block(why)
    if (saleId !== undefined && removesBids.value)
      await apiOf(http).removeSaleBids({ id: saleId, body: { bidderId, reason: t`Blocked`, ...why } })
    for (const { id = '', kind, saleId: pledgedIn = '' } of items.filter(isPledge).filter(isRemoved))
      await cancelPledge(http, pledgedIn, { id, kind: kind === 'order' ? 'item' : 'donation' })
    await onDone()
  }

  return (
    <Form submit={t`Block`} onSubmit={submit}>
      <p>{t`A blocked person cannot bid. What stays with them still counts, and is billed.`}</p>
      {children}
      {saleId !== undefined && (
        <Checkbox
          label={t`Also remove their bids on lots that have not ended. This cannot be undone.`}
          checked={removesBids}
        />
      )}
      {shown?.items.some((item) => item.isRemovable && isPledge(item)) && (
        <Checkbox label={t`Also cancel their unpaid pledges and orders.`} checked={cancelsPledges} />
      )}
      <Loaded from={loaded}>{({ preview }) => <ActPreview preview={preview} isRemoved={isRemoved} />}</Loaded>
      <TextField label={t`Reason`} name="reason" value={reason} optional />
    </Form>
  )
}
