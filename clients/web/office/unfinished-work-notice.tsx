/** Shows operators the work across sales that has not finished, and lets them abandon it. */
import type { JSX } from 'preact'
import type { UnfinishedWork } from '../../../protocol/operating/incidents.ts'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { Panel } from '../staff/parts.tsx'

function describeKind({ kind }: UnfinishedWork): string {
  if (kind === 'transfer') return t`A payment or set-off across sales`
  if (kind === 'merge_people') return t`A merge of two records`
  if (kind === 'set_exemption') return t`A tax exemption for later sales`
  return kind === 'copy_sale' ? t`A copy of a sale` : t`A move of lots`
}

export function UnfinishedWorkNotice(): JSX.Element | null {
  const app = useApp()
  const { data } = useLive((http) => apiOf(http).listUnfinishedWork())
  if (data === undefined || data.work.length === 0) return null

  async function abandon({ id, kind }: UnfinishedWork): Promise<void> {
    const question =
      kind === 'transfer'
        ? t`Abandon this for good? The money that it has moved goes back.`
        : t`Abandon this for good? The parts that are complete stay as they are.`
    if (!(await app.ask(question, t`Abandon`))) return
    await apiOf(app.http).abandonWork({ id })
  }
  return (
    <Panel title={t`Unfinished work: ${data.work.length}`}>
      <p>{t`Martillo keeps trying to finish this. Until then, totals may show only a part of it.`}</p>
      {data.work.map((work) => (
        <div class="stack" key={work.id}>
          <p class="office-warning" role="status">
            {work.title !== undefined && (
              <strong>
                <bdi>{work.title}</bdi>
              </strong>
            )}
            <span>
              {describeKind(work)} · {t`unfinished since ${momentInWords(work.startedAt)}`}
            </span>
          </p>
          <div class="actions">
            <ActionButton label={t`Abandon`} about={work.title ?? work.id} onPress={() => abandon(work)} />
          </div>
        </div>
      ))}
    </Panel>
  )
}
