export function findMovingDependencies(
  lock: { readonly packages: Readonly<Record<string, object>> },
  overrides?: Readonly<Record<string, unknown>>,
): string[]
