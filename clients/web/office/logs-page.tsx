/**
 * The logs of all processes: a live tail, or one request from start to end.
 *
 * The filter is in the address, so a search can be shared. The page holds `tailLines` lines at most, and a line that
 * stays keeps its element. Source: docs/internals/spec.md LOG9.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { LogLinesBody } from '../../../protocol/operating/reports.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Checkbox, TextField } from '../base/ui/form.tsx'
import { SelectField } from '../base/ui/select-field.tsx'
import { useTitle } from '../base/ui/use-title.ts'
import './operations.css'
import { apiOf } from '../../core/api/index.ts'
import { useLive } from '../base/ui/use-live.ts'

const tailLines = 200
const filterNames = ['request', 'text', 'role', 'level']
const roles = ['server', 'state', 'notifier', 'after-sale', 'monitor', 'fix', 'house']

type Filter = Readonly<Record<string, string>>
type Line = LogLinesBody['lines'][number]

const hashFor = (filter: Filter): string => `#/logs?${new URLSearchParams(filter)}`

const readFilter = (values: FormData | URLSearchParams): Filter =>
  Object.fromEntries(
    filterNames.map((name) => [name, String(values.get(name) ?? '').trim()]).filter(([, value]) => value),
  )

export function LogsPage(): JSX.Element {
  const filter = readFilter(new URLSearchParams(location.hash.split('?')[1]))
  const isLive = useSignal(true)
  const { data: tail, error } = useLive(
    async (http) =>
      isLive.value ? apiOf(http).searchLogs({ query: { ...filter, limit: tailLines } }) : undefined,
    [isLive.value],
  )
  // The last lines stay while the tail is paused.
  const shown = useRef(tail)
  shown.current = tail ?? shown.current
  const data = shown.current
  useTitle(t`Logs`)
  return (
    <section class="page ops">
      <div class="page-head">
        <h1>{t`Logs`}</h1>
        <Checkbox label={t`Show new lines`} checked={isLive} />
      </div>
      <FilterForm filter={filter} />
      <p class="fault" role="alert">
        {data?.unreachable.map(({ process, reason }) => t`No logs from ${process}: ${reason}.`).join(' ')}
      </p>
      <p class="hint" role="status">
        {error ?? describeResult(data)}
      </p>
      <Lines lines={data?.lines ?? []} />
    </section>
  )
}

function describeResult(data: LogLinesBody | undefined): string {
  if (data === undefined) return t`Loading…`
  if (data.isTruncated) return t`Only the newest lines are shown. Narrow the search to see older ones.`
  return data.lines.length === 0 ? t`No matching log lines.` : ''
}

function FilterForm({ filter }: { readonly filter: Filter }): JSX.Element {
  const app = useApp()
  const request = useSignal(filter['request'] ?? '')
  const text = useSignal(filter['text'] ?? '')
  const role = useSignal(filter['role'] ?? '')
  const level = useSignal(filter['level'] ?? '')
  const orAny = (values: readonly string[]) => [
    ['', t`Any`] as const,
    ...values.map((one) => [one, one] as const),
  ]
  return (
    <search>
      <form
        class="log-filter"
        onSubmit={(event) => {
          event.preventDefault()
          app.go(hashFor(readFilter(new FormData(event.currentTarget))))
        }}
      >
        <TextField label={t`Request or trace id`} name="request" value={request} maxLength={128} />
        <TextField label={t`Contains`} name="text" value={text} maxLength={200} />
        <SelectField label={t`Component`} name="role" value={role} options={orAny(roles)} />
        <SelectField
          label={t`Lowest level`}
          name="level"
          value={level}
          options={orAny(['info', 'warn', 'error'])}
        />
        <button type="submit" class="button button-primary">{t`Search the logs`}</button>
      </form>
    </search>
  )
}

/** Follows the newest line, unless the reader has scrolled up. */
function Lines({ lines }: { readonly lines: readonly Line[] }): JSX.Element {
  const list = useRef<HTMLOListElement>(null)
  const { scrollTop = 0, clientHeight = 0, scrollHeight = 0 } = list.current ?? {}
  const wasAtEnd = scrollTop + clientHeight >= scrollHeight - 8
  useLayoutEffect(() => {
    if (wasAtEnd) list.current?.scrollTo(0, list.current.scrollHeight)
  }, [lines])
  const keyed = new Map<string, Line>()
  for (const line of lines) {
    let key = JSON.stringify(line)
    while (keyed.has(key)) key += '+'
    keyed.set(key, line)
  }
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the list scrolls, so the keyboard must reach it
    <ol class="ops-list log-lines" tabIndex={0} aria-label={t`Log lines`} ref={list}>
      {[...keyed].map(([key, line]) => (
        <LogLine key={key} line={line} />
      ))}
    </ol>
  )
}

function LogLine({
  line: { event, level, process, role, time, ...facts },
}: {
  readonly line: Line
}): JSX.Element {
  return (
    <li class="log-line" data-level={level}>
      <time class="ops-soft" dateTime={time}>
        {time.replace('T', ' ')}
      </time>
      <span class="log-level">{level}</span>
      <span class="log-process">{process.startsWith(role) ? process : role}</span>
      <span class="log-facts">
        <strong>{event}</strong>
        {Object.entries(facts).map(([name, value]) => {
          const text = typeof value === 'string' ? value : JSON.stringify(value)
          return (
            <span key={name}>
              <span class="ops-soft">{`${name}=`}</span>
              {name === 'request' || name === 'trace' ? (
                <a href={hashFor({ request: text })}>{text}</a>
              ) : (
                text
              )}
            </span>
          )
        })}
      </span>
    </li>
  )
}
