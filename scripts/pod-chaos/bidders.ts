/**
 * Connects a chaos test's bidders to a deployment in Pods.
 *
 *   bidders ──► ingress ──► servers ──► queue ──► notifier ──► relay.mjs, in the queue's Pod ──► exec ──► the audit
 *
 * The relay is needed because a Pod may have no route to this machine.
 */
import { spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Load } from '../../tests/chaos/load.ts'
import type { ListenForWebhooks } from '../../tests/chaos/webhooks.ts'
import { findReady, type Platform, type ReadyPod, runCommand } from './platform.ts'

/** The component `chaos` opens this port. */
const relayPort = 4567

export async function readOperatorToken(platform: Platform): Promise<string> {
  const { enter } = await findReady(platform, 'server')
  return await runCommand([...enter, 'cat', '/data/operator.token'])
}

/** Keeps a copy of the webhook key in `folder`. */
export async function connectBidders(
  platform: Platform,
  { folder, seed, url }: { readonly url: string; readonly seed: number; readonly folder: string },
): Promise<Load> {
  const { enter } = await findReady(platform, 'server')
  const printKey =
    'key=/data/chaos-$$.key; martillo webhook-key --file $key >/dev/null && cat $key && rm $key'
  const webhookKeyFile = join(folder, 'webhook.key')
  writeFileSync(webhookKeyFile, await runCommand([...enter, 'sh', '-c', printKey]), { mode: 0o600 })

  return await Load.open({
    urls: [url],
    operatorToken: await readOperatorToken(platform),
    seed,
    pauseMs: [200, 600],
    webhookKeyFile,
    listenForWebhooks: listenIn(await findReady(platform, 'queue')),
  })
}

function listenIn({ address, enter: [program, ...args], name }: ReadyPod): ListenForWebhooks {
  return async (onPost) => {
    const source = readFileSync(new URL('relay.mjs', import.meta.url), 'utf8')
    const command = ['node', '--input-type=module', '--eval', source, address, String(relayPort)]
    const relay = spawn(program, [...args, ...command], { stdio: ['pipe', 'pipe', 'inherit'] })
    const lines = createInterface({ input: relay.stdout })

    const url = await new Promise<string>((resolve, reject) => {
      lines.once('line', resolve)
      relay.once('error', reject)
      relay.once('exit', () =>
        reject(new Error(`the receiver in ${name} did not start: is another test running?`)),
      )
    })
    lines.on('line', (line) => onPost(JSON.parse(line)))
    return { url, stop: async () => void relay.stdin.end() }
  }
}
