/**
 * Starts an SDK's driver program, sends it commands and reads its reports, one line of JSON each.
 *
 * README.md describes the commands and reports. `reset` keeps scenarios from seeing each other's reports.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { Inbox, type ScriptedHouse } from './scripted-house.ts'

export interface Scenario {
  /** Starts with the number of the rule that it tests. */
  readonly title: string
  play(house: ScriptedHouse, driver: Driver): Promise<void>
}

/** A command for a driver; see README.md. */
export type Order =
  | {
      readonly do: 'connect'
      readonly url: string
      readonly otherUrls?: readonly string[]
      readonly token?: string
      readonly bidPatienceMs?: number
    }
  | { readonly do: 'watch' | 'unwatch'; readonly auctionId: string }
  | { readonly do: 'bid'; readonly auctionId: string; readonly amount: number; readonly requestId: string }
  | { readonly do: 'bid_over_http'; readonly auctionId: string; readonly amount: number }
  | { readonly do: 'decode'; readonly text: string }
  | { readonly do: 'amount'; readonly text: string; readonly currency: string }
  | { readonly do: 'time' | 'reset' }

/** What a driver reports; see README.md. */
export interface Report {
  readonly said: string
  readonly name?: string
  readonly reason?: string
  readonly retryInMs?: number
  readonly seq?: number
  readonly missed?: boolean
  readonly isCurrent?: boolean
  readonly type?: string
  readonly auction?: unknown
  readonly standing?: string
  readonly requestId?: string
  readonly outcome?: string
  readonly code?: string
  readonly serverMs?: number
  readonly frame?: unknown
  readonly minor?: number | null
}

const resetMsMax = 60_000

export class Driver {
  readonly reports = new Inbox<Report>()
  readonly #child: ChildProcess
  #complaints = ''

  /** `command`: the program and its arguments. */
  constructor([program = '', ...args]: readonly string[]) {
    this.#child = spawn(program, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    createInterface({ input: this.#child.stdout as NodeJS.ReadableStream }).on('line', (line) => {
      this.reports.push(JSON.parse(line) as Report)
    })
    this.#child.stderr?.on('data', (chunk) => {
      this.#complaints += String(chunk)
    })
    this.#child.on('exit', () => this.reports.push({ said: 'ended' }))
  }

  tell(order: Order): void {
    this.#child.stdin?.write(`${JSON.stringify(order)}\n`)
  }

  /** Waits for the next report of this kind that has these field values. Earlier reports are discarded. */
  async hear(said: string, fields: Partial<Report> = {}): Promise<Report> {
    const isIt = (report: Report): boolean =>
      report.said === said &&
      Object.entries(fields).every(([name, value]) => report[name as keyof Report] === value)
    const report = await this.reports.next(
      (one) => isIt(one) || one.said === 'ended',
      `report of ${said} ${JSON.stringify(fields)}`,
    )
    if (report.said === 'ended' && said !== 'ended') throw new Error(`the driver ended: ${this.#complaints}`)
    return report
  }

  /** Closes the previous scenario's session, and discards its reports. */
  async reset(): Promise<void> {
    // Kill a driver that hangs, or it would delay every later scenario.
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), resetMsMax)
    this.tell({ do: 'reset' })
    await this.hear('ready').finally(() => clearTimeout(timer))
  }

  end(): void {
    this.#child.kill()
  }
}
