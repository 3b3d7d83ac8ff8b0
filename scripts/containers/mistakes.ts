/**
 * Starts misconfigured pods, and compares their errors with the table in docs/operating/running.md, "When a
 * pod does not start".
 *
 * Each pod must exit on its own with the documented code and message, and leave its data unchanged.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Mistake, Pod } from './pod.ts'
import type { RunningSite } from './site.ts'

const page = join(import.meta.dirname, '../../docs/operating/running.md')

interface Wrong extends Mistake {
  /** Text that must appear in both the error message and the table. */
  readonly says: string
  /** The expected exit code. Default: 1. */
  readonly code?: number
}

const founder = { MARTILLO_JOIN: 'false' }

/** Mistakes to try on the second state node, while it is stopped. */
const ofState: readonly Wrong[] = [
  { says: 'is not a setting', env: { MARTILLO_PROT: '7000' }, code: 2 },
  { says: 'has a secret of', env: { MARTILLO_CLUSTER_SECRET_FILE: '/etc/hostname' } },
  { says: 'cannot write to /data', data: 'read-only' },
  { says: 'are left for /data/state', data: { sizeMb: 50, isFull: true } },
  { says: 'belongs to node 2', env: { MARTILLO_NODE_ID: '3' } },
  { says: 'belongs to cluster', env: { MARTILLO_CLUSTER: 'another' } },
  { says: 'members do not name this node', env: { ...founder, MARTILLO_NODE_ID: '4' }, code: 2 },
  // The cluster has been restored by now.
  { says: 'node 2 must join that cluster', env: founder, data: { sizeMb: 500 } },
]

const ofServer: readonly Wrong[] = [
  {
    says: 'no state node answered',
    env: { MARTILLO_STATE_NODES: 'martillo-state-9:7000', MARTILLO_STATE_WAIT_MS: '1000' },
  },
  {
    says: 'The specified queue does not exist',
    env: {
      SQS_QUEUE_URL: 'http://martillo-queue:4566/000000000000/another.fifo',
      MARTILLO_SQS_CREATE_QUEUES: 'never',
    },
  },
]

/** The first column of the table, as patterns. */
function rowsOf(text: string): readonly RegExp[] {
  return [...text.matchAll(/^\| `([^`]+)`(?:, in the log)? \|/gm)].map(([, row = '']) => {
    const parts = row.split(/…|\d+/).map(RegExp.escape)
    return new RegExp(parts.join('.*'))
  })
}

async function faultsOf(pod: Pod, image: string, wrongs: readonly Wrong[]): Promise<readonly string[]> {
  const rows = rowsOf(readFileSync(page, 'utf8'))
  const faults: string[] = []
  for (const { says, code: expected = 1, ...mistake } of wrongs) {
    const { code, stderr } = await pod.startWrong(image, mistake)
    const last = stderr.trimEnd().split('\n').at(-1) ?? ''
    if (code !== expected || !last.includes(says))
      faults.push(`${pod.name} was to end with ${expected} and "${says}", and ended with ${code}: ${last}`)
    else if (!rows.some((row) => row.test(last)))
      faults.push(`docs/operating/running.md does not have the line: ${last}`)
  }
  return faults
}

/** Stops the servers and a state node, and leaves them stopped. Returns what was wrong, and how many starts were tried. */
export async function startWrongly(
  site: RunningSite,
  image: string,
): Promise<{ readonly faults: readonly string[]; readonly tried: number }> {
  const state = site.podsOf('state').find(({ name }) => name.endsWith('-2')) as Pod
  const [server] = (await site.stop('server')) as [Pod]
  await state.stop()
  const faults = [...(await faultsOf(state, image, ofState)), ...(await faultsOf(server, image, ofServer))]
  return { faults, tried: ofState.length + ofServer.length }
}
