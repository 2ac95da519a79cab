/** The directory of the backup repository in a pool. */
export const POOL_DIRECTORY = 'backups'
