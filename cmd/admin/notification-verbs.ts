/**
 * Registers the subcommands of `martillo notifications`. The notifier's code is loaded only when one runs.
 *
 * Source: docs/internals/spec.md NOTE25 to NOTE27.
 */
import type { Command } from 'commander'
import type { AttemptOptions, LetterOptions, TestOptions } from './notifications.ts'
import { asFailures, type Shell } from './shell.ts'

export function registerNotificationVerbs(program: Command, shell: Shell): void {
  const verbs = program
    .command('notifications')
    .description('inspect delivery attempts and dead letters, and test webhooks')
  const dead = verbs.command('dead').description('notifications that could not be delivered')
  const act = (verb: Command, fate: 'keep' | 'retry' | 'drop'): void => {
    verb
      .option(
        '--data <folder>',
        'data folder (default: ./data); with SQS_QUEUE_URL, dead letters are read from the queue',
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
      .description('list dead letters with their time, recipient and cause')
      .option('--buyer <id>', "only this buyer's notifications")
      .option('--limit <count>', 'maximum number to list (default: 100)'),
    'keep',
  )
  act(
    dead
      .command('show')
      .description('show one dead letter in full')
      .requiredOption('--id <id>', 'id of the notification, as list prints it'),
    'keep',
  )
  for (const [name, fate, description] of [
    ['retry', 'retry', "retry delivery, keeping each buyer's notifications in order"],
    ['drop', 'drop', 'remove them'],
  ] as const)
    act(
      dead
        .command(name)
        .description(description)
        .option('--id <id>', 'this one')
        .option('--buyer <id>', "only this buyer's notifications")
        .option('--all', 'all dead letters'),
      fate,
    )
  verbs
    .command('attempts')
    .description('list recent delivery attempts with their time, recipient, status and duration')
    .option('--buyer <id>', 'only attempts for this buyer')
    .option('--id <id>', 'only attempts for this notification')
    .option('--failed', 'only failed attempts')
    .option('--limit <count>', 'maximum number to list (default: 100)')
    .option('--data <folder>', 'data folder of the server or a notifier (default: ./data)')
    .option('--json', 'print machine-readable lines')
    .action((options: AttemptOptions) =>
      asFailures(async () => {
        const { listAttempts } = await import('./notifications.ts')
        await listAttempts(options, shell)
      }),
    )
  verbs
    .command('send-test')
    .description('post a signed challenge to a webhook and print the response')
    .requiredOption('--endpoint <url>', 'URL of the webhook')
    .requiredOption('--buyer <id>', 'buyer whose secret signs the challenge')
    .option('--data <folder>', 'data folder (default: ./data)')
    .option('--json', 'print machine-readable lines')
    .action((options: TestOptions) =>
      asFailures(async () => {
        const { sendTest } = await import('./notifications.ts')
        await sendTest(options, shell)
      }),
    )
}
