/**
 * `martillo monitor status` prints the monitor's page as text.
 *
 * It exits with code 3 if the monitor does not respond within 5 s.
 *
 * Source: docs/reference/protocol.md, "Command line".
 */
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { type MonitorStatus, monitorLines } from '../../monitor/index.ts'
import { bearerOf, healthTokenOf } from './secrets.ts'
import { print, type Shell } from './shell.ts'

const timeoutMs = 5_000

export async function showMonitorStatus(
  page: string,
  options: { readonly json?: true },
  shell: Shell,
): Promise<void> {
  const status = await readStatus(page, await healthTokenOf(shell))
  print(shell, options, { text: monitorLines(status).join('\n'), facts: status })
}

async function readStatus(page: string, token: string | undefined): Promise<MonitorStatus> {
  try {
    const signal = AbortSignal.timeout(timeoutMs)
    const response = await fetch(new URL('/status', page), { signal, headers: bearerOf(token) })
    if (response.status === 401 || response.status === 403) throw notAllowed(page)
    if (!response.ok) throw new Error(`it answered ${response.status}`)
    return (await response.json()) as MonitorStatus
  } catch (error) {
    if (error instanceof CliFailure) throw error
    const why = error instanceof Error ? error.message : String(error)
    throw new CliFailure(exitCodes.unreachable, `no monitor answers at ${page}: ${why}`)
  }
}

function notAllowed(page: string): CliFailure {
  const what =
    'set MARTILLO_CLUSTER_SECRET_FILE, MARTILLO_CLUSTER_SECRET or MARTILLO_HEALTH_TOKEN to the value that the monitor uses'
  return new CliFailure(exitCodes.refused, `the monitor at ${page} requires its health token: ${what}`)
}
