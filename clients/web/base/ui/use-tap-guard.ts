/** Puts a button under the tap guard. `Button` and `SubmitButton` do so, and pages only name their `stake`. */
import { useSignal } from '@preact/signals'
import type { RefObject } from 'preact'
import { useContext, useLayoutEffect, useRef } from 'preact/hooks'
import { t } from '../text.ts'
import { AppContext } from './app-context.ts'
import { type GuardedControl, holdMs, isTyping, noteTap, watchControl } from './tap-guard.ts'

/** What a press commits money to. The button is held when the subject changes or the amount rises. */
export interface Stake {
  /** Identifies the lot, person or record. */
  readonly subject: unknown
  /** Negate an amount that gets worse as it falls. */
  readonly amount?: number | undefined
  /** The reader chose this subject and amount, so their change is no surprise. */
  readonly isChosen?: boolean
  /** The button appears unasked, so it starts held. */
  readonly isSudden?: boolean
}

type Reason = 'moved' | 'relabelled' | 'subject' | 'amount'

interface Hold {
  readonly reason: Reason
}

function describe({ reason }: Hold): string {
  if (reason === 'amount') return t`The amount just changed, so nothing was sent. Check it and tap again.`
  if (reason === 'moved') return t`This button just moved, so nothing was sent. Check it and tap again.`
  return t`This button just changed, so nothing was sent. Check it and tap again.`
}

function compareStakes(before: Stake | undefined, now: Stake): Hold | undefined {
  if (before === undefined) return now.isSudden ? { reason: 'subject' } : undefined
  if (before.subject !== now.subject) return { reason: 'subject' }
  const isWorse = now.amount !== undefined && (before.amount === undefined || now.amount > before.amount)
  return isWorse && !isTyping() ? { reason: 'amount' } : undefined
}

/** Returns `hold` until it has lasted its time. */
function useUntilLapsed(hold: Hold | undefined): Hold | undefined {
  const lapsed = useSignal<Hold | undefined>(undefined)
  useLayoutEffect(() => {
    if (hold === undefined) return
    const lapse = (): void => {
      lapsed.value = hold
    }
    // The time counts from the frame that shows the change, which a slow phone draws late.
    let timer = 0
    const frame = requestAnimationFrame(() => {
      timer = window.setTimeout(lapse, holdMs)
    })
    return () => {
      cancelAnimationFrame(frame)
      window.clearTimeout(timer)
    }
  }, [hold])
  return lapsed.value === hold ? undefined : hold
}

/** The hold starts in the render that shows the new stake, so that no press can fall between them. */
function useStakeHold(stake: Stake | undefined): Hold | undefined {
  const before = useRef<Stake | undefined>(undefined)
  const hold = useRef<Hold | undefined>(undefined)
  hold.current = stake && !stake.isChosen ? (compareStakes(before.current, stake) ?? hold.current) : undefined
  before.current = stake
  return useUntilLapsed(hold.current)
}

interface TapGuard {
  readonly ref: RefObject<HTMLButtonElement | null>
  /** Why the button is held, if it is. */
  readonly held: Reason | undefined
  /** Whether a click counts. If it does not, the reader is told why. */
  admit(event: MouseEvent): boolean
}

export function useTapGuard(stake: Stake | undefined): TapGuard {
  const app = useContext(AppContext)
  const ref = useRef<HTMLButtonElement>(null)
  const control = useRef<GuardedControl | undefined>(undefined)
  const pressedAtMs = useRef(Number.NEGATIVE_INFINITY)
  const lastMove = useSignal<Hold | undefined>(undefined)
  const moveHold = useUntilLapsed(lastMove.value)
  const stakeHold = useStakeHold(stake)
  const latest = useRef({ stake, hold: moveHold })
  latest.current = { stake, hold: stakeHold ?? moveHold }

  function explain(): void {
    const { hold } = latest.current
    // After the first half of a double tap, "nothing was sent" would be false.
    if (hold && performance.now() - pressedAtMs.current > holdMs) app?.say(describe(hold), 'bad')
  }

  useLayoutEffect(() => {
    if (ref.current === null) return
    control.current = {
      element: ref.current,
      hasStake: () => latest.current.stake !== undefined,
      isHeld: () => latest.current.hold !== undefined,
      hold(reason) {
        latest.current.hold = { reason }
        lastMove.value = latest.current.hold
      },
      explain,
    }
    watchControl(control.current)
  }, [])

  function admit(event: MouseEvent): boolean {
    // A key goes to the focus, wherever on the screen that is.
    const isKey = event.isTrusted && event.detail === 0
    if (!isKey && control.current) noteTap(control.current, event)
    const isHeld = (isKey ? stakeHold : latest.current.hold) !== undefined
    if (isHeld) explain()
    else pressedAtMs.current = performance.now()
    return !isHeld
  }

  return { ref, held: latest.current.hold?.reason, admit }
}
