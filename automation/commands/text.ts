/* Text that `lqx` and the UI derive in the same way. */

/** A duration in its two largest units: `3 d 4 h`, `12 min 5 s`, `0.4 s`. */
export function formatDuration(seconds: number): string {
  if (!Number.isFinite(seconds) || seconds < 0) return '–'
  if (seconds < 10) return `${Number(seconds.toFixed(1))} s`
  const whole = Math.round(seconds)
  const parts: [number, string][] = [
    [Math.floor(whole / 86_400), 'd'],
    [Math.floor(whole / 3600) % 24, 'h'],
    [Math.floor(whole / 60) % 60, 'min'],
    [whole % 60, 's'],
  ]
  const first = parts.findIndex(([count]) => count > 0)
  return parts
    .slice(first, first + 2)
    .filter(([count]) => count > 0)
    .map(([count, unit]) => `${count} ${unit}`)
    .join(' ')
}

/** Derives a valid resource name from a file name: removes extensions, replaces invalid characters by dashes. */
export function nameFromFile(fileName: string): string {
  const stem = fileName.replace(/(\.(iso|img|qcow2?|raw|vmdk|vhdx?|vdi|gz|xz|zst|bz2|lz4|lz))+$/i, '')
  return (
    stem
      .replace(/[^A-Za-z0-9._-]+/g, '-')
      .replace(/^[^A-Za-z0-9]+/, '')
      .slice(0, 63)
      .replace(/[^A-Za-z0-9]+$/, '') || 'image'
  )
}
