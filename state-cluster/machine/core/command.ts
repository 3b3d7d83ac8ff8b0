/**
 * Declares a command in one place: its stored fields, the feature that introduced it, its deduplication and its rule.
 *
 *   export const shiftClockCommand = declareCommand('shift_clock', 17, { toMs: count }).as({ run(context, { toMs }) {…} })
 *
 * The domain's index.ts lists the result. There are two calls so that a command's type follows from its fields alone: its
 * rule may then use the type of any command.
 */
import { type Shape, type Variant, type VariantOf, variant } from '../../../lib/wire/codec.ts'
import type { CommandDefinition, RequestRules } from './domain.ts'
import type { NewFeatureName } from './features.ts'

export interface CommandRules<C extends Typed> extends Omit<CommandDefinition<C>, keyof Variant | 'feature'> {
  /** A function if a later feature added a field. It returns the newest feature that the command needs. */
  readonly feature?: NewFeatureName | ((command: C) => NewFeatureName | undefined)
}

interface Typed {
  readonly type: string
}

/** The value of a command with these fields. */
export type Declared<Type extends string, S extends Shape> = VariantOf<ReturnType<typeof variant<Type, S>>>

export function declareCommand<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): { as(rules: CommandRules<Declared<Type, S>>): CommandDefinition<Declared<Type, S>> } {
  return { as: (rules) => defineCommand(variant(type, code, shape) as Variant<Declared<Type, S>>, rules) }
}

export function defineCommand<C extends Typed>(
  fields: Variant<C>,
  { feature, ...rules }: CommandRules<C>,
): CommandDefinition<C> {
  return {
    ...fields,
    ...rules,
    ...(feature && { feature: typeof feature === 'string' ? () => feature : feature }),
  }
}

/** The types of a list of commands or events, by name: `interface CommandTypes extends ByType<typeof commands> {}`. */
export type ByType<List extends readonly unknown[]> = {
  readonly [One in Extract<VariantOf<List[number]>, Typed> as One['type']]: One
}

/** Deduplicates a command whose request no row records. A retry that the request memory has forgotten is never run. */
export function runOnce<C>(content: RequestRules<C>['content']): RequestRules<C> {
  return {
    content,
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: () => false,
  }
}
