export const clientEntries: Readonly<Record<string, string>>
export function nameCommonJs(file: string): string
export function buildClient(folder: string, nodeSources?: readonly string[]): Promise<void>
export const nodeClientFile: string
