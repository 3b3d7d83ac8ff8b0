/** Module hooks that edit the built server. Release builds have no switch for any of these edits. */
import { injectedBugs } from './injected-bugs.mjs'

const auditEveryMs = process.env['EXPLORE_AUDIT'] ? 50 : Number.POSITIVE_INFINITY

const edits = [
  // Every event of the state machine passes here.
  [/(EntryContext = class \{[\s\S]*?\tpublish\(event\) \{)/, '$1 beforeEvent(this.atMs, event);'],
  // A second outbid message or winner's text waits for a minute, and that person's later messages wait behind it.
  [/(sentAtMs\) < )(6e4|outbidPaceMs)/g, '$1 0'],
  // No timer may hide a change that nothing has reported. The second pattern is the timer of release 0.8.0.
  [/(registry\.repeat\()\w+(, \(\) => \{\s+if \(this\.#isBusy)/, `$1${auditEveryMs}$2`],
  [/this\.#queueAfter\(timing, Math\.max\(leastMs/, 'if (isOfDeployment) $&'],
  // The readers' server owns no auctions and runs no jobs, so a story goes the same way with it as without it.
  [/await startEngine\(options, [^\n]+/, '$& await startReadersServer(given, startServer);'],
  [
    /for \(const (group|job) of this\.#\w+\) (group\.(start|reportClients)|job\.start\?\.)\(\)/g,
    'if (!this.#options.isForReaders) $&',
  ],
  // A story keeps a provider busy for many moves, after which the next request would be minutes away.
  [/(reply\.answer === "unknown"\) return \{[^}]*againMs)/, '$1: clock.nowMs() + 500'],
  ...Object.entries(injectedBugs).map(([name, [place, edit]]) => [
    place,
    edit.replace('IS_ON', `hasBug('${name}')`),
  ]),
]

export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context)
  if (loaded.format !== 'module' || url.includes('/node_modules/')) return loaded
  const source = edits.reduce((text, [place, edit]) => text.replace(place, edit), String(loaded.source))
  return { ...loaded, source }
}
