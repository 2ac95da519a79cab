/**
 * A path below `/dev` is a block device: tools refer to it differently from a file, and `stat` reports no size for it.
 */
export const isBlockDevice = (path: string): boolean => path.startsWith('/dev/')
