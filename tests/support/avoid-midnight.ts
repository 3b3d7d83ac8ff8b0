/**
 * Vitest runs this before each test file. Tills, tax reports and exports count by the day, so a file that would start
 * just before midnight waits for the new day. A test in any other time zone than these must name the day that it reads.
 */
import { setTimeout as sleep } from 'node:timers/promises'

const timeZones = ['UTC', 'Europe/London']
const hourMs = 3_600_000
const marginMs = Number(process.env['TEST_MIDNIGHT_MARGIN_MS'] ?? 60_000)

const now = new Date()
const leftMs = hourMs - (now.getTime() % hourMs)
const isLastHour = (timeZone: string): boolean =>
  now.toLocaleTimeString('en-GB', { timeZone }).startsWith('23')

if (leftMs < marginMs && timeZones.some(isLastHour)) {
  console.log(`Waiting ${Math.ceil(leftMs / 1_000)} s for midnight, so that this file runs within one day.`)
  await sleep(leftMs + 1_000)
}
