/** Kills a server, the leader, the active monitor and a notifier, each just before lots close. */
import { apiOf } from '../../clients/core/api/index.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import type { Field } from '../../tests/chaos/drill.ts'
import { groupOutage, keepOpen, untilAnyBids } from '../../tests/chaos/faults.ts'
import { pause } from '../../tests/chaos/load.ts'
import { type Component, type Platform, type ReadyPod, runCommand } from './platform.ts'

interface Victim {
  readonly role: string
  readonly component: Component
  holdsRole(podName: string, view: ClusterView): boolean
}

const victims: readonly Victim[] = [
  {
    role: 'server',
    component: 'server',
    holdsRole: (name, { servers }) => servers.some(({ auctions, id }) => id === name && auctions > 0),
  },
  {
    role: 'leader',
    component: 'state',
    holdsRole: (name, { nodes }) =>
      nodes.some(({ id, leads }) => leads.includes(0) && name.endsWith(`-${id}`)),
  },
  {
    role: 'monitor',
    component: 'monitor',
    holdsRole: (name, { monitors }) => monitors.some(({ id, status }) => id === name && status === 'active'),
  },
  { role: 'notifier', component: 'notifier', holdsRole: () => true },
]

/** The image has no `pkill`. The role is the script's `$0`. */
const killScript = `for process in /proc/[0-9]*; do
  if [ "$(tr '\\0' ' ' < $process/cmdline)" = "node /app/dist/main.js $0 " ]; then kill -KILL \${process#/proc/}; exit; fi
done
echo "martillo $0 does not run here" >&2
exit 1`

const killedExitCode = 137
/** The closes are spread out, because entering a Pod can take seconds. */
const closing = { count: 20, fromMs: 2_000, toMs: 12_000 }
const searchesMax = 60

/** Leaves all Pods ready. */
export async function killEachRole(field: Field, platform: Platform): Promise<void> {
  for (const victim of victims) await killBeforeCloses(field, victim, await findPod(field, platform, victim))
}

async function findPod(field: Field, platform: Platform, victim: Victim): Promise<ReadyPod> {
  for (let search = 0; search < searchesMax; search++) {
    await keepOpen(field)
    const pods = await platform.listReady(victim.component)
    const { cluster } = await apiOf(field.load.operator).listServers()
    const pod = pods.find(({ name }) => cluster && victim.holdsRole(name, cluster))
    if (pod !== undefined) return pod
    await pause(1_000)
  }
  throw new Error(`no ready Pod is the ${victim.role}: does the URL lead to this deployment?`)
}

async function killBeforeCloses(field: Field, { component, role }: Victim, pod: ReadyPod): Promise<void> {
  const { count, load, missed, note } = field
  note(`kill -9 of the ${role}, ${pod.name}, after ${load.acknowledged} acknowledged bids`)
  const lots = await load.createAuctions(closing.count, closing.fromMs, closing.toMs)

  // The shell can die with its container, so only the main process's exit code shows whether the kill worked.
  await runCommand([...pod.enter, 'sh', '-c', killScript, component]).catch(
    (error: Error & { code?: number }) => {
      if (error.code !== killedExitCode) note(error.message)
    },
  )
  const killedAtMs = Date.now()
  const open = lots.filter(({ id }) => load.endSeenMs(id) === undefined)
  const [gapMs, exitCode] = await Promise.all([
    untilAnyBids(field, performance.now(), `${role}KillToNextBid`),
    pod.waitForExit(),
  ])

  if (exitCode !== killedExitCode) missed.push(`${pod.name} exited with ${exitCode}, and not by SIGKILL`)
  if (open.length === 0) missed.push(`the ${role} was killed only after the closes`)
  if (role === 'leader') groupOutage(field, 'no leader', killedAtMs, gapMs)
  count('killed')
  count('lotsClosingAtKills', open.length)

  await pod.replace()
}
