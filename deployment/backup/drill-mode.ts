/** Announces drill mode, and holds services back until it ends. */
import type { Clock } from '../../lib/runtime/clock.ts'
import { ConfigError } from '../../lib/runtime/config.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { type RunningServices, type StartService, startServices } from '../../lib/runtime/services.ts'
import { deadlines } from '../process/settings.ts'

export interface DrillParts {
  readonly clock: Clock
  readonly logger: Logger
  readonly metrics: Metrics
}

export function announceDrill(drill: Drill, { logger, metrics }: DrillParts): void {
  measureDrill(metrics, () => drill.isOn)
  function announce(): void {
    const isReplaced = drill.reason === 'replaced'
    logger[isReplaced ? 'error' : 'warn']('drill_mode', {
      reason: drill.reason,
      effect: `${isReplaced ? 'no bid is taken, no lot closes, and ' : ''}nothing is sent, charged, shipped or backed up`,
      remedy: isReplaced
        ? 'a restored copy has replaced this deployment. To overrule that, stop the copy and run martillo house end-drill'
        : 'if this copy replaces the original, stop the original and run martillo house end-drill',
    })
    drill.whenOff(() => logger.warn('drill_ended', {}))
  }
  drill.onBegin(announce)
  if (drill.isOn) announce()
}

/** The after-sale services cannot pause, so their process ends. */
export function stopWhenReplaced(drill: Drill, onFatal: (error: Error) => void): void {
  drill.onBegin(() =>
    onFatal(
      new ConfigError([
        'a restored copy has replaced this deployment, so its orders have stopped: see martillo house end-drill --help',
      ]),
    ),
  )
}

export function measureDrill(metrics: Metrics, isOn: () => boolean): void {
  metrics.gauge({
    name: 'martillo_drill_mode_ratio',
    help: '1 while this process is in drill mode, in which nothing is sent, charged, shipped or backed up.',
    read: () => +isOn(),
  })
}

/** Starts services now, or when drill mode ends. A late start that fails ends the process, as an early one would. */
export async function startUnlessDrill(
  start: StartService,
  drill: Drill,
  parts: Pick<DrillParts, 'clock' | 'logger'> & { readonly onFatal: (error: Error) => void },
  boot: (start: StartService) => Promise<unknown>,
): Promise<void> {
  if (!drill.isOn) return void (await boot(start))
  let running: Promise<RunningServices<unknown>> | undefined
  let isStopping = false
  await start({
    ...deadlines,
    name: 'held services',
    start: async () =>
      drill.whenOff(() => {
        if (isStopping) return
        running = startServices(parts, boot)
        running.catch(parts.onFatal)
      }),
    async stop() {
      isStopping = true
      await (await running)?.stop()
    },
  })
}
