/**
 * Launches the installed Chromium. CI requires it (`hasTool`); elsewhere, tests skip with a message if it is
 * missing.
 */
import { existsSync } from 'node:fs'
import { type Browser, chromium, type Page } from 'playwright-core'
import { orphans, readCpuMs } from '../../scripts/runner/cpu-time.mjs'
import { cpuMicrosOfTree } from './process-tree.ts'
import { hasTool } from './processes.ts'
import { browsers } from './screenshots.ts'

export type { Browser, Page }

/** The headless shell has no browser window to draw, which saves a fifth of the CPU time. */
const executablePath = [
  '/usr/lib/chromium/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find(existsSync)

const disabledFeatures = [
  // Even a headless window loads these address-bar popups, which cost about a second of CPU each.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  // Chromium reads only the last --disable-features, so the features that Playwright disables are named again.
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
]

/** A live read can show a change before the reply to its request has closed the form. */
function delayReplies(delayMs: number): void {
  const { fetch, setTimeout } = globalThis
  globalThis.fetch = async (address, request) => {
    const response = await fetch(address, request)
    if ((request?.method ?? 'GET') !== 'GET') await new Promise((resolve) => setTimeout(resolve, delayMs))
    return response
  }
}

/** A page can look ready before it has subscribed, and a test's own request can overtake what the page hears. */
function delayFrames(delayMs: number): void {
  const { setTimeout } = globalThis
  globalThis.WebSocket = class extends WebSocket {
    constructor(...args: ConstructorParameters<typeof WebSocket>) {
      super(...args)
      this.addEventListener('message', (event) => {
        if (!event.isTrusted) return
        event.stopImmediatePropagation()
        setTimeout(() => this.dispatchEvent(new MessageEvent('message', { data: event.data })), delayMs)
      })
    }

    override send(...args: Parameters<WebSocket['send']>): void {
      setTimeout(() => this.readyState === this.OPEN && super.send(...args), delayMs)
    }
  }
}

/** These scripts run in each page. They imitate the delays of a busy machine, so that a test that waits too little fails. */
const delays = { TEST_REPLY_DELAY_MS: delayReplies, TEST_FRAME_DELAY_MS: delayFrames }

function addDelays(browser: Browser): void {
  const newContext = browser.newContext.bind(browser)
  browser.newContext = async (options) => {
    const context = await newContext(options)
    for (const [variable, delay] of Object.entries(delays)) {
      const delayMs = Number(process.env[variable] ?? 0)
      if (delayMs > 0) await context.addInitScript(delay, delayMs)
    }
    return context
  }
}

/** Chromium exits without waiting for the processes of its pages, so their CPU time is read just before. */
async function countCpuAtClose(browser: Browser): Promise<void> {
  const session = await browser.newBrowserCDPSession()
  const { processInfo } = await session.send('SystemInfo.getProcessInfo')
  await session.detach()
  const pid = processInfo.find(({ type }) => type === 'browser')?.id
  if (pid === undefined) return

  const close = browser.close.bind(browser)
  browser.close = (options) => {
    if (browser.isConnected()) orphans.cpuMs += cpuMicrosOfTree(pid) / 1_000 - readCpuMs(pid) || 0
    return close(options)
  }
}

export const hasChromium = (): boolean => hasTool('chromium', executablePath ?? 'chromium', ['--version'])

export async function openChromium(args: readonly string[] = []): Promise<Browser> {
  const browser = await chromium.launch({
    ...(executablePath === undefined ? {} : { executablePath }),
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--disable-background-networking',
      '--disable-sync',
      `--disable-features=${disabledFeatures.join(',')}`,
      ...args,
    ],
  })
  browsers.push(browser)
  await countCpuAtClose(browser)
  addDelays(browser)
  return browser
}
