/**
 * The entry point of a member's replica process, which the build writes to dist/member-replica.js.
 *
 * It takes its orders from its parent alone, and exits as soon as the parent is gone.
 */
import { keepNextTickFast } from '../../lib/runtime/next-tick.ts'
import { bufferOutput, exitWithError } from '../../lib/runtime/output/server-output.ts'
import { ParentLink } from './parent-link.ts'
import { describeFailure, type FromReplica, type ToReplica } from './replica-messages.ts'
import { startReplica } from './replica-process.ts'

keepNextTickFast()
process.title = 'martillo replica'

bufferOutput('state')
process.on('uncaughtException', exitWithError)

// Ctrl-C and a hang-up reach the whole process group, but the server needs its replica until it has drained.
for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.on(signal, () => undefined)
process.on('disconnect', () => process.exit(1))
if (!process.connected) process.exit(1)

// A failed send means that the parent is gone, which `disconnect` handles.
const send = (message: FromReplica, sent: () => void = () => undefined): void =>
  void process.send?.(message, sent)
const fail = (error: unknown): void =>
  send({ type: 'failed', failure: describeFailure(error) }, () => process.exit(1))

const parent = new ParentLink(send)
// The parent writes the log file. A short message leaves before `send` returns.
const logger = parent.createLogger({ role: 'state' })
process.on('uncaughtExceptionMonitor', (error) => logger.error('process_crashed', { error }))

let running: ReturnType<typeof startReplica> | undefined

process.on('message', (message: ToReplica) => {
  if (message.type === 'start') {
    running = startReplica(message.settings, parent, fail)
    running.then(() => send({ type: 'started' }), fail)
  } else if (message.type === 'stop') {
    running?.then(({ stop }) => stop()).then((faults) => process.exit(faults.length > 0 ? 1 : 0), fail)
  } else parent.receive(message)
})
