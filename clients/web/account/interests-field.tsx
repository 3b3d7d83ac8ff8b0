/** The field for a buyer's interests. It offers the tags of public lots, and shows what each interest matches now. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { interestsMax, tagLengthMax } from '../../../protocol/limits.ts'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { FieldError, TextField } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useSettled } from '../base/ui/use-settled.ts'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { tagsOf } from '../base/words.ts'
import { MatchFacts } from './matches.tsx'

const tagsOffered = 12
const matchesCounted = 10
const matchesShown = 3

/**
 * A first interest also asks for alerts. Later changes leave that switch alone. Throws `FieldError` for the field named `interests`.
 */
export function readInterests(
  text: string,
  saved: readonly string[] = [],
): {
  readonly interests: string[]
  readonly interestNotices?: true
} {
  const interests = tagsOf(text)
  if (interests.length > interestsMax)
    throw new FieldError('interests', t`Use up to ${interestsMax} interests.`)
  if (interests.some((interest) => interest.length > tagLengthMax))
    throw new FieldError('interests', t`Each interest can have up to ${tagLengthMax} characters.`)

  const isFirst = saved.length === 0 && interests.length > 0
  return { interests, ...(isFirst && { interestNotices: true }) }
}

interface InterestsFieldProps {
  /** The interests, separated by commas. */
  readonly text: Signal<string>
  /** The field is in a closed disclosure, so it reads nothing yet. */
  readonly isHidden?: boolean
}

export function InterestsField({ text, isHidden }: InterestsFieldProps): JSX.Element {
  // Each preview is a search, and most readers of this page came for something else.
  const isInUse = useSignal(false)
  const beginUse = (): void => {
    isInUse.value = true
  }

  const hint = t`Words to find in a lot’s title or tags, separated by commas. Matching auctions appear on your account page.`
  return (
    <div class="interests" onFocusIn={beginUse}>
      <TextField label={t`Interests`} name="interests" value={text} optional hint={hint} />
      {!isHidden && <OfferedTags text={text} onPress={beginUse} />}
      {!isHidden && isInUse.value && <Previews text={text.value} />}
    </div>
  )
}

function OfferedTags({
  text,
  onPress,
}: Pick<InterestsFieldProps, 'text'> & { readonly onPress: () => void }): JSX.Element | null {
  const { data } = useLive((http) => callRoute(http, 'GET /auctions', { query: { tags: 'true', limit: 1 } }))
  // A comma would split the tag into two interests.
  const names = (data?.tags ?? []).map(({ name }) => tagsOf(name).join(' '))
  const offered = tagsOf(names.join(',')).slice(0, tagsOffered)
  const chosen = tagsOf(text.value)

  function toggle(tag: string): void {
    const others = chosen.filter((interest) => interest !== tag)
    text.value = (chosen.includes(tag) ? others : [...others, tag]).join(', ')
    onPress()
  }

  if (offered.length === 0) return null
  return (
    <ul class="offered-tags" aria-label={t`Tags of current lots`}>
      {offered.sort().map((tag) => (
        <li key={tag}>
          <button
            type="button"
            class="button"
            aria-pressed={chosen.includes(tag)}
            onClick={() => toggle(tag)}
          >
            <bdi>{tag}</bdi>
          </button>
        </li>
      ))}
    </ul>
  )
}

/** Counts the matches of every interest, and shows some of the last one's, which is usually the one being typed. */
function Previews({ text }: { readonly text: string }): JSX.Element {
  const interests = tagsOf(useSettled(text))
    .filter((interest) => interest.length <= tagLengthMax)
    .slice(0, interestsMax)
  return (
    <ul class="interest-previews" aria-label={t`Current matches`}>
      {interests.map((interest) => (
        <Preview key={interest} interest={interest} showsLots={interest === interests.at(-1)} />
      ))}
    </ul>
  )
}

function describeCount(count: number): string {
  if (count === 0) return t`No lot matches now.`
  if (count === 1) return t`1 lot matches now.`
  return count > matchesCounted ? t`More than ${matchesCounted} lots match now.` : t`${count} lots match now.`
}

function Preview({
  interest,
  showsLots,
}: {
  readonly interest: string
  readonly showsLots: boolean
}): JSX.Element {
  const { data, error } = useLive(
    (http) =>
      callRoute(http, 'GET /auctions', { query: { interest, item: 'picture', limit: matchesCounted + 1 } }),
    [interest],
  )
  const shown = showsLots ? (data?.auctions.slice(0, matchesShown) ?? []) : []
  return (
    <li>
      <p class="hint" role="status">
        <bdi>{interest}</bdi>
        {`: ${data === undefined ? (error ?? t`Loading…`) : describeCount(data.auctions.length)}`}
      </p>
      {shown.map((lot) => (
        <PreviewedLot key={lot.id} lot={lot} />
      ))}
    </li>
  )
}

/** It is no link, because leaving the page would lose what the reader has typed. */
function PreviewedLot({ lot }: { readonly lot: AuctionView }): JSX.Element {
  const { auction, isStale } = useWatchedLot(lot.id, lot)
  return (
    <div class="my-bid match">
      <MatchFacts id={lot.id} title={lot.title} lot={auction} isStale={isStale} />
    </div>
  )
}
