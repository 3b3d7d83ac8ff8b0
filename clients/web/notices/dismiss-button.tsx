/** The cross that closes a notice. `about` names the notice for a screen reader. */
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { Icon } from '../base/ui/icon.tsx'

export function DismissButton({
  about,
  onPress,
}: {
  readonly about: string
  readonly onPress: () => void
}): JSX.Element {
  return (
    <button
      type="button"
      class="button button-quiet notice-dismiss"
      aria-label={t`Dismiss: ${about}`}
      onClick={onPress}
    >
      <Icon name="close" />
    </button>
  )
}
