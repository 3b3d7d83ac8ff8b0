/**
 * `martillo notifications …`: what an operator does with notifications by hand.
 * Invariant: registering them loads nothing of the notifier. Source: docs/reference/spec.md NOTE25 to NOTE27.
 */
import type { Command } from 'commander'
import type { AttemptOptions, LetterOptions, TestOptions } from './notifications.ts'
import { asFailures, type Shell } from './shell.ts'

export function registerNotificationVerbs(program: Command, shell: Shell): void {
  const verbs = program
    .command('notifications')
    .description('attempts, dead letters, and whether a webhook answers')
  const dead = verbs.command('dead').description('notifications that were given up')
  const act = (verb: Command, fate: 'keep' | 'retry' | 'drop'): void => {
    verb
      .option(
        '--data <folder>',
        'folder of the house (default: ./data); with SQS_QUEUE_URL the queue has them',
      )
      .option('--json', 'print machine-readable lines')
      .action((options: LetterOptions) =>
        asFailures(async () => {
          const { goThroughLetters } = await import('./notifications.ts')
          await goThroughLetters(fate, options, shell)
        }),
      )
  }
  act(
    dead
      .command('list')
      .description('when, to whom, and why not')
      .option('--buyer <id>', 'those of this buyer')
      .option('--limit <count>', 'at most so many (default: 100)'),
    'keep',
  )
  act(
    dead
      .command('show')
      .description('all of one letter')
      .requiredOption('--id <id>', 'id of the notification, as list prints it'),
    'keep',
  )
  for (const [name, fate, description] of [
    ['retry', 'retry', 'deliver them once more, those of a buyer in order'],
    ['drop', 'drop', 'remove them'],
  ] as const)
    act(
      dead
        .command(name)
        .description(description)
        .option('--id <id>', 'this one')
        .option('--buyer <id>', 'those of this buyer')
        .option('--all', 'all of them'),
      fate,
    )
  verbs
    .command('attempts')
    .description('the last attempts to deliver: when, to whom, status and duration')
    .option('--buyer <id>', 'those to this buyer')
    .option('--id <id>', 'those of this notification')
    .option('--failed', 'those that failed')
    .option('--limit <count>', 'at most so many (default: 100)')
    .option('--data <folder>', 'folder of the house, or of a notifier (default: ./data)')
    .option('--json', 'print machine-readable lines')
    .action((options: AttemptOptions) =>
      asFailures(async () => {
        const { listAttempts } = await import('./notifications.ts')
        await listAttempts(options, shell)
      }),
    )
  verbs
    .command('send-test')
    .description('post a signed challenge to a webhook, and say what it answers')
    .requiredOption('--endpoint <url>', 'address of the webhook')
    .requiredOption('--buyer <id>', 'whose secret signs it')
    .option('--data <folder>', 'folder of the house (default: ./data)')
    .option('--json', 'print machine-readable lines')
    .action((options: TestOptions) =>
      asFailures(async () => {
        const { sendTest } = await import('./notifications.ts')
        await sendTest(options, shell)
      }),
    )
}
