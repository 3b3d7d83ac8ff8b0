export function readCpuMs(pid?: number): number
export const orphans: { cpuMs: number }
