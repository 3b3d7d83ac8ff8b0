/** The operator's panel that shows the continuous backup's last check, and downloads a backup of the whole deployment. */
import type { JSX } from 'preact'
import type { Problem } from '../../../../protocol/http/problems.ts'
import { apiOf } from '../../../core/api/index.ts'
import { ClientError, ProblemError } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { download } from '../../proofs/parts.ts'
import { Panel } from '../../staff/parts.tsx'

export function BackupPanel(): JSX.Element {
  const app = useApp()
  async function save(): Promise<string> {
    const { file, name } = await fetchBackup(app.session.url, app.identity?.token ?? '')
    download(name, [file])
    return name.endsWith('.age') ? t`Downloaded ${name}, encrypted.` : t`Downloaded ${name}, not encrypted.`
  }
  return (
    <Panel title={t`Backup`}>
      <ContinuousHealth />
      <Form submit={t`Download backup`} onSubmit={save}>
        <p class="hint">
          {t`One file with all sales, bids, pictures and orders. It also holds personal data and secret keys, so keep it in a safe place.`}
        </p>
      </Form>
    </Panel>
  )
}

function ContinuousHealth(): JSX.Element {
  const status = useLive((http) => apiOf(http).showBackupStatus())
  return (
    <Loaded from={status}>
      {({ continuous: { checkedAt, problem = '', state } }) => (
        <p role={state === 'failing' ? 'alert' : undefined}>
          {
            {
              off: t`There is no continuous backup.`,
              unknown: t`This server cannot see the continuous backup.`,
              starting: t`The continuous backup is not ready yet.`,
              good: t`The continuous backup is whole.`,
              failing: t`The continuous backup is failing: ${problem}`,
            }[state]
          }
          {checkedAt !== undefined && (
            <>
              <br />
              {t`Last good check: ${momentInWords(checkedAt)}`}
            </>
          )}
        </p>
      )}
    </Loaded>
  )
}

const backupTimeoutMs = 3_600_000

/** The file is offered only after all of it has arrived. */
async function fetchBackup(
  url: string,
  token: string,
): Promise<{ readonly file: Blob; readonly name: string }> {
  const limit = new AbortController()
  const timer = window.setTimeout(() => limit.abort(), backupTimeoutMs)
  try {
    const response = await fetch(`${url}/backups`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      signal: limit.signal,
    })
    if (!response.ok) throw new ProblemError((await response.json()) as Problem)
    const [, name = 'martillo.tar.gz'] =
      /filename="(.+)"/.exec(response.headers.get('content-disposition') ?? '') ?? []
    return { file: await response.blob(), name }
  } catch (cause) {
    throw cause instanceof ProblemError
      ? cause
      : new ClientError('unreachable', 'the download failed', { cause })
  } finally {
    window.clearTimeout(timer)
  }
}
