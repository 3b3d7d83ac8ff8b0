/** The dialog in which a visitor registers, or a bidder accepts a sale's conditions. It is loaded when it is opened. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { AcceptConditions, requireAcceptance } from '../auction/accept-conditions.tsx'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { WaysIn } from './ways-in.tsx'

interface JoinDialogProps {
  readonly visit: SaleVisit | undefined
  /** Says what happens after this step. */
  readonly note: string | undefined
  readonly onClose: () => void
}

export function JoinDialog({ visit, note, onClose }: JoinDialogProps): JSX.Element {
  const { identity } = useApp()
  const sale = visit?.sale ?? undefined
  if (identity === undefined || visit === undefined || sale === undefined)
    return (
      <Dialog title={t`Register to bid`} onClose={onClose}>
        {note && <p class="standing">{note}</p>}
        <Register sale={sale} />
      </Dialog>
    )
  return (
    <Dialog title={sale.title} onClose={onClose}>
      {note && <p class="standing">{note}</p>}
      <Enter sale={sale} enter={() => visit.enter().then(onClose)} />
    </Dialog>
  )
}

function Register({ sale }: { readonly sale: SaleBody | undefined }): JSX.Element {
  const methods = useLive((http) => http.signInMethods())
  return (
    <Loaded from={methods}>
      {(offered) => <WaysIn methods={offered} sale={sale} next={location.hash || '#/'} />}
    </Loaded>
  )
}

function Enter({
  sale,
  enter,
}: {
  readonly sale: SaleBody
  readonly enter: () => Promise<void>
}): JSX.Element {
  const accepted = useSignal<number | undefined>(undefined)
  async function submit(): Promise<void> {
    requireAcceptance(sale, accepted.value)
    await enter()
  }
  return (
    <Form submit={t`Continue`} onSubmit={submit}>
      <AcceptConditions sale={sale} accepted={accepted} />
    </Form>
  )
}
