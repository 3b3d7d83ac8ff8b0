/**
 * The logs of all processes: a live tail, or one request from start to end.
 *
 * The filter is in the address, so a search can be shared.
 * Invariant: the page holds `tailLines` lines at most, and a line that stays keeps its element. Source: docs/reference/spec.md LOG9.
 */
import type { LogLinesBody } from '../../../protocol/reports.ts'
import type { App, View } from '../base/app.ts'
import { h, setText } from '../base/dom.ts'
import { field, textInput } from '../base/field.ts'
import { poll } from '../base/polled.ts'
import { t } from '../base/text.ts'
import '../style/operations.css'

const tailLines = 200
const filterNames = ['request', 'text', 'role', 'level']
const roles = ['server', 'state', 'notifier', 'after-sale', 'monitor', 'fix', 'house']

type Filter = Readonly<Record<string, string>>

const hashFor = (filter: Filter): string => `#/logs?${new URLSearchParams(filter)}`

const filterOf = (values: FormData | URLSearchParams): Filter =>
  Object.fromEntries(
    filterNames.map((name) => [name, String(values.get(name) ?? '').trim()]).filter(([, value]) => value),
  )

function lineItem({
  event,
  level,
  process,
  role,
  time,
  ...facts
}: LogLinesBody['lines'][number]): HTMLElement {
  const fields = Object.entries(facts).map(([name, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    const isId = name === 'request' || name === 'trace'
    return h(
      'span',
      {},
      h('span', { class: 'ops-soft' }, `${name}=`),
      isId ? h('a', { href: hashFor({ request: text }) }, text) : text,
    )
  })
  return h(
    'li',
    { class: 'log-line', 'data-level': level },
    h('time', { class: 'ops-soft', datetime: time }, time.replace('T', ' ')),
    h('span', { class: 'log-level' }, level),
    h('span', { class: 'log-process' }, process.startsWith(role) ? process : role),
    h('span', { class: 'log-facts' }, h('strong', {}, event), ...fields),
  )
}

function filterForm(app: App, filter: Filter): HTMLElement {
  const input = (name: string, maxlength: number) => textInput({ name, maxlength, value: filter[name] ?? '' })
  const select = (name: string, values: readonly string[]) =>
    h(
      'select',
      { name, class: 'input' },
      h('option', { value: '' }, t`Any`),
      ...values.map((value) => h('option', { selected: value === filter[name] }, value)),
    )
  const form = h(
    'form',
    { class: 'log-filter', role: 'search' },
    field('log-request', t`Request or trace id`, input('request', 128)).element,
    field('log-text', t`Contains`, input('text', 200)).element,
    field('log-role', t`Component`, select('role', roles)).element,
    field('log-level', t`Lowest level`, select('level', ['info', 'warn', 'error'])).element,
    h('button', { class: 'button button-primary' }, t`Search the logs`),
  )
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    app.go(hashFor(filterOf(new FormData(form))))
  })
  return form
}

export function logsPage(app: App): View {
  const filter = filterOf(new URLSearchParams(location.hash.split('?')[1]))
  const live = h('input', { type: 'checkbox', checked: true })
  const status = h('p', { class: 'hint', role: 'status' }, t`Loading…`)
  const faults = h('p', { class: 'fault', role: 'alert' })
  const list = h('ol', { class: 'ops-list log-lines', tabindex: 0, 'aria-label': t`Log lines` })
  let items = new Map<string, HTMLElement>()
  function show({ isTruncated, lines, unreachable }: LogLinesBody): void {
    const isAtEnd = list.scrollTop + list.clientHeight >= list.scrollHeight - 8
    const before = items
    items = new Map()
    for (const line of lines) {
      let key = JSON.stringify(line)
      while (items.has(key)) key += '+'
      items.set(key, before.get(key) ?? lineItem(line))
    }
    for (const [key, item] of before) if (!items.has(key)) item.remove()
    for (const [at, item] of [...items.values()].entries())
      if (list.children[at] !== item) list.insertBefore(item, list.children[at] ?? null)
    if (isAtEnd) list.scrollTop = list.scrollHeight
    const whole = lines.length === 0 ? t`No matching log lines.` : ''
    setText(
      status,
      isTruncated ? t`Only the newest lines are shown. Narrow the search to see older ones.` : whole,
    )
    setText(
      faults,
      unreachable.map(({ process, reason }) => t`No logs from ${process}: ${reason}.`).join(' '),
    )
  }
  const leave = poll({
    ask: () => app.http.logLines({ ...filter, limit: tailLines }),
    show,
    fail: (sentence) => setText(status, sentence),
    isPaused: () => !live.checked,
  })
  const head = h(
    'div',
    { class: 'page-head' },
    h('h1', {}, t`Logs`),
    h('label', { class: 'log-live' }, live, t`Show new lines`),
  )
  return {
    element: h('section', { class: 'page ops' }, head, filterForm(app, filter), faults, status, list),
    title: t`Logs`,
    leave,
  }
}
