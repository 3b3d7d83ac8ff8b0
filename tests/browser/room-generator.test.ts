/** Holds the room benchmark's guests to a real page. */
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { Child } from '../../bench/child.ts'
import { createGala } from '../../bench/room/gala.ts'
import type { Setting } from '../../bench/room/guests.ts'
import { measurePhone, openPhone } from '../../bench/room/phone.ts'
import { nameFrames, type Traffic } from '../../bench/room/traffic.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { removeFolder, root, startHouse, temporaryFolder } from '../support/processes.ts'

/** Whether these are sent depends on how long a step takes, or on scrolling. */
const incidental = /^(sync_reads|end_read)$|\/watchers$|\/index\/(texts|prices)$/

const listKinds = (kinds: readonly string[]): string[] =>
  [...new Set(kinds)].filter((kind) => !incidental.test(kind)).sort()

test.runIf(hasChromium())(
  "the room's guests send the same kinds of frames and reads as a page in Chromium",
  async () => {
    const { dataDir, operatorToken, stop, url } = await startHouse({ dataDir: temporaryFolder() })
    onTestFinished(() => stop().then(() => removeFolder(dataDir)))
    const size = { guests: 10, lots: 264, seconds: 1, earlySeconds: 0, returning: 0 }
    const saleId = await createGala(houseHttp(url, operatorToken()), size.lots)

    const setting: Setting = { ...size, url, saleId, operatorToken: '', sources: root }
    const file = fileURLToPath(new URL('../../bench/room/guests.ts', import.meta.url))
    const [guests] = await Child.start(file, [JSON.stringify(setting)])
    onTestFinished(() => guests.stop())
    const phases = [await guests.ask<Traffic>('seating'), await guests.ask<Traffic>('lastMinute')]
    const played = phases.flatMap(({ frameKinds, requests }) => Object.keys({ ...frameKinds, ...requests }))

    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const page = await openPhone(browser, url, saleId)
    // The phone was registered without its page.
    const sent = ['/buyers']
    page.on('websocket', (socket) =>
      socket.on('framesent', ({ payload }) => sent.push(...nameFrames(String(payload)))),
    )
    const { requests } = await measurePhone(page, `${url}/#/sale/${saleId}`, 0)

    await expect.poll(() => listKinds([...sent, ...requests]), { timeout: 30_000 }).toEqual(listKinds(played))
  },
  240_000,
)
