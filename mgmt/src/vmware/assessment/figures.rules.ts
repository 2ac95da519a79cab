import { formatSize } from '../../core/lib/size.ts'

const TIB = 2 ** 40

export const sum = <T>(items: readonly T[], figureOf: (item: T) => number): number =>
  items.reduce((total, item) => total + figureOf(item), 0)

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

export const sizeOf = (bytes: number): string =>
  bytes < TIB ? formatSize(bytes) : `${Math.ceil((bytes / TIB) * 10) / 10} TiB`
