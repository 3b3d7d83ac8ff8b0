export const unitFolders: readonly string[]
export const longestFirst: readonly string[]
export function covers(entry: string, file: string): boolean
export function listFiles(step: string): string[]
