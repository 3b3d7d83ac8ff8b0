/**
 * One-line examples for the `--help` of commands that have no longer help text.
 *
 * Every command must have an example, and the example may use only that command's options.
 */
import type { Command } from 'commander'

const examples = [
  'start --demo',
  'check-config --config martillo.env',
  'doctor --url https://bids.example.com',
  'state members --state 127.0.0.1:7101',
  'state join 4=127.0.0.1:7104 --state 127.0.0.1:7101',
  'state leave 4 --state 127.0.0.1:7101',
  'state replace 3 4=127.0.0.1:7104 --state 127.0.0.1:7101',
  'state rebuild 3 --data data/state-3 --state 127.0.0.1:7101',
  'state backup backups --health http://127.0.0.1:8101',
  'state restore FILE --data data/state-1 --cluster restored --live',
  'state recover --data data/state-1 --cluster recovered',
  'state set-aside --state 10.0.0.1:7001',
  'state drop-entry --data data/state-1 --index 4711 --term 3',
  'server --id server-1 --port 9081 --state 127.0.0.1:7101',
  'monitor status --page http://127.0.0.1:8201',
  'notifier --config notifier.env',
  'fix --config fix.env',
  'orders --config orders.env --state 127.0.0.1:7101',
  'payments --config payments.env',
  'distribution --config distribution.env',
  'delivery --config delivery.env',
  'reporting --config reporting.env',
  'cluster-secret --file cluster.secret',
  'health-token --json',
  'change-token-secret --keep-days 7',
  'webhook-key --file webhook.key',
  'notifications dead list --limit 20',
  'notifications dead show --id ID',
  'notifications dead retry --buyer BUYER',
  'notifications dead drop --id ID',
  'notifications attempts --failed',
  'notifications send-test --endpoint https://example.com/hook --buyer BUYER',
  'create-queues --json',
  'sale list --json',
  'sale show SALE',
  'sale remove SALE',
  'sale export SALE > results.csv',
  'sale admit SALE BIDDER',
  'sale enter SALE',
  'sale purchases SALE --paddle 7',
  'lot open SALE:12',
  'lot reopen SALE:12',
  'lot ask SALE:12 250',
  'lot bid SALE:12 7 250',
  'lot retract SALE:12',
  'lot say SALE:12 "The frame is not original"',
  'lot warn SALE:12',
  'lot sell SALE:12 214 --below-reserve',
  'lot pass SALE:12',
  'lot write SALE:12 214 300',
  'lot strike SALE:12 214',
  'lot paper SALE:12 214 250',
  'lot desk SALE:12',
  'sale written-bids SALE',
  'endpoint list --buyer BUYER',
  'endpoint rotate shop --buyer BUYER',
  'endpoint remove shop --buyer BUYER',
  'reports list --json',
]

export function addExamples(parent: Command, path = ''): void {
  for (const verb of parent.commands) {
    const name = `${path}${verb.name()} `
    const example = examples.find((one) => one.startsWith(name))
    if (verb.commands.length > 0) addExamples(verb, name)
    else if (example !== undefined) verb.addHelpText('after', `\nExample:\n  $ martillo ${example}`)
  }
}
