/** The name of a disk in a backup is the random part of its id: `vda` may be another disk in the next backup. */
export const diskName = (diskId: string): string => `disk-${diskId.slice(-8)}`
