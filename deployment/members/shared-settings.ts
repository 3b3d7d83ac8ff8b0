/** Tells the other members this one's settings, warns of differences, and supplies the settings that it inherits. */
import { createHmac } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { mapValues, omitBy } from 'es-toolkit'
import type { StartService } from '../../lib/runtime/services.ts'
import {
  type InheritableConfig,
  type Inheritance,
  type InheritedSettings,
  inheritedSettings,
  listInheritable,
  readInheritedFile,
  writeInheritedFile,
} from '../settings/inherited-settings.ts'
import {
  type Compared,
  comparedSchema,
  listDiffering,
  listNeeded,
  mailVariable,
  noteSettings,
  type OwnSettings,
  rankSender,
} from './compared-settings.ts'
import { loopService } from './link.ts'
import type { SharedPart } from './member.ts'
import { nameMember } from './member-file.ts'
import type { MemberOptions } from './options.ts'
import { type Roster, rosterPart, rosterSchema } from './roster.ts'
import type { RunningMember } from './running-member.ts'

const compareEveryMs = 500

export class SharedSettings implements Inheritance {
  readonly #member: RunningMember
  readonly #part: SharedPart<Compared>
  readonly #roster: SharedPart<Roster>
  #own: OwnSettings
  /** The settings that the file was last written from. Absent while it is damaged. */
  #stored: InheritedSettings | undefined
  #warnedOf = ''

  /**
   * `values` are this member's settings of the deployment, by variable, and the others inherit those `offered`.
   * Needs no majority.
   */
  static async start(
    start: StartService,
    member: RunningMember,
    config: MemberOptions['config'] & InheritableConfig,
    { offered, values }: Record<'offered' | 'values', Readonly<Record<string, string>>>,
  ): Promise<SharedSettings> {
    const { dataDir } = config.server
    const dropped = config.member.dropSettings
    const digests = mapValues(values, (value) =>
      createHmac('sha256', member.file.cluster).update(value).digest('hex').slice(0, 16),
    )
    const settings = new SharedSettings(member, {
      name: member.name,
      digests,
      inheritable: listInheritable(config, offered),
      dropped,
    })

    settings.#stored = await readInheritedFile(dataDir, dropped).catch((error: unknown) => {
      if (settings.#part.value === undefined) throw error
      return undefined
    })
    settings.#warn()
    await start(
      loopService('settings', member.parts, compareEveryMs, async () => {
        settings.#warn()
        await settings.#store(dataDir)
        await settings.publish()
      }),
    )
    return settings
  }

  private constructor(member: RunningMember, own: OwnSettings) {
    this.#member = member
    this.#own = own
    this.#part = member.share('settings', comparedSchema)
    this.#roster = member.share(rosterPart, rosterSchema)
  }

  /** Whether any member has given the others a mail account. */
  get hasMailAccount(): boolean {
    return this.#part.value?.inherited[mailVariable] !== undefined
  }

  read(): InheritedSettings {
    const { inherited } = this.#addOwn(this.#part.value)
    const all = inheritedSettings.parse(mapValues(inherited, ({ value }) => value))
    return omitBy(all, (_, variable) => variable in this.#own.inheritable)
  }

  /** Records the variables that this member runs with, so that it is reported if one of them ends. */
  noteTaken(taken: readonly string[]): void {
    this.#own = { ...this.#own, taken }
  }

  follow(onChange: () => void): () => void {
    onChange()
    return this.#part.follow(onChange)
  }

  /** Resolves when the shared record has this member's settings. Rejects with `ClusterError`. */
  async publish(): Promise<void> {
    const known = this.#part.value
    if (JSON.stringify(this.#addOwn(known)) !== JSON.stringify(known))
      await this.#part.change((before) => this.#addOwn(before))
  }

  /** The variables that a further member needs. */
  listNeeded(): string[] {
    return listNeeded(this.#addOwn(this.#part.value))
  }

  listDiffering(name: string): string[] {
    return listDiffering(this.#addOwn(this.#part.value), name)
  }

  isBetterSenderThan(name: string): boolean {
    const compared = this.#addOwn(this.#part.value)
    return rankSender(compared, this.#own.name) > rankSender(compared, name)
  }

  #addOwn(compared: Compared | undefined): Compared {
    const before = compared ?? {
      digests: {},
      inherited: mapValues(this.#stored ?? {}, (value) => ({ value })),
    }
    const { members } = this.#roster.value ?? this.#member.file
    const names = members.map(({ nodeId }) => nameMember(nodeId))
    return noteSettings(before, this.#own, names)
  }

  async #store(dataDir: string): Promise<void> {
    const inherited = this.read()
    if (!isDeepStrictEqual(inherited, this.#stored)) await writeInheritedFile(dataDir, inherited)
    this.#stored = inherited
  }

  #warn(): void {
    const settings = this.listDiffering(this.#own.name).join(', ')
    if (settings !== '' && settings !== this.#warnedOf)
      this.#member.parts.logger.warn('member_settings_differ', {
        settings,
        remedy: 'give these settings the same values on all members, and restart one member at a time',
      })
    this.#warnedOf = settings
  }
}
