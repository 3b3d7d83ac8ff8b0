/**
 * The buttons that act. Each is under the tap guard. A disabled `Button` takes the reason, and gives it on hover, to
 * screen readers, and when pressed.
 */
import type { ButtonHTMLAttributes, JSX } from 'preact'
import { useLotApp } from './app-context.ts'
import { type Stake, useTapGuard } from './use-tap-guard.ts'

/** A sentence that disables a control and says why. Without one, the control is enabled. */
export type WhyDisabled = string | false | undefined

interface GuardedProps extends Omit<ButtonHTMLAttributes, 'type' | 'disabled' | 'aria-disabled' | 'onClick'> {
  /** Name it if one press commits money. */
  readonly stake?: Stake | undefined
  /** A request is in flight. That needs no reason, because it ends by itself. */
  readonly isBusy?: boolean
}

interface ButtonProps extends GuardedProps {
  readonly whyDisabled?: WhyDisabled
  readonly onPress: (button: HTMLButtonElement) => void
}

export function Button({ whyDisabled, isBusy = false, stake, onPress, ...others }: ButtonProps): JSX.Element {
  const app = useLotApp()
  const guard = useTapGuard(stake)
  return (
    <button
      class="button"
      {...others}
      type="button"
      ref={guard.ref}
      data-held={guard.held}
      // `disabled` would drop the focus, and a phone has no other way to ask for the reason than a tap.
      aria-disabled={isBusy || Boolean(whyDisabled || guard.held)}
      title={whyDisabled || others.title}
      onClick={(event) => {
        if (whyDisabled) app.say(whyDisabled, 'plain')
        else if (!isBusy && guard.admit(event)) onPress(event.currentTarget)
      }}
    />
  )
}

/** Enter in a field clicks its form's submit button, so the guard covers that too. The form checks `isBusy` itself. */
export function SubmitButton({ isBusy = false, stake, ...others }: GuardedProps): JSX.Element {
  const guard = useTapGuard(stake)
  return (
    <button
      class="button button-primary"
      {...others}
      type="submit"
      ref={guard.ref}
      data-held={guard.held}
      aria-disabled={isBusy || guard.held !== undefined}
      onClick={(event) => {
        if (!guard.admit(event)) event.preventDefault()
      }}
    />
  )
}
