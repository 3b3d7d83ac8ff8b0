/** Drives Debian's WebKitGTK and Firefox through their own WebDriver endpoints. Playwright can drive only its patched builds. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import WebSocket from 'ws'
import { freePort, until } from './processes.ts'

export interface OtherBrowser {
  open(url: string): Promise<unknown>
  /** Returns the value of an expression that gives a string or a boolean. */
  evaluate(expression: string): Promise<unknown>
}

/** Registers clean-up, such as Vitest's `onTestFinished`. */
type OnEnd = (stop: () => Promise<void>) => void

function launch(command: string, args: readonly string[], home: string, onEnd: OnEnd): void {
  const env = { PATH: process.env['PATH'], HOME: home, WEBKIT_DISABLE_COMPOSITING_MODE: '1' }
  const child = spawn(command, args, { env, detached: true, stdio: 'ignore' })
  const exited = once(child, 'exit')
  onEnd(async () => {
    if (child.exitCode === null) process.kill(-(child.pid as number), 'SIGTERM')
    await exited
  })
}

const untilListening = (port: number): Promise<unknown> =>
  until(
    'the driver listens',
    () => fetch(`http://127.0.0.1:${port}/status`).then(Boolean, () => false),
    120_000,
  )

export async function openWebKit(home: string, onEnd: OnEnd): Promise<OtherBrowser> {
  const port = await freePort()
  launch('xvfb-run', ['-a', 'WebKitWebDriver', `--port=${port}`], home, onEnd)
  await untilListening(port)
  async function post(path: string, body: object): Promise<unknown> {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
    })
    const { value } = (await response.json()) as { value: unknown }
    if (!response.ok) throw new Error(JSON.stringify(value))
    return value
  }
  const { sessionId } = (await post('/session', { capabilities: {} })) as { sessionId: string }
  return {
    open: (url) => post(`/session/${sessionId}/url`, { url }),
    evaluate: (expression) =>
      post(`/session/${sessionId}/execute/sync`, { script: `return ${expression}`, args: [] }),
  }
}

interface BidiResult {
  readonly contexts?: readonly { readonly context: string }[]
  readonly result?: { readonly value?: unknown }
}

/** The remote agent also turns off updates and most background requests. */
const firefoxPreferences = [
  'datareporting.policy.dataSubmissionEnabled',
  'datareporting.healthreport.uploadEnabled',
  'toolkit.telemetry.unified',
  'network.captive-portal-service.enabled',
  'network.connectivity-service.enabled',
]

/** Debian's name, or else that of other systems. */
export const firefoxCommand = spawnSync('which', ['firefox-esr']).status === 0 ? 'firefox-esr' : 'firefox'

export async function openFirefox(home: string, onEnd: OnEnd): Promise<OtherBrowser> {
  const port = await freePort()
  writeFileSync(
    join(home, 'user.js'),
    firefoxPreferences.map((name) => `user_pref("${name}", false);\n`).join(''),
  )
  launch(firefoxCommand, ['--headless', '--profile', home, `--remote-debugging-port=${port}`], home, onEnd)
  await untilListening(port)
  const socket = new WebSocket(`ws://127.0.0.1:${port}/session`).on('error', () => {})
  await once(socket, 'open')
  /** No event is subscribed to, so the next message is the reply. */
  async function send(method: string, params: object): Promise<BidiResult> {
    socket.send(JSON.stringify({ id: 1, method, params }))
    const reply = JSON.parse(String((await once(socket, 'message'))[0]))
    if (reply.type !== 'success') throw new Error(JSON.stringify(reply))
    return reply.result
  }
  await send('session.new', { capabilities: {} })
  const context = (await send('browsingContext.getTree', {})).contexts?.[0]?.context
  return {
    open: (url) => send('browsingContext.navigate', { context, url, wait: 'complete' }),
    evaluate: async (expression) =>
      (await send('script.evaluate', { expression, target: { context }, awaitPromise: false })).result?.value,
  }
}
