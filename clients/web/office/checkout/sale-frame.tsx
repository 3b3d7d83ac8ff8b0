/** The heading and tabs around a sale's pages in the office. They also work after the sale has been removed. */
import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { useLoad } from '../../base/ui/load.tsx'
import { PageHead, SaleTabs } from '../../staff/parts.tsx'

const titles = {
  checkout: t`Checkout`,
  invoices: t`Invoices`,
  letters: t`Letters`,
  giving: t`Giving`,
  print: t`Print`,
  jobs: t`Jobs`,
  history: t`History`,
}

interface SaleFrameProps {
  readonly saleId: string
  readonly current: keyof typeof titles
  readonly actions?: ComponentChildren
  readonly children: ComponentChildren
}

export function SaleFrame({ saleId, current, actions, children }: SaleFrameProps): JSX.Element {
  const { http } = useApp()
  const sale = useLoad(() => http.sale(saleId as SaleId))
  return (
    <>
      <PageHead title={sale.data?.title ?? titles[current]}>{actions}</PageHead>
      <SaleTabs id={saleId} current={current} />
      {children}
    </>
  )
}
