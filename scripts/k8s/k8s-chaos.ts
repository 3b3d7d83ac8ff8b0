/** `npm run k8s:chaos`: kills Pods just before lots close, and audits the bids and notifications. Source: k8s/README.md. */
import { parseArgs } from 'node:util'
import { apiOf } from '../../clients/core/api/index.ts'
import { isHttpUrl } from '../../lib/runtime/config.ts'
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import { type DrillReport, fieldOf, judge, spreadsOf, summaryOf, warmUp } from '../../tests/chaos/drill.ts'
import { anyServer, httpOver } from '../../tests/chaos/load.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { connectBidders, readOperatorToken } from '../pod-chaos/bidders.ts'
import { killEachRole } from '../pod-chaos/kills.ts'
import { Kubernetes } from '../pod-chaos/kubernetes.ts'

const help = `Usage: npm run k8s:chaos -- --context NAME --namespace NAME [--url URL] [--seed S] [--json]

Bids through the ingress, and kills a server, the leader, the active monitor and a notifier just before lots close.
Then it audits every bid and notification. Its bidders and lots stay in the deployment.

Options:
  --context NAME    kubectl's context, such as minikube
  --namespace NAME  a deployment with the component \`chaos\`, such as martillo-dev after npm run k8s:minikube
  --url URL         the ingress; default: http://martillo.test
  --seed S          for the bids and closing times; default: random
  --json            print one line of JSON
  --help            this text

Exit code: 0 passed, 1 failed, 2 wrong usage.
`

const note = (text: string): void => console.error(text)

/** Exits after `--help`, or on wrong usage. */
function readOptions(): { cluster: Kubernetes; url: string; seed: number; isJson: boolean } {
  try {
    const text = { type: 'string' } as const
    const flag = { type: 'boolean', default: false } as const
    const { values } = parseArgs({
      options: { context: text, namespace: text, url: text, seed: text, json: flag, help: flag },
    })
    if (values.help) {
      console.log(help)
      process.exit(0)
    }

    const { context, namespace, url = 'http://martillo.test' } = values
    const seed = Number(values.seed ?? 1 + Math.floor(Math.random() * 1e6))
    if (!context || !namespace) throw new Error('This kills Pods, so name both --context and --namespace.')
    if (!isHttpUrl(url)) throw new Error(`--url takes an http or https address, not ${url}`)
    if (!Number.isSafeInteger(seed)) throw new Error(`--seed takes a number, not ${values.seed}`)
    return {
      cluster: new Kubernetes(context, namespace),
      url: url.replace(/\/$/, ''),
      seed,
      isJson: values.json,
    }
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${help}`)
    process.exit(2)
  }
}

async function checkIngress(url: string): Promise<void> {
  const failure = await fetch(`${url}/readyz`, { signal: AbortSignal.timeout(10_000) }).then(
    ({ ok, status }) => (ok ? undefined : `status ${status}`),
    (error: Error) => String(error.cause ?? error),
  )
  if (failure !== undefined)
    throw new Error(
      `${url} is not ready (${failure}): check its line in your hosts file, as k8s/README.md describes`,
    )
}

async function breakAndAudit(cluster: Kubernetes, url: string, seed: number): Promise<DrillReport> {
  const folder = temporaryFolder()
  process.once('exit', () => removeFolder(folder))
  const load = await connectBidders(cluster, { url, seed, folder })
  try {
    const field = fieldOf(load, { note, signal: AbortSignal.timeout(120_000) })
    const { missed } = field
    await warmUp(field, { count: 20, fromMs: 6_000, toMs: 25_000 })
    await killEachRole(field, cluster).catch((error: Error) => missed.push(`stopped: ${error.message}`))

    const { counts, findings } = await judge(field)
    const passed = missed.length === 0 && findings.length === 0
    return { drill: 'kubernetes', passed, seed, counts, gapsMs: spreadsOf(field), missed, findings }
  } finally {
    await load.close()
  }
}

async function main(): Promise<number> {
  const { cluster, isJson, seed, url } = readOptions()
  await cluster.checkPrepared()
  note('waiting until all Pods are ready')
  await cluster.waitUntilReady()
  await checkIngress(url)

  // The bidders shorten the recovery time, so that lots close between the kills.
  const operator = httpOver([url], anyServer([url]), await readOperatorToken(cluster))
  const { recoveryMs = recoveryMsDefault } = (await apiOf(operator).showHouse()).settings
  const interrupted = new Promise<never>((_, reject) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => reject(new Error('interrupted')))
  })
  try {
    const report = await Promise.race([breakAndAudit(cluster, url, seed), interrupted])
    console.log(isJson ? JSON.stringify(report) : summaryOf(report))
    return report.passed ? 0 : 1
  } finally {
    await apiOf(operator).configureHouse({ body: { recoveryMs } })
  }
}

try {
  process.exit(await main())
} catch (error) {
  console.error(`k8s:chaos: ${(error as Error).message}`)
  process.exit(1)
}
