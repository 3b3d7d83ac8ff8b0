/** Declares the commands of a sale's staff whose requests no row records, because the lot may be archived. */
import { type Shape, type Variant, variant } from '../../../../../lib/wire/codec.ts'
import { type CommandRules, type Declared, defineCommand, runOnce } from '../../../core/command.ts'
import type { CommandDefinition } from '../../../core/domain.ts'

interface StaffRules<C extends { readonly type: string }> extends Pick<CommandRules<C>, 'feature' | 'run'> {
  /** The fields that must match for a retry to be the same request. */
  readonly identity: readonly (keyof C)[]
}

/** An old retry is never run again, because it could undo a later decision. */
export function declareStaffCommand<Type extends string, S extends Shape>(
  type: Type,
  code: number,
  shape: S,
): { as(rules: StaffRules<Declared<Type, S>>): CommandDefinition<Declared<Type, S>> } {
  return {
    as: ({ identity, ...rules }) =>
      defineCommand(variant(type, code, shape) as Variant<Declared<Type, S>>, {
        ...rules,
        request: runOnce((command) =>
          identity.map((name) => (command[name] ?? null) as string | number | boolean | null),
        ),
      }),
  }
}
