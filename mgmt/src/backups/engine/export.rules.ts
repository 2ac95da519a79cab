/** The name of the NBD export with the changes of a disk. */
export const changesName = (disk: string): string => `${disk}.changes`
