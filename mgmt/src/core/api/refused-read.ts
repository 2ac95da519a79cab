/** The action in the audit log of a read that was refused. Reads that succeed are not recorded. */
export const REFUSED_READ = 'api.read'
