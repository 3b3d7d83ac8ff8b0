/** Lets an operator erase a person, after it has said what stays. */

import type { JSX } from 'preact'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { WhatStays } from '../../account/what-stays.tsx'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Form } from '../../base/ui/form.tsx'

interface EraseDialogProps {
  readonly id: SubjectId
  readonly name: string
  readonly onClose: () => void
}

export function EraseDialog({ id, name, onClose }: EraseDialogProps): JSX.Element {
  const app = useApp()
  async function erase(): Promise<void> {
    await app.http.removeBuyer(id)
    onClose()
    app.go(hashOf({ page: 'office', section: 'people' }))
    app.say(t`The account of ${name} is erased.`, 'good')
  }

  return (
    <Dialog title={t`Erase ${name}?`} onClose={onClose}>
      <p>{t`Their name, contact details and watch list are erased, and they get no more messages. This cannot be undone.`}</p>
      <WhatStays personId={id}>
        <Form submit={t`Erase permanently`} onSubmit={erase} />
      </WhatStays>
    </Dialog>
  )
}
