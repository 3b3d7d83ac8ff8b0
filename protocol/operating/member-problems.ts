/**
 * Puts a member's problems into words, once for the office, the command line and mail.
 *
 * The web pages pass their translating template tag as `t`, so every text here needs its Spanish.
 */
import type { MemberProblem } from './members.ts'

export type Tag = (parts: TemplateStringsArray, ...values: readonly (string | number)[]) => string

export const english: Tag = (parts, ...values) => String.raw({ raw: parts }, ...values)

/** `label` fits a table's cell, and `advice` says what to do. */
export function describeProblem(
  { code, settings = [] }: MemberProblem,
  t: Tag = english,
): { readonly label: string; readonly advice: string } {
  switch (code) {
    case 'down':
      return {
        label: t`down`,
        advice: t`It does not respond. Start it again, or remove it and add another machine.`,
      }
    case 'other_key':
      return {
        label: t`wrong data folder`,
        advice: t`It responds with another key, so it runs with the wrong data folder. Stop it and mount its disk, or replace it.`,
      }
    case 'not_serving':
      return { label: t`not serving`, advice: t`Its server is starting or hangs. If this lasts, restart it.` }
    case 'replica_stopped':
      return {
        label: t`not replicating`,
        advice: t`Its replica follows no leader. Check its log, and its connection to the other machines.`,
      }
    case 'disk_full':
      return {
        label: t`disk full`,
        advice: t`Its disk is full, so it stores no bids. Free some space, and it continues by itself.`,
      }
    case 'disk_slow':
      return {
        label: t`slow disk`,
        advice: t`Its disk is slow or hangs. Check it with your provider, or replace the machine.`,
      }
    case 'disk_low':
      return { label: t`low disk space`, advice: t`Its disk is nearly full. Free some space.` }
    case 'clock_off':
      return { label: t`wrong clock`, advice: t`Its clock differs from the others. Synchronize it with NTP.` }
    case 'settings_differ':
      return {
        label: t`other settings`,
        advice: t`It lacks these settings, or has other values: ${settings.join(', ')}. Give all machines the same.`,
      }
    case 'foreign_calls':
      return {
        label: t`called by another cluster`,
        advice: t`Another cluster expects one of its members at this address. Check that the right data disk is mounted.`,
      }
    default:
      return { label: code, advice: t`Read its log.` }
  }
}
