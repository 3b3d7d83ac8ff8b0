/** Shows and changes the organiser's own words in a sale's invitations. Source: docs/internals/spec.md GUEST11. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { language, t } from '../../base/text.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { WordingDialog } from '../letters/wording.tsx'
import '../letters/letters.css'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'

/** Renders nothing for staff who may not word letters. Their invitations still carry the saved words. */
export function InvitationWords({ sale }: { readonly sale: SaleBody }): JSX.Element | null {
  const address = { id: sale.id, kind: 'invitation' }
  const mayWord = sale.permissions?.includes('invoices.issue') ?? true
  const { data: letter } = useLive(
    async (http) => (mayWord ? await apiOf(http).showLetter({ ...address, query: { language } }) : undefined),
    [sale.id],
  )
  const isEditing = useSignal(false)
  const setEditing = (value: boolean) => async (): Promise<void> => {
    isEditing.value = value
  }
  if (letter === undefined) return null
  return (
    <div class="stack">
      {!letter.standard && (
        <figure class="letter-preview">
          <strong dir="auto">{letter.subject}</strong>
          <p dir="auto">{letter.text}</p>
        </figure>
      )}
      <div class="actions">
        <ActionButton
          label={letter.standard ? t`Add your own words` : t`Change your words`}
          onPress={setEditing(true)}
        />
      </div>
      {isEditing.value && (
        <WordingDialog
          title={t`Your words in the invitation`}
          hint={tGuests`Plain text, for every invitation to this sale. {name} and {sale} are filled in. The guest’s paddle, the times and their own link follow.`}
          address={address}
          letter={letter}
          onClose={setEditing(false)}
        />
      )}
    </div>
  )
}
