/** How the auction house of a story is set up. The guides describe each choice, and the laws hold in all of them. */
import { Random } from '../../../lib/runtime/random.ts'

export interface SetUp {
  /** Whether the house charges independent sellers a fee. */
  readonly hasFee: boolean
  /**
   * Who lists the house's sales. Olga is an operator with a token of the server's own. If Omar lists them, he is an
   * operator from an identity provider. Lena is an invited seller, who leaves the staff during the story.
   */
  readonly lister: 'olga' | 'omar' | 'lena'
  /** Where the tokens of Vera and Carl come from: an invitation to the staff, `POST /tokens`, or the identity provider. */
  readonly clerks: 'invited' | 'plain' | 'provider'
  /** Whether the guests and the independent seller have both of the roles `bidder` and `seller`. */
  readonly hasTwoRoles: boolean
  /** Whether the story starts with only the last release's features. The deed `upgrade` switches the others on. */
  readonly startsBeforeUpgrade: boolean
}

/** A written story has this set-up, apart from the choices that it names. */
export const usualSetUp: SetUp = {
  hasFee: true,
  lister: 'olga',
  clerks: 'invited',
  hasTwoRoles: false,
  startsBeforeUpgrade: false,
}

/** Whether a story is upgraded on its way. `some` leaves that to chance. */
export const upgradeChoices = ['some', 'all', 'none'] as const
export type UpgradeChoice = (typeof upgradeChoices)[number]

/** An upgraded story needs a server of its own, which takes seconds to start. */
const upgradeChances: Readonly<Record<UpgradeChoice, number>> = { some: 0.2, all: 1, none: 0 }

export interface DrawnSetUp {
  readonly setUp: SetUp
  /** The deeds that change the set-up, each with the number of the move before which it happens. */
  readonly changes: readonly { readonly name: 'upgrade' | 'leaveStaff'; readonly at: number }[]
}

/** The draw has its own random numbers, so that a new choice here leaves the story's other draws as they were. */
export function drawSetUp(seed: number, number: number, length: number, upgrades: UpgradeChoice): DrawnSetUp {
  const random = new Random(seed, 2_000_000 + number)
  const setUp: SetUp = {
    hasFee: random.chance(0.6),
    lister: random.pick(['olga', 'omar', 'lena']),
    clerks: random.pick(['invited', 'plain', 'provider']),
    hasTwoRoles: random.chance(0.3),
    startsBeforeUpgrade: random.unit() < upgradeChances[upgrades],
  }

  const upgrade = { name: 'upgrade', at: random.below(length) } as const
  // Lena leaves early, because the moves after that are the ones which test something.
  const departure = { name: 'leaveStaff', at: random.below(Math.ceil(length / 2)) } as const
  const changes = [
    ...(setUp.startsBeforeUpgrade ? [upgrade] : []),
    ...(setUp.lister === 'lena' ? [departure] : []),
  ]
  return { setUp, changes }
}

export function formatSetUp({ clerks, hasFee, hasTwoRoles, lister, startsBeforeUpgrade }: SetUp): string {
  return [
    hasFee ? 'a fee' : 'no fee',
    `${lister} lists the sales`,
    `${clerks} clerks`,
    ...(hasTwoRoles ? ['users with two roles'] : []),
    ...(startsBeforeUpgrade ? ["the last release's features"] : []),
  ].join(', ')
}
