/** The button that can be disabled. It takes the reason, and gives it on hover, to screen readers, and when pressed. */
import type { ButtonHTMLAttributes, JSX } from 'preact'
import { useLotApp } from './app-context.ts'

/** A sentence that disables a control and says why. Without one, the control is enabled. */
export type WhyDisabled = string | false | undefined

interface ButtonProps extends Omit<ButtonHTMLAttributes, 'type' | 'disabled' | 'aria-disabled' | 'onClick'> {
  readonly whyDisabled?: WhyDisabled
  /** A request is in flight. That needs no reason, because it ends by itself. */
  readonly isBusy?: boolean
  readonly onPress: (button: HTMLButtonElement) => void
}

export function Button({ whyDisabled, isBusy = false, onPress, ...others }: ButtonProps): JSX.Element {
  const app = useLotApp()
  return (
    <button
      class="button"
      {...others}
      type="button"
      // `disabled` would drop the focus, and a phone has no other way to ask for the reason than a tap.
      aria-disabled={isBusy || Boolean(whyDisabled)}
      title={whyDisabled || others.title}
      onClick={({ currentTarget }) => {
        if (whyDisabled) app.say(whyDisabled, 'plain')
        else if (!isBusy) onPress(currentTarget)
      }}
    />
  )
}
