export const BANDWIDTH_ERROR = 'Enter a number from 0.01 to 1000000, or 0 for no limit.'

/** A limit in MiB/s as users enter it: undefined when the field is empty, null when it is invalid. */
export function parseBandwidth(text: string): number | null | undefined {
  const entered = text.trim()
  if (entered === '') return undefined
  // Three digits after a comma may be thousands.
  if (!/^(\d+|\d*\.\d+|\d*,\d{1,2})$/.test(entered)) return null
  const limit = Number(entered.replace(',', '.'))
  return limit === 0 || (limit >= 0.01 && limit <= 1_000_000) ? limit : null
}
