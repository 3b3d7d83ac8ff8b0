/** The clerk's entry field and buttons. A button presses its key, and no button moves when the lot changes. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { announcementLengthMax } from '../../../protocol/limits.ts'
import { apiOf } from '../../core/api/index.ts'
import { isEnded } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { findSection } from '../auction/sale-words.ts'
import { labelBid, shortBidMoney, unitMoney } from '../base/bid-money.ts'
import { shortMoney } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Button, type WhyDisabled } from '../base/ui/button.tsx'
import { describeTypedPrice } from '../base/ui/lot-price-field.tsx'
import { useLive } from '../base/ui/use-live.ts'
import type { Stake } from '../base/ui/use-tap-guard.ts'
import { sentences } from '../base/words.ts'
import { type DeskAct, findLowerAsk, keyOfAct, listActs, lotToOpen } from '../staff/desk-model.ts'
import { describeHammer, explainRefusal, explainUnavailable, warnIfFinal } from '../staff/desk-words.ts'
import { useMay } from '../staff/permissions.tsx'
import { useRecovery } from '../staff/recovery.tsx'
import type { Rostrum } from '../staff/rostrum.ts'
import type { Clerk, Prompt } from './clerk.ts'
import { fieldIds } from './shortcuts.tsx'

const lookupDelayMs = 150

interface ControlsProps {
  readonly saleId: SaleId
  readonly rostrum: Rostrum
  readonly clerk: Clerk
  readonly lot: AuctionView
  readonly leader: string | undefined
  readonly reserve: number | undefined
}

const liveActs = ['room', 'telephone', 'ask', 'less', 'warn', 'undo', 'hammer', 'pass', 'open'] as const
const timedActs = ['room', 'ask', 'warn', 'undo', 'extend', 'pause', 'hammer', 'open'] as const
/** These need the permission `bids.enter`. */
const bidActs: readonly DeskAct[] = ['room', 'telephone', 'ask', 'less', 'undo']

function KeyButton(props: {
  readonly clerk: Clerk
  readonly keyName: string
  readonly label: string
  readonly class?: string
  readonly whyDisabled?: WhyDisabled
  readonly stake?: Stake
}): JSX.Element {
  const { clerk, keyName, label } = props
  return (
    <Button
      class={`button ${props.class ?? ''}`}
      whyDisabled={props.whyDisabled}
      stake={props.stake}
      aria-keyshortcuts={keyName}
      onPress={() => clerk.press(keyName)}
    >
      <span>{label}</span>
      <span class="desk-key" aria-hidden="true">
        {spellKeys([keyName])}
      </span>
    </Button>
  )
}

export function Controls(props: ControlsProps): JSX.Element {
  const { rostrum, clerk, lot, leader } = props
  const next = lotToOpen(rostrum.lots, lot)
  const available = listActs(lot, next, clerk.held.value === lot.id)
  const lower = available.includes('less') ? findLowerAsk(lot) : undefined
  const labels: Record<DeskAct, string> = {
    room: t`Room bid`,
    telephone: t`Telephone bid`,
    ask: t`Ask for…`,
    less: lower === undefined ? t`Ask for less` : t`Ask for ${unitMoney(lower, lot, shortMoney)}`,
    warn: t`Fair warning`,
    undo: isEnded(lot) ? t`Reopen lot ${numberOf(lot)}` : t`Retract the last bid`,
    hammer: describeHammer(lot, leader),
    pass: t`Pass`,
    open: next === undefined ? t`Next lot` : t`Open lot ${numberOf(next)}`,
    extend: t`Add 1 minute`,
    pause: t`Pause`,
    resume: t`Resume`,
  }
  const entersBids = useMay()('bids.enter')
  const acts = (lot.live ? liveActs : timedActs)
    .filter((act) => entersBids || !bidActs.includes(act))
    .map((act) => (keyOfAct[act] === keyOfAct.resume && available.includes('resume') ? 'resume' : act))
  // `Clerk` itself stops a room bid that crosses another, so a run of bids never waits.
  const findStake = (act: DeskAct): Stake => ({
    subject: act === 'hammer' || act === 'undo' ? `${lot.id} ${lot.highBidder} ${lot.price}` : lot.id,
    isChosen: clerk.hasForeseen(lot),
  })
  const primary = available.includes('hammer') ? 'hammer' : available.includes('open') ? 'open' : undefined
  return (
    <>
      <Entry {...props} />
      <fieldset class="desk-acts" aria-label={t`Lot controls`}>
        {acts.map((act) => (
          <KeyButton
            key={act}
            clerk={clerk}
            keyName={keyOfAct[act]}
            label={labels[act]}
            class={`desk-${act} ${act === primary ? 'button-primary' : ''}`}
            whyDisabled={!available.includes(act) && explainUnavailable(keyOfAct[act], lot)}
            stake={findStake(act)}
          />
        ))}
      </fieldset>
      {available.includes('hammer') && lot.format !== 'english' && (
        <p class="hint">{warnIfFinal(`${labels.hammer}.`, lot)}</p>
      )}
    </>
  )
}

function labelEntry(lot: AuctionView, prompt: Prompt | undefined): string {
  if (prompt === undefined) return lot.live ? t`Amount or paddle` : t`Paddle or amount`
  if (prompt.kind === 'ask') return labelBid(t`Amount to ask for`, lot)
  if (prompt.kind === 'bidder') return t`Paddle that bids ${shortBidMoney(prompt.amount, lot)}`
  return t`Buyer’s paddle at ${shortBidMoney(prompt.lot.price ?? 0, lot)}`
}

const keySigns: Readonly<Record<string, string>> = { Enter: '↵', Backspace: '⌫', Escape: 'Esc' }
const spellKeys = (keys: readonly string[]): string =>
  keys.map((key) => keySigns[key] ?? key.toUpperCase()).join(' ')

function Entry({ saleId, rostrum, clerk, lot, reserve }: ControlsProps): JSX.Element {
  const input = useRef<HTMLInputElement>(null)
  const prompt = clerk.prompt.value
  const dropped = clerk.dropped.value
  const queue = clerk.queue.value
  const entry = clerk.entry.value
  useLayoutEffect(() => void (prompt && input.current?.focus()), [prompt?.kind])
  const paddle =
    prompt?.kind === 'reserve' ? String(prompt.paddle ?? '') : prompt?.kind === 'ask' ? '' : entry
  const holder = useHolder(saleId, paddle, lot.currency, prompt !== undefined || !lot.live)
  const isReconnecting = useRecovery(saleId) !== null && !findSection(rostrum.sale, lot.section)?.roomOnly
  const short = (amount: number | null): string => shortBidMoney(amount ?? 0, lot)
  // The form still reports problems to staff who enter no bids.
  const isHidden = !useMay()('bids.enter') && prompt === undefined
  return (
    <form
      class="desk-entry"
      data-asks={prompt !== undefined}
      data-sending={queue.length > 0}
      data-stopped={dropped.length > 0}
      onSubmit={(event) => {
        event.preventDefault()
        clerk.press('Enter')
      }}
    >
      <label class="desk-label" for={fieldIds.entry} hidden={isHidden}>
        {labelEntry(lot, prompt)}
      </label>
      <input
        id={fieldIds.entry}
        ref={input}
        hidden={isHidden}
        inputMode="decimal"
        autocomplete="off"
        aria-describedby="desk-note"
        value={entry}
        placeholder={prompt?.kind === 'reserve' ? paddle : ''}
        onInput={(event) => clerk.type(event.currentTarget.value)}
      />
      <div id="desk-note" class="desk-note">
        <p class="desk-problem" role="alert">
          {isReconnecting && `${sentences.bidders_reconnecting} `}
          {clerk.problem.value}
          {dropped.length > 0 && ` ${t`Not applied: ${spellKeys(dropped.slice(0, 24))}`}`}
          {prompt?.kind === 'reserve' &&
            (reserve === undefined
              ? t`${short(prompt.lot.price)} is below the reserve.`
              : t`${short(prompt.lot.price)} is below the reserve of ${short(reserve)}.`)}
        </p>
        <p role="status">
          <bdi>{holder}</bdi>
          {prompt?.kind === 'ask' && describeTypedPrice(entry, lot, 'each')}
        </p>
        {clerk.held.value === lot.id && <p class="hint">{t`Online bids are held. Escape releases them.`}</p>}
        {queue.length > 1 && <p class="hint">{t`Sending: ${spellKeys(queue.slice(0, 24))}`}</p>}
      </div>
      <div class="actions">
        {prompt?.kind === 'reserve' ? (
          <KeyButton clerk={clerk} keyName="y" label={t`Sell below the reserve`} />
        ) : (
          (prompt !== undefined || entry !== '') && <button type="submit" class="button">{t`Enter`}</button>
        )}
        {dropped.length > 0 && <KeyButton clerk={clerk} keyName="Escape" label={t`Continue`} />}
        {prompt !== undefined && (
          <KeyButton clerk={clerk} keyName="Escape" label={t`Cancel`} class="button-quiet" />
        )}
      </div>
    </form>
  )
}

/** Describes the holder of a typed paddle number. `isPaddle` is false while the number may still be an amount. */
function useHolder(saleId: SaleId, text: string, currency: string, isPaddle: boolean): string {
  const latest = useRef(text)
  latest.current = text
  const found = useLive(
    async (http) => {
      if (!/^[1-9]\d{0,6}$/.test(text)) return undefined
      await new Promise((resolve) => setTimeout(resolve, lookupDelayMs))
      if (latest.current !== text) return undefined
      const [holder] = (
        await apiOf(http).listPaddles({ id: saleId, query: { after: Number(text) - 1, limit: 1 } })
      ).paddles
      return { text, holder: holder?.paddle === Number(text) ? holder : undefined }
    },
    [text],
  ).data
  if (found?.text !== text) return ''
  if (found.holder === undefined) return isPaddle ? t`There is no paddle ${text}.` : ''
  const { bidderId, exposure, limit, name = bidderId, status } = found.holder
  const who = `${t`Paddle ${text}`}: ${name}`
  if (status !== 'approved') return t`${who}, not approved to bid`
  return limit === undefined
    ? who
    : t`${who}, ${shortMoney(Math.max(0, limit - exposure), currency)} of the limit left`
}

export function AnnounceForm({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const app = useApp()
  const text = useSignal('')
  async function announce(): Promise<void> {
    const said = text.value.trim()
    if (said === '') return
    text.value = ''
    // The shortcuts work again once the focus has left the field.
    document.getElementById(fieldIds.entry)?.focus()
    try {
      await apiOf(app.http).announce({ id: lot.id, body: { text: said } })
    } catch (error) {
      text.value ||= said
      app.say(explainRefusal(error), 'bad')
    }
  }
  return (
    <form
      class="field-row"
      onSubmit={(event) => {
        event.preventDefault()
        void announce()
      }}
    >
      <input
        id={fieldIds.announcement}
        aria-label={t`Announcement`}
        placeholder={t`Announcement`}
        autocomplete="off"
        maxLength={announcementLengthMax}
        value={text.value}
        onInput={(event) => (text.value = event.currentTarget.value)}
      />
      <button type="submit" class="button">{t`Announce`}</button>
    </form>
  )
}
