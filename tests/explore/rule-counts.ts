/** Counts each rule's checks and exemptions. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { escapeRegExp, sortBy, uniq } from 'es-toolkit'
import { root } from '../support/processes.ts'
import type { LawVerdict } from './laws/verdicts.ts'

interface Count {
  readonly law: number
  readonly rule: string
  checks: number
  /** By reason. */
  readonly exemptions: Map<string, number>
}

/** Reads the rules from the laws' source, so that a rule whose code never runs is known too. `…` stands for a variable part. */
function listDeclaredRules(): string[] {
  const folder = join(root, 'tests/explore/laws')
  const source = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n')
  const declarations = source.matchAll(/(?:\bcheck(?:Within)?\(|[rR]ule(?::| =))\s*(['"`])(.*?)\1/g)
  return uniq([...declarations].map(([, , rule = '']) => rule.replace(/\$\{.*?\}/g, '…')))
}

export class RuleCounts {
  readonly #counts = new Map<string, Count>()

  add(verdicts: readonly LawVerdict[]): void {
    for (const { detail, law, outcome, rule } of verdicts) {
      const count: Count = this.#counts.get(rule) ?? { law, rule, checks: 0, exemptions: new Map() }
      if (outcome === 'exempt') count.exemptions.set(detail, (count.exemptions.get(detail) ?? 0) + 1)
      else count.checks++
      this.#counts.set(rule, count)
    }
  }

  listChecked(): string[] {
    return [...this.#counts.values()].filter(({ checks }) => checks > 0).map(({ rule }) => rule)
  }

  listUnchecked(): string[] {
    const checked = this.listChecked().join('\n')
    return listDeclaredRules().filter(
      (rule) => !new RegExp(`^${escapeRegExp(rule).replaceAll('…', '.*')}$`, 'm').test(checked),
    )
  }

  format(): string {
    const rows = sortBy([...this.#counts.values()], ['law', 'rule']).flatMap(
      ({ checks, exemptions, law, rule }) => [
        `${String(law).padStart(3)} ${String(checks).padStart(6)}  ${rule}`,
        ...[...exemptions].map(([reason, count]) => `${' '.repeat(14)}${count} exempt: ${reason}`),
      ],
    )
    return [
      'Law Checks  Rule',
      ...rows,
      'Never checked:',
      ...this.listUnchecked().map((rule) => `  ${rule}`),
    ].join('\n')
  }
}
