/** Recognises the data folder of `martillo cluster`, which has a subfolder for each process. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** The file in which a local cluster records the shift of its ports. */
export const locateShift = (data: string): string => join(data, 'port-shift')

export const isClusterFolder = (data: string): boolean => existsSync(locateShift(data))
